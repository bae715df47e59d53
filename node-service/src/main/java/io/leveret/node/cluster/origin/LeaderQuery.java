package io.leveret.node.cluster.origin;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.broker.queue.DeletionRequest;
import io.leveret.node.broker.queue.QueueCounts;
import io.leveret.node.broker.queue.QueueDemand;
import io.leveret.node.broker.queue.QueuePosition;
import io.leveret.node.broker.queue.QueueStatistics;
import io.leveret.node.broker.queue.QueueStatistics.ConsumerStatistics;
import io.leveret.node.broker.queue.QueueStatistics.Retries;
import io.leveret.node.cluster.replication.leader.Leadership;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** An infrequent query to a queue's leader, with the encoding of its response of type {@code T}. */
sealed interface LeaderQuery<T> {
    /** Executes the query on the queue's executor. If the stage fails, the query is retried. */
    CompletionStage<T> execute(Leadership leader);

    /** Whether the query counts as a use of the queue, and so is refused while an unused queue is being deleted. */
    default boolean countsAsUse() {
        return true;
    }

    byte typeCode();

    /** Encodes the query for the leader of the given epoch. */
    default ByteBuffer encodeRequest(long incarnation, long epoch) {
        return ByteBuffer.allocate(17)
                .put(typeCode())
                .putLong(incarnation)
                .putLong(epoch)
                .flip();
    }

    ByteBuffer encodeResponse(T response);

    T decodeResponse(ByteBuffer in);

    /** @param in the rest of the request, after the incarnation and the epoch */
    static LeaderQuery<?> of(byte typeCode, ByteBuffer in) {
        return switch (typeCode) {
            case 1 -> new Counts();
            case 2 -> new Purge();
            case 3 -> new Statistics();
            case 4 -> new Demand(null);
            case 7 ->
                new Delete(new DeletionRequest(
                        in.get() != 0,
                        in.get() != 0,
                        in.get() != 0,
                        StandardCharsets.UTF_8.decode(in).toString()));
            case 8 -> new Position(Position.readId(in));
            case 9 -> new Presence(RecordReader.of(in).getRanges());
            default -> throw new IllegalArgumentException("query " + typeCode);
        };
    }

    /** Counts messages and consumers. */
    record Counts() implements LeaderQuery<QueueCounts> {
        @Override
        public CompletionStage<QueueCounts> execute(Leadership leader) {
            return CompletableFuture.completedFuture(leader.queue().counts());
        }

        @Override
        public byte typeCode() {
            return 1;
        }

        @Override
        public ByteBuffer encodeResponse(QueueCounts response) {
            // Release 1.1.0 ignores the last field, and must not take a queue with retrying messages for empty.
            ByteBuffer out = ByteBuffer.allocate(28)
                    .putLong(response.ready() + response.retrying())
                    .putLong(response.unacked())
                    .putInt(response.consumers());
            return (response.retrying() == 0 ? out : out.putLong(response.retrying())).flip();
        }

        @Override
        public QueueCounts decodeResponse(ByteBuffer in) {
            long waiting = in.getLong();
            long unacked = in.getLong();
            int consumers = in.getInt();
            long retrying = in.hasRemaining() ? in.getLong() : 0;
            return new QueueCounts(waiting - retrying, unacked, consumers, retrying);
        }
    }

    /** Removes and counts all ready messages. Retrying is safe, but the retry counts only newer messages. */
    record Purge() implements LeaderQuery<Long> {
        @Override
        public CompletionStage<Long> execute(Leadership leader) {
            return CompletableFuture.completedFuture(leader.queue().purge());
        }

        @Override
        public byte typeCode() {
            return 2;
        }

        @Override
        public ByteBuffer encodeResponse(Long response) {
            return ByteBuffer.allocate(8).putLong(response).flip();
        }

        @Override
        public Long decodeResponse(ByteBuffer in) {
            return in.getLong();
        }
    }

    /** Deletes the queue if it meets the conditions. Requires the feature flag {@code atomic_deletion}. */
    record Delete(DeletionRequest request) implements LeaderQuery<DeletionRequest.Result> {
        @Override
        public CompletionStage<DeletionRequest.Result> execute(Leadership leader) {
            return leader.deleter().deleteIf(request);
        }

        @Override
        public byte typeCode() {
            return 7;
        }

