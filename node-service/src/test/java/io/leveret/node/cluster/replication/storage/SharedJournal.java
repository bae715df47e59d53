package io.leveret.node.cluster.replication.storage;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.core.BodyReader;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.cluster.replication.core.MessageCopy;
import io.leveret.node.cluster.replication.core.ReplicaRecord;
import io.leveret.node.cluster.replication.core.ReplicaState;
import io.leveret.node.journal.CrashingJournal;
import io.leveret.node.journal.ReclaimHandler;
import io.leveret.node.journal.ReclaimRequest;
import io.leveret.node.runtime.SerialExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The journal of a simulated process with the replicas of its queues, connected as in a node. The journal, {@link
 * ReplicaDisk} and {@link JournalRecovery} are the production code. For simulations outside this package.
 */
public final class SharedJournal implements ReclaimHandler {
    private final CrashingJournal files;
    private final Map<Long, Stream> open = new TreeMap<>();
    /** By event loop. In a simulation each queue of a process has its own. */
    private final Map<SerialExecutor, ReplicaLoop> loops = new IdentityHashMap<>();

    public SharedJournal(Random random) {
        files = new CrashingJournal(random);
    }

    public CrashingJournal files() {
        return files;
    }

    /** Starts the process. @return the replicas that the journal has, by stream */
    public Map<Long, ReplicaState> start() {
        open.clear();
        loops.clear();
        JournalRecovery recovery = files.start(JournalRecovery::new);
        Map<Long, ReplicaState> found = recovery.finish();
        if (!recovery.corruptStreams().isEmpty()) {
            throw new IllegalStateException("a crash alone damages nothing: " + recovery.corruptStreams());
        }
        files.journal()
                .addDurableListener(position -> List.copyOf(loops.values()).forEach(ReplicaLoop::onDurable));
        return found;
    }

    /** All queues of the process have their replicas. From now on the journal releases old files. */
    public void serve() {
        files.journal().setReclaimHandler(this);
    }

    /** Opens a replica, on its queue's executor. @param isRecovered whether the journal had it */
    public Stream open(
            SerialExecutor executor, long stream, long incarnation, ReplicaState state, boolean isRecovered) {
        ReplicaLoop loop =
                loops.computeIfAbsent(executor, each -> new ReplicaLoop(each, files.journal(), Duration.ZERO));
        Stream opened = new Stream(loop, stream, incarnation, state);
        open.put(stream, opened);
        if (!isRecovered) {
            opened.disk.startStream();
        }
        return opened;
    }

    /** The process no longer has the replica, which may be open or only recovered. */
    public void drop(long stream) {
        Stream owner = open.remove(stream);
        if (owner == null) {
            files.journal().drop(stream);
        } else {
            owner.loop.remove(owner);
            owner.disk.drop();
        }
    }

    @Override
    public void onReclaimRequest(ReclaimRequest reclaimRequest) {
        Stream owner = open.get(reclaimRequest.stream());
        if (owner == null) {
            reclaimRequest.dropStream();
            return;
        }
        owner.loop.executor().execute(() -> {
            if (open.get(reclaimRequest.stream()) == owner) {
                owner.disk.reclaim(reclaimRequest);
            } else {
                reclaimRequest.dropStream();
            }
        });
    }

    @Override
    public void onRecordsMoved(long stream, long[] from, long[] to, Runnable done) {
        Stream owner = open.get(stream);
        if (owner == null) {
            done.run();
        } else {
            owner.loop.executor().execute(() -> owner.disk.onRecordsMoved(from, to, done));
        }
    }

    /** The records of one replica. Its methods are called on the queue's executor. */
    public final class Stream implements ReplicaLoop.Listener {
        private final ReplicaLoop loop;
        private final ReplicaState state;
        private final ReplicaDisk disk;

        private Stream(ReplicaLoop loop, long number, long incarnation, ReplicaState state) {
            this.loop = loop;
            this.state = state;
            disk = new ReplicaDisk(files.journal(), loop, this, state, number, incarnation, corrupt -> {
                throw new IllegalStateException(corrupt + " of stream " + number + " is unreadable");
            });
        }

        @Override
        public boolean onDurable(long position) {
            return disk.onDurable(position);
        }

        @Override
        public boolean tick(long nowNanos) {
            return false; // the simulation has its own clock
        }

        public void append(ReplicaRecord record) {
            disk.append(record);
        }

        public void released(LiveMessage entry) {
            disk.onReleased(entry);
        }

        public void read(List<BodyReader.Request> requests, BodyReader.BodyCallback bodyCallback) {
            disk.read(requests, bodyCallback);
        }

        /** Reads messages for another replica. The answer comes later. */
        public void readCopies(List<LiveMessage> wanted, Consumer<List<MessageCopy>> then) {
            disk.readCopies(wanted, then);
        }

        /** Memory is short: the bodies leave it. Those of transient messages are written first. */
        public void freeMemory() {
            List<LiveMessage> held = new ArrayList<>();
            state.queue().live().forEach(held::add);
            for (LiveMessage each : held) {
                Message message = each.message();
                if (message != null && each.position() == LiveMessage.NO_POSITION) {
                    disk.pageOut(each, message);
                } else if (disk.isOnDisk(each.position())) {
                    state.queue().live().detach(each.id());
                }
            }
        }
    }
}
