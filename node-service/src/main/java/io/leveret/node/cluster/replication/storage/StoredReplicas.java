package io.leveret.node.cluster.replication.storage;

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
 * The replicas that were recovered from a journal but are not open yet. Deletes them, or copies them to the set-aside
 * store (which blocks), as {@link ReplicaRetentionPolicy} decides. Not thread-safe.
 */
public final class StoredReplicas {
    private static final Logger LOG = LoggerFactory.getLogger(StoredReplicas.class);

    private static final int MAX_PAGE_MESSAGES = 1_000;
    private static final int MAX_PAGE_BYTES = 8 << 20;
    private static final int LOG_INTERVAL_BYTES = 1 << 30;
    private static final int ID_LENGTH = 8;

    private final Journal journal;
    private final CorruptReplicas corrupt;
    /** Replica states by generation. */
    private final Map<Long, ReplicaState> states;

    private final Map<Long, Long> incarnations = new HashMap<>();

    /** Recovers all replicas from a newly opened journal. */
    public StoredReplicas(Journal journal) {
        JournalRecovery recovery = new JournalRecovery();
        this.journal = journal;
        RecoveryReport report = journal.recover(recovery);
        this.states = recovery.finish();
        this.corrupt = new CorruptReplicas(Map.copyOf(recovery.corruptStreams()), report.hasUnattributedCorruption());
        states.keySet().forEach(generation -> incarnations.put(generation, recovery.incarnation(generation)));
    }

    public CorruptReplicas corruptReplicas() {
        return corrupt;
    }

    public Map<Long, ReplicaState> states() {
        return states;
    }

    public List<ReplicaRetentionPolicy.StoredReplica> list(StoredMetadata metadata) {
        List<ReplicaRetentionPolicy.StoredReplica> result = new ArrayList<>();
        new TreeMap<>(states).forEach((generation, state) -> {
            long incarnation = incarnations.getOrDefault(generation, 0L);
            QueueDefinition queue = metadata.queues().get(incarnation);
            result.add(new ReplicaRetentionPolicy.StoredReplica(
                    generation,
                    incarnation,
                    queue == null ? null : queue.name(),
                    state.queue().live().count()));
        });
        return result;
    }

    public void drop(long generation) {
        states.remove(generation);
        journal.drop(generation);
    }

    /** Copies a replica's messages to the set-aside store. The replica stays in the journal. */
    public SetAsideQueue copyTo(
            SetAsideStore setAside,
            ReplicaRetentionPolicy.StoredReplica replica,
            UUID storeId,
            StoredMetadata metadata,
            String reason)
            throws IOException {
        ReplicaState state = Objects.requireNonNull(states.get(replica.generation()));
        String key = storeId + " " + replica.generation() + " " + state.end() + " " + replica.messages();
        String id = UUID.nameUUIDFromBytes(key.getBytes(StandardCharsets.UTF_8))
                .toString()
                .substring(0, ID_LENGTH);
        SetAsideQueue copied = setAside.add(
                id + Long.toHexString(replica.generation()),
                metadata.queues().get(replica.incarnation()),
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
        private @Nullable LiveMessage nextMessage;
        private long count;
        private long bytesSinceLastLog;

        MessageReader(ReplicaRetentionPolicy.StoredReplica replica, LiveMessages live) {
            this.replica = replica;
            this.live = live;
            this.nextMessage = live.first();
        }

        @Override
        public List<SetAsideStore.StoredMessage> next() {
            List<SetAsideStore.StoredMessage> messages = new ArrayList<>();
            while (messages.isEmpty() && nextMessage != null) {
                read(nextPage(), messages);
            }
            if (bytesSinceLastLog > LOG_INTERVAL_BYTES) {
                LOG.info("setting messages aside: {} of {}", count, replica.messages());
                bytesSinceLastLog = 0;
            }
            return messages;
        }

        private List<LiveMessage> nextPage() {
            List<LiveMessage> page = new ArrayList<>();
            long bytes = 0;
            while (nextMessage != null && page.size() < MAX_PAGE_MESSAGES && bytes < MAX_PAGE_BYTES) {
                page.add(nextMessage);
                bytes += nextMessage.bytes();
                nextMessage = live.next(nextMessage.id());
            }
            count += page.size();
            bytesSinceLastLog += bytes;
            return page;
        }

        private void read(List<LiveMessage> page, List<SetAsideStore.StoredMessage> out) {
            CompletableFuture<Boolean> finished = new CompletableFuture<>();
            journal.read(
                    replica.generation(),
                    page.stream().mapToLong(LiveMessage::position).toArray(),
                    new ReadCallback() {
                        @Override
                        public void onRecord(int index, int type, ByteBuffer payload) {
                            Message message = ReplicaRecordCodec.messageOf(ReplicaRecordCodec.decode(payload));
                            if (message != null) {
                                out.add(new SetAsideStore.StoredMessage(
                                        message, page.get(index).expiresAtMillis()));
                            }
                        }

                        @Override
                        public void onCorrupt(int index, String reason) {
                            LOG.error(
                                    "cannot read message {} to set it aside: {}",
                                    page.get(index).id(),
                                    reason);
                        }

                        @Override
                        public void onFinished() {
                            finished.complete(true);
                        }
                    });
            finished.join();
        }
    }
}