        @Override
        public ByteBuffer encodeRequest(long incarnation, long epoch) {
            ByteBuffer head = LeaderQuery.super.encodeRequest(incarnation, epoch);
            byte[] author = request.author().getBytes(StandardCharsets.UTF_8);
            return ByteBuffer.allocate(head.remaining() + 3 + author.length)
                    .put(head)
                    .put((byte) (request.ifUnused() ? 1 : 0))
                    .put((byte) (request.ifEmpty() ? 1 : 0))
                    .put((byte) (request.ifSettled() ? 1 : 0))
                    .put(author)
                    .flip();
        }

        @Override
        public ByteBuffer encodeResponse(DeletionRequest.Result response) {
            return ByteBuffer.allocate(9)
                    .put((byte) response.status().ordinal())
                    .putLong(response.messageCount())
                    .flip();
        }

        @Override
        public DeletionRequest.Result decodeResponse(ByteBuffer in) {
            return new DeletionRequest.Result(DeletionRequest.Status.values()[in.get()], in.getLong());
        }
    }

    /** Queries whether consumers are waiting for messages. The callback is used only if the leader is local. */
    record Demand(@Nullable Runnable onConsumersGone) implements LeaderQuery<QueueDemand> {
        @Override
        public CompletionStage<QueueDemand> execute(Leadership leader) {
            return CompletableFuture.completedFuture(leader.queue().demand(onConsumersGone));
        }

        @Override
        public boolean countsAsUse() {
            return false;
        }

        @Override
        public byte typeCode() {
            return 4;
        }

        @Override
        public ByteBuffer encodeResponse(QueueDemand response) {
            return ByteBuffer.allocate(13)
                    .putLong(response.ready())
                    .putInt(response.consumers())
                    .put((byte) (response.hasCapacity() ? 1 : 0))
                    .flip();
        }

        @Override
        public QueueDemand decodeResponse(ByteBuffer in) {
            return new QueueDemand(in.getLong(), in.getInt(), in.get() != 0);
        }
    }

    /** Queries the position of the log. Requires the feature flag {@code mqtt_sessions}. */
    record Position(MessageId after) implements LeaderQuery<QueuePosition> {
        private static final int ID_BYTES = 16;

        @Override
        public CompletionStage<QueuePosition> execute(Leadership leader) {
            MessageId end = leader.driver().core().state().end();
            return CompletableFuture.completedFuture(leader.queue().position(end, after));
        }

        @Override
        public boolean countsAsUse() {
            return false;
        }

        @Override
        public byte typeCode() {
            return 8;
        }

        @Override
        public ByteBuffer encodeRequest(long incarnation, long epoch) {
            ByteBuffer head = LeaderQuery.super.encodeRequest(incarnation, epoch);
            return writeIds(ByteBuffer.allocate(head.remaining() + ID_BYTES).put(head), after);
        }

        @Override
        public ByteBuffer encodeResponse(QueuePosition response) {
            return writeIds(ByteBuffer.allocate(3 * ID_BYTES), response.end(), response.last(), response.next());
        }

        @Override
        public QueuePosition decodeResponse(ByteBuffer in) {
            return new QueuePosition(readId(in), readId(in), readId(in));
        }

        private static ByteBuffer writeIds(ByteBuffer out, MessageId... ids) {
            for (MessageId id : ids) {
                out.putLong(id.epoch()).putLong(id.index());
            }
            return out.flip();
        }

        private static MessageId readId(ByteBuffer in) {
            return new MessageId(in.getLong(), in.getLong());
        }
    }

    /** Finds out which of some messages are in the queue. Requires the feature flag {@code mqtt_sessions}. */
    record Presence(IdRangeSet ids) implements LeaderQuery<IdRangeSet> {
        @Override
        public CompletionStage<IdRangeSet> execute(Leadership leader) {
            return CompletableFuture.completedFuture(leader.queue().findPresent(ids));
        }

        @Override
        public boolean countsAsUse() {
            return false;
        }

        @Override
        public byte typeCode() {
            return 9;
        }

        @Override
        public ByteBuffer encodeRequest(long incarnation, long epoch) {
            RecordWriter out = new RecordWriter();
            out.putBuffer(LeaderQuery.super.encodeRequest(incarnation, epoch));
            out.putRanges(ids);
            return out.view();
        }

        @Override
        public ByteBuffer encodeResponse(IdRangeSet response) {
            RecordWriter out = new RecordWriter();
            out.putRanges(response);
            return out.view();
        }

        @Override
        public IdRangeSet decodeResponse(ByteBuffer in) {
            return RecordReader.of(in).getRanges();
        }
    }

