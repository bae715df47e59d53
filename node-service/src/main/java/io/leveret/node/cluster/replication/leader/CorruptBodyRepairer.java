package io.leveret.node.cluster.replication.leader;

import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.BodyReader;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.broker.queue.core.ServingState;
import io.leveret.node.broker.queue.core.ServingState.Reason;
import io.leveret.node.cluster.replication.context.BodyFetcher;
import io.leveret.node.cluster.replication.context.ReplicaComponents;
import io.leveret.node.cluster.replication.core.LeaderCore;
import io.leveret.node.cluster.replication.core.MessageCopy;
import io.leveret.node.cluster.replication.core.ReplicaOutput;
import io.leveret.node.cluster.replication.core.ReplicaRecord;
import io.leveret.node.runtime.MessagePool;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs messages that are due for delivery but cannot be read from the leader's disk:
 *
 * <pre>
 * corrupt ──query the other replicas──► one has the message: it is written to the journal again
 *    ▲                             ├──► none has it, or the search timed out: it is settled on every replica
 *    └───────── after a delay ─────┴──► a replica did not respond, or is down
 * </pre>
 *
 * A restarting replica may have the message on its disk, so the search is retried until it is back. The search times
 * out eventually, because it blocks the messages behind this one. Owned by the queue's executor. Tracks only the
 * messages that are currently being read for delivery.
 */
public final class CorruptBodyRepairer {
    private static final Logger LOG = LoggerFactory.getLogger(CorruptBodyRepairer.class);
    private static final long RETRY_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** How long to search other replicas for a message. Long enough for a node to restart and recover its journal. */
    private static final long SEARCH_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final ReplicaComponents replica;
    private final LeaderCore core;
    private final ServingState serving;
    private final ReplicaOutput output;
    private final Set<MessageId> idsInRepair = new HashSet<>();
    /** When each message was first requested from other replicas. The timeout excludes the prior wait for memory. */
    private final Map<MessageId, Long> firstRequestNanos = new HashMap<>();

    CorruptBodyRepairer(ReplicaComponents replica, LeaderDriver driver, ReplicaOutput output) {
        this.replica = replica;
        this.core = driver.core();
        this.serving = driver.serving();
        this.output = output;
    }

    /** Called when a read fails. The reader retries periodically, so this is called repeatedly per message. */
    public void repair(BodyReader.Request read) {
        LiveMessage entry = replica.state().queue().live().get(read.id());
        boolean isObsolete = entry == null || entry.message() != null || entry.position() != read.position();
        if (!isObsolete && !serving.has(Reason.CLOSED) && idsInRepair.add(read.id())) {
            fetch(read.id());
        }
    }

    /** Requests a message from the other replicas, after reserving memory for it. That also limits their reads. */
    private void fetch(MessageId id) {
        LiveMessage entry = replica.state().queue().live().get(id);
        MessagePool.Share memory = replica.context().deliveryMemory().pool().share(MessagePool.Use.JOBS);
        Runnable sendTask = () -> sendRequest(id, memory);
        if (memory.claim(
                entry == null ? 0 : entry.bytes(), () -> replica.executor().execute(sendTask))) {
            sendTask.run();
        }
    }

    private void sendRequest(MessageId id, MessagePool.Share memory) {
        if (serving.has(Reason.CLOSED)) {
            memory.close();
            return;
        }
        firstRequestNanos.putIfAbsent(id, replica.context().clock.nanoTime());
        replica.context()
                .bodyFetcher
                .fetch(
                        replica.incarnation(),
                        id,
                        replica.peers().liveNodes(),
                        response -> replica.executor().execute(() -> {
                            memory.close();
                            onFetched(id, response);
                        }));
    }

    private void onFetched(MessageId id, BodyFetcher.FetchResult result) {
        if (serving.has(Reason.CLOSED)) {
            return;
        }
        MessageCopy copy = result.copy();
        long elapsedNanos = replica.context().clock.nanoTime() - firstRequestNanos.getOrDefault(id, 0L);
        if (copy == null
                && !(result.isDefinitive() && replica.peers().isEveryReplicaLive())
                && elapsedNanos < SEARCH_TIMEOUT_NANOS
                && replica.state().queue().live().contains(id)) {
            replica.executor().schedule(() -> fetch(id), RETRY_DELAY_NANOS);
            return;
        }
        idsInRepair.remove(id);
        firstRequestNanos.remove(id);
        if (copy == null) {
            LOG.error("queue {}: message {} is corrupt on every replica and is dropped", replica.name(), id);
            replica.context().lossTracker.recordDropped(replica.incarnation(), id);
            core.dropCorrupt(id);
        } else if (replica.state().queue().live().attach(id, copy.message())) {
            LOG.warn(
                    "queue {}: message {} was corrupt on this node, and was recovered from a mirror",
                    replica.name(),
                    id);
            replica.state()
                    .writeToJournal(
                            new ReplicaRecord.Backfilled(copy), replica.state().end(), output);
        }
        replica.endOfBatchTask().schedule();
    }
}
