package io.leveret.node.cluster.replication;

import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.BodyReader;
import io.leveret.node.broker.queue.core.LiveMessage;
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
 * Finds messages that the leader's disk has lost and that are to be delivered:
 *
 * <pre>
 * damaged ──ask the other replicas──► one has the message: written to the journal again
 *    ▲                           ├──► no replica has it, or the search took too long: settled on every replica
 *    └──────── after a pause ────┴──► a replica did not answer, or is down
 * </pre>
 *
 * A replica that restarts may have the message on its disk, so the search goes on until then. It ends after a time,
 * because the messages behind this one wait, too. Owned by the queue's executor. Bound: the messages of the reads under
 * way.
 */
final class CorruptBodyRepairer {
    private static final Logger LOG = LoggerFactory.getLogger(CorruptBodyRepairer.class);
    private static final long AGAIN_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Within this time a node restarts and reads its journal back. */
    private static final long SEARCH_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);

    private final ReplicaComponents replica;
    private final LeaderCore core;
    private final ReplicaOutput output;
    /** The messages that are being searched for. */
    private final Set<MessageId> searching = new HashSet<>();
    /** When the first request for each message was sent. The wait for memory before that does not count. */
    private final Map<MessageId, Long> since = new HashMap<>();

    private boolean isClosed;

    CorruptBodyRepairer(ReplicaComponents replica, LeaderCore core, ReplicaOutput output) {
        this.replica = replica;
        this.core = core;
        this.output = output;
    }

    /**
     * A read has failed. The reader tries again now and then, so this is called again and again for the same message.
     */
    void rescue(BodyReader.Request lost) {
        LiveMessage entry = replica.state().queue().live().get(lost.id());
        boolean isHere = entry == null || entry.message() != null || entry.position() != lost.position();
        if (!isHere && !isClosed && searching.add(lost.id())) {
            fetch(lost.id());
        }
    }

    /** Reserves memory for the response before it asks, which also bounds what the other nodes read and send. */
    private void fetch(MessageId id) {
        LiveMessage entry = replica.state().queue().live().get(id);
        MessagePool.Share memory = replica.context().deliveryMemory().pool().share(MessagePool.Use.JOBS);
        Runnable request = () -> request(id, memory);
        if (memory.claim(
                entry == null ? 0 : entry.bytes(), () -> replica.executor().execute(request))) {
            request.run();
        }
    }

    private void request(MessageId id, MessagePool.Share memory) {
        if (isClosed) {
            memory.close();
            return;
        }
        since.putIfAbsent(id, replica.context().clock.nanoTime());
        replica.context()
                .rescue
                .fetch(
                        replica.incarnation(),
                        id,
                        replica.peers().live(),
                        answer -> replica.executor().execute(() -> {
                            memory.close();
                            fetched(id, answer);
                        }));
    }

    private void fetched(MessageId id, ReplicaBodyFetcher.FetchResult found) {
        if (isClosed) {
            return;
        }
        MessageCopy copy = found.copy();
        long searched = replica.context().clock.nanoTime() - since.getOrDefault(id, 0L);
        if (copy == null
                && !(found.isCertain() && replica.peers().areAllLive())
                && searched < SEARCH_NANOS_MAX
                && replica.state().queue().live().contains(id)) {
            replica.executor().schedule(() -> fetch(id), AGAIN_NANOS);
            return;
        }
        searching.remove(id);
        since.remove(id);
        if (copy == null) {
            LOG.error("queue {}: message {} is corrupt on every replica and is dropped", replica.name(), id);
            replica.context().lost.dropped(replica.incarnation(), id);
            core.dropCorrupt(id);
        } else if (replica.state().queue().live().attach(id, copy.message())) {
            LOG.warn(
                    "queue {}: message {} was corrupt on this node, and was recovered from a mirror",
                    replica.name(),
                    id);
            replica.state()
                    .journal(new ReplicaRecord.Backfilled(copy), replica.state().end(), output);
        }
        replica.batchEnd().plan();
    }

    void close() {
        isClosed = true;
    }
}
