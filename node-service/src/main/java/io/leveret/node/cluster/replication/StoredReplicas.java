package io.leveret.node.cluster.replication;

import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.LiveMessages;
import io.leveret.node.cluster.metadata.ReplicaRetentionPolicy;
import io.leveret.node.cluster.raft.StoredMetadata;
import io.leveret.node.cluster.replication.core.ReplicaRecordCodec;
import io.leveret.node.cluster.replication.core.ReplicaState;
import io.leveret.node.journal.Journal;
import io.leveret.node.journal.ReadCallback;
import io.leveret.node.journal.RecoveryReport;
import io.leveret.node.setaside.SetAsideQueue;
import io.leveret.node.setaside.SetAsideStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicas that were read back from a journal and are not open. It carries out the verdicts of {@link ReplicaRetentionPolicy}. One
 * thread at a time, which it blocks while it sets messages aside.
 */
public final class StoredReplicas {
    private static final Logger LOG = LoggerFactory.getLogger(StoredReplicas.class);

    private static final int PAGE_MESSAGES = 1_000;
    private static final int PAGE_BYTES = 8 << 20;
    private static final int PROGRESS_EVERY_BYTES = 1 << 30;
    private static final int ID_LETTERS = 8;

    private final Journal journal;
    private final CorruptReplicas damaged;
    /** By generation. */
    private final Map<Long, ReplicaState> states;

    private final Map<Long, Long> incarnations = new HashMap<>();

    /** Reads all replicas of a journal that was just opened. */
    public StoredReplicas(Journal journal) {
        JournalRecovery recovery = new JournalRecovery();
        this.journal = journal;
        RecoveryReport report = journal.recover(recovery);
        this.states = recovery.finish();
        this.damaged = new CorruptReplicas(Map.copyOf(recovery.damaged()), report.isWholeDamaged());
        states.keySet().forEach(each -> incarnations.put(each, recovery.incarnation(each)));
    }

    CorruptReplicas damaged() {
        return damaged;
    }

    Map<Long, ReplicaState> states() {
        return states;
    }

    /** @param names tells the names of the queues */
    public List<ReplicaRetentionPolicy.StoredReplica> list(StoredMetadata names) {
        List<ReplicaRetentionPolicy.StoredReplica> all = new ArrayList<>();
        new TreeMap<>(states).forEach((generation, state) -> {
            long incarnation = incarnations.getOrDefault(generation, 0L);
            QueueDefinition queue = names.queues().get(incarnation);
            all.add(new ReplicaRetentionPolicy.StoredReplica(
                    generation,
                    incarnation,
                    queue == null ? null : queue.name(),
                    state.queue().live().count()));
        });
        return all;
    }

    /** Deletes a replica. */
    void drop(long generation) {
        states.remove(generation);
        journal.drop(generation);
    }

    /** Copies the messages of a replica, which stays in the journal. */
    public SetAsideQueue copyTo(
            SetAsideStore folder,
            ReplicaRetentionPolicy.StoredReplica replica,
            UUID storeId,
            StoredMetadata names,
            String reason)
            throws IOException {
        ReplicaState state = Objects.requireNonNull(states.get(replica.generation()));
        String content = storeId + " " + replica.generation() + " " + state.end() + " " + replica.messages();
        String id = UUID.nameUUIDFromBytes(content.getBytes(StandardCharsets.UTF_8))
                .toString()
                .substring(0, ID_LETTERS);
        SetAsideQueue copied = folder.add(
                id + Long.toHexString(replica.generation()),
                names.queues().get(replica.incarnation()),
                reason,
                new MessageReader(replica, state.queue().live()));
        if (copied.messages() < replica.messages()) {
            LOG.error(
                    "set aside {}; another {} were corrupt on disk, and are lost",
                    copied,
                    replica.messages() - copied.messages());
        }
        return copied;
    }

    /** Reads the messages of one replica from the journal. */
    private final class MessageReader implements SetAsideStore.Source {
        private final ReplicaRetentionPolicy.StoredReplica replica;
        private final LiveMessages live;
        private @Nullable LiveMessage next;
        private long count;
        private long unloggedBytes;

        MessageReader(ReplicaRetentionPolicy.StoredReplica replica, LiveMessages live) {
            this.replica = replica;
            this.live = live;
            this.next = live.first();
        }

        @Override
        public List<SetAsideStore.StoredMessage> next() {
            List<SetAsideStore.StoredMessage> found = new ArrayList<>();
            while (found.isEmpty() && next != null) {
                read(page(), found);
            }
            if (unloggedBytes > PROGRESS_EVERY_BYTES) {
                LOG.info("setting messages aside: {} of {}", count, replica.messages());
                unloggedBytes = 0;
            }
            return found;
        }

        private List<LiveMessage> page() {
            List<LiveMessage> page = new ArrayList<>();
            long bytes = 0;
            while (next != null && page.size() < PAGE_MESSAGES && bytes < PAGE_BYTES) {
                page.add(next);
                bytes += next.bytes();
                next = live.next(next.id());
            }
            count += page.size();
            unloggedBytes += bytes;
            return page;
        }

        private void read(List<LiveMessage> page, List<SetAsideStore.StoredMessage> found) {
            CompletableFuture<Boolean> finished = new CompletableFuture<>();
            journal.read(
                    replica.generation(),
                    page.stream().mapToLong(LiveMessage::position).toArray(),
                    new ReadCallback() {
                        @Override
                        public void record(int index, int type, ByteBuffer payload) {
                            Message message = ReplicaRecordCodec.tail(ReplicaRecordCodec.decode(payload));
                            if (message != null) {
                                found.add(new SetAsideStore.StoredMessage(
                                        message, page.get(index).expiresAtMillis()));
                            }
                        }

                        @Override
                        public void damaged(int index, String why) {
                            LOG.error(
                                    "cannot read message {} to set it aside: {}",
                                    page.get(index).id(),
                                    why);
                        }

                        @Override
                        public void finished() {
                            finished.complete(true);
                        }
                    });
            finished.join();
        }
    }
}
