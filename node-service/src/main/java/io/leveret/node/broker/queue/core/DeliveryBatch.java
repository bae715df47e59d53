package io.leveret.node.broker.queue.core;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.Subscriber;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Deliveries in flight to a subscriber on another executor. The queue fills the batch and hands it over. The
 * subscriber's executor delivers the messages and then notifies the queue, which may send more.
 */
final class DeliveryBatch implements Runnable {
    private final Subscriber subscriber;
    private final SerialExecutor queueExecutor;
    private final Consumer<DeliveryBatch> onDelivered;
    private final List<Message> messages = new ArrayList<>();
    private final LongList numbers = new LongList();
    /** The epoch, index and requeue count of each message that was added since the first {@link #setNextId}. */
    private @Nullable LongList ids;

    /** The id of each message, or null if the subscriber needs no inline ids. */
    private @Nullable List<MessageId> inlineIds;

    private long bytes;
    /** The number of bytes that are reserved in {@link DeliveryMemory}. */
    long reservedBytes;

    /** {@code onDelivered} runs on the queue's executor once the subscriber has received the batch. */
    DeliveryBatch(Subscriber subscriber, SerialExecutor queueExecutor, Consumer<DeliveryBatch> onDelivered) {
        this.subscriber = subscriber;
        this.queueExecutor = queueExecutor;
        this.onDelivered = onDelivered;
    }

    void add(long number, @Nullable MessageId inlineId, Message message, boolean isRedelivered) {
        if (inlineId != null) {
            inlineIds = inlineIds == null ? new ArrayList<>() : inlineIds;
            inlineIds.add(inlineId);
        }
        numbers.add(isRedelivered ? -number : number);
        messages.add(message);
        bytes += message.memoryBytes();
    }

    /** Sets the id of the next message to be added. Once called, it must be called for each later message. */
    void setNextId(long epoch, long index, long requeueCount) {
        LongList idList = ids;
        if (idList == null) {
            idList = new LongList();
            ids = idList;
        }
        idList.add(epoch);
        idList.add(index);
        idList.add(requeueCount);
    }

    int count() {
        return messages.size();
    }

    long bytes() {
        return bytes;
    }

    /** Delivers the batch. Called on the subscriber's executor. */
    @Override
    public void run() {
        for (int i = 0; i < messages.size(); i++) {
            long number = numbers.get(i);
            // The list may hold ids for only the last messages of the batch, so align it with the end.
            int idOffset = ids == null ? -1 : 3 * i - (3 * messages.size() - ids.size());
            if (ids != null && idOffset >= 0) {
                subscriber.onMessageId(
                        Math.abs(number), ids.get(idOffset), ids.get(idOffset + 1), ids.get(idOffset + 2));
            }
            subscriber.deliver(
                    Math.abs(number), inlineIds == null ? null : inlineIds.get(i), messages.get(i), number < 0);
        }
        subscriber.executor().handOver(queueExecutor, () -> onDelivered.accept(this));
    }
}