    /** Fetches the statistics shown in listings. */
    record Statistics() implements LeaderQuery<QueueStatistics> {
        private static final int LONG_FIELD_COUNT = 19;

        /** The fields after the consumers, which older releases ignore and do not send. */
        private static final int TRAILING_FIELD_COUNT = 6;

        private static final long NO_TIMESTAMP = Long.MIN_VALUE;

        @Override
        public CompletionStage<QueueStatistics> execute(Leadership leader) {
            return CompletableFuture.completedFuture(leader.queue().statistics());
        }

        @Override
        public boolean countsAsUse() {
            return false;
        }

        @Override
        public byte typeCode() {
            return 3;
        }

        @Override
        public ByteBuffer encodeResponse(QueueStatistics response) {
            int size = (LONG_FIELD_COUNT + TRAILING_FIELD_COUNT) * 8 + 4;
            for (ConsumerStatistics consumer : response.consumers()) {
                size += 12
                        + 3
                                * (consumer.consumerId().length()
                                        + consumer.consumerTag().length());
            }
            ByteBuffer out = ByteBuffer.allocate(size);
            out.putLong(response.ready()).putLong(response.unacked());
            out.putLong(response.readyBytes()).putLong(response.unackedBytes());
            out.putLong(response.messagesInMemory()).putLong(response.bytesInMemory());
            out.putLong(response.persistentMessages())
                    .putLong(response.pendingDeadLetters())
                    .putLong(response.persistentBytes());
            out.putLong(response.published()).putLong(response.delivered()).putLong(response.deliveredNoAck());
            out.putLong(response.gets()).putLong(response.getsNoAck());
            out.putLong(response.acked()).putLong(response.redelivered()).putLong(response.idleSinceMillis());
            out.putLong(encodeTime(response.headTimestamp())).putLong(response.consumersKeepUp() ? 1 : 0);
            out.putInt(response.consumers().size());
            for (ConsumerStatistics consumer : response.consumers()) {
                RemoteFrame.writeString(out, consumer.consumerId().getBytes(StandardCharsets.UTF_8));
                RemoteFrame.writeString(out, consumer.consumerTag().getBytes(StandardCharsets.UTF_8));
                out.put((byte) ((consumer.isNoAck() ? 1 : 0)
                        | (consumer.isExclusive() ? 2 : 0)
                        | (consumer.isActive() ? 4 : 0)));
                out.putInt(consumer.prefetch());
            }
            Retries retries = response.retries();
            out.putLong(encodeTime(response.oldestMessageMillis()));
            out.putLong(retries.count()).putLong(retries.bytes());
            out.putLong(encodeTime(retries.nextDueMillis())).putLong(encodeTime(retries.lastDueMillis()));
            out.putLong(response.uncommittedDeadLetters());
            return out.flip();
        }

        private static long encodeTime(@Nullable Long time) {
            return time == null ? NO_TIMESTAMP : time;
        }

        private static @Nullable Long decodeTime(long value) {
            return value == NO_TIMESTAMP ? null : value;
        }

        private static Retries readRetries(ByteBuffer in) {
            return new Retries(in.getLong(), in.getLong(), decodeTime(in.getLong()), decodeTime(in.getLong()));
        }

        @Override
        public QueueStatistics decodeResponse(ByteBuffer in) {
            long[] values = new long[LONG_FIELD_COUNT];
            for (int i = 0; i < LONG_FIELD_COUNT; i++) {
                values[i] = in.getLong();
            }
            int count = in.getInt();
            List<ConsumerStatistics> consumers = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                String id = RemoteFrame.readString(in);
                String tag = RemoteFrame.readString(in);
                int flags = in.get();
                consumers.add(new ConsumerStatistics(
                        id, tag, (flags & 1) != 0, (flags & 2) != 0, in.getInt(), (flags & 4) != 0));
            }
            return new QueueStatistics(
                    values[0],
                    values[1],
                    values[2],
                    values[3],
                    values[4],
                    values[5],
                    values[6],
                    values[7],
                    values[8],
                    values[9],
                    values[10],
                    values[11],
                    values[12],
                    values[13],
                    values[14],
                    values[15],
                    values[16],
                    decodeTime(values[17]),
                    values[18] != 0,
                    consumers,
                    in.hasRemaining() ? decodeTime(in.getLong()) : null,
                    in.hasRemaining() ? readRetries(in) : Retries.NONE,
                    in.hasRemaining() ? in.getLong() : 0,
                    null);
        }
    }
}
