package io.leveret.node.cluster.mqtt;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.leveret.node.broker.mqtt.SessionRecord;
import io.leveret.node.broker.mqtt.SessionRecord.Owner;
import io.leveret.node.broker.mqtt.SessionState;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.cluster.replication.leader.CompactedQueue;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Applies the changes that the owner of a client id makes to its session. They do not wait for the coordinator's
 * operations, because a takeover waits for them. Owned by the executor of the session queue. Holds a counter for each
 * connection that has made a change.
 */
final class SessionUpdater {
    /** A change of at most this size may use the reserve of a full store. */
    private static final int MAX_RESERVE_BYTES_PER_ENTRY = 2 << 10;

    private final MqttContext context;
    private final CompactedQueue queue;
    private final SessionTable table;
    private final WillPublisher wills;
    private final KeyedSerializer operations;
    private final Map<String, Writer> writers = new HashMap<>();

    /** A connection whose ownership has been read from its record. */
    private static final class Writer {
        final Owner owner;
        SessionTable.Usage usage;
        long lastSequence;

        Writer(Owner owner, SessionTable.Usage usage) {
            this.owner = owner;
            this.usage = usage;
        }
    }

    private record ChangeId(Owner owner, long sequence) {}

    SessionUpdater(MqttContext context, CompactedQueue queue, SessionTable table, WillPublisher wills) {
        this.context = context;
        this.queue = queue;
        this.table = table;
        this.wills = wills;
        this.operations = new KeyedSerializer(queue.executor());
    }

    /** Must be called in the task that gives the record another owner, or none. */
    void onOwnerChanged(String clientId) {
        writers.remove(clientId);
    }

    /** Must be called when records have arrived other than by a write. */
    void onReloaded() {
        writers.clear();
    }

    CompletionStage<UpdateResult> submit(MqttRequest.Change change) {
        MqttRequest.Origin origin = change.origin();
        long bytes =
                change instanceof MqttRequest.Update update ? update.changes().bytes() : 0;
        return operations.submit(
                origin.clientId(),
                new ChangeId(origin.owner(), origin.sequence()),
                bytes,
                () -> run(change).thenCompose(result -> queue.whenDurable().thenApply(ignored -> result)));
    }

    private CompletionStage<UpdateResult> run(MqttRequest.Change change) {
        queue.requireServing();
        MqttRequest.Origin origin = change.origin();
        Writer known = writers.get(origin.clientId());
        if (change instanceof MqttRequest.Update update && known != null && known.owner.equals(origin.owner())) {
            return completedFuture(update(update, known));
        }
        return table.readRecord(origin.clientId()).thenCompose(record -> {
            if (record == null
                    || record.state() != SessionRecord.State.CONNECTED
                    || !record.owner().equals(origin.owner())) {
                return completedFuture(UpdateResult.NOT_OWNER);
            }
            Writer writer =
                    writers.computeIfAbsent(origin.clientId(), id -> new Writer(origin.owner(), table.usage(id)));
            return change instanceof MqttRequest.Update update
                    ? completedFuture(update(update, writer))
                    : amend((MqttRequest.Amend) change, record, writer);
        });
    }

    private void requireOwner(String clientId, Writer writer) {
        if (!writer.equals(writers.get(clientId)) || !context.isActive(writer.owner.epoch())) {
            throw new QueueUnavailableException("the connection may have lost its client id");
        }
    }

    private UpdateResult update(MqttRequest.Update request, Writer writer) {
        String clientId = request.origin().clientId();
        requireOwner(clientId, writer);
        if (request.origin().sequence() <= writer.lastSequence) {
            return UpdateResult.STORED;
        }
        SessionTable.Usage growth = table.growth(clientId, request.changes());
        SessionTable.Usage usage = writer.usage.plus(growth);
        if ((growth.count() > 0 && usage.count() > SessionState.MAX_ENTRIES)
                || (growth.bytes() > 0 && usage.bytes() > SessionState.MAX_TOTAL_BYTES)) {
            return UpdateResult.SESSION_FULL;
        } else if (!hasCapacity(growth, request.changes().values().size())) {
            return UpdateResult.STORE_FULL;
        }
        table.apply(clientId, request.changes());
        writer.usage = usage;
        writer.lastSequence = request.origin().sequence();
        return UpdateResult.STORED;
    }

    private boolean hasCapacity(SessionTable.Usage growth, int entryCount) {
        return queue.checkGrowth(
                growth.count() > 0, growth.bytes(), growth.bytes() <= (long) entryCount * MAX_RESERVE_BYTES_PER_ENTRY);
    }

    private CompletionStage<UpdateResult> amend(MqttRequest.Amend request, SessionRecord record, Writer writer) {
        String clientId = request.origin().clientId();
        requireOwner(clientId, writer);
        if (request.origin().sequence() <= writer.lastSequence) {
            return completedFuture(UpdateResult.STORED);
        }
        SessionRecord amended = record.withSession(request.session());
        CompletionStage<Void> done;
        if (request.isAccepted()) {
            table.writeRecord(clientId, amended.withDisplaced(null));
            done = wills.withdraw(clientId);
        } else {
            if (table.hasEntries(clientId)) {
                table.writeRecord(clientId, record.withSession(null));
            }
            done = table.clear(clientId, () -> requireOwner(clientId, writer)).thenRun(() -> {
                table.writeRecord(clientId, amended);
                writer.usage = table.usage(clientId);
            });
        }
        return done.thenApply(ignored -> {
            writer.lastSequence = request.origin().sequence();
            return UpdateResult.STORED;
        });
    }
}
