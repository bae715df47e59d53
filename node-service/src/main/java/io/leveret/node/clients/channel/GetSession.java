package io.leveret.node.clients.channel;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.clients.DeliveryCounts;
import io.leveret.node.runtime.SerialExecutor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The subscription that serves basic.get for one channel and queue. It receives one message per request. */
final class GetSession extends DeliverySession {
    private final QueueHandle queue;
    private final boolean isNoAck;
    private final Runnable onCancel;

    @Nullable
    private GetDelivery fetched;

    GetSession(
            SerialExecutor executor,
            BooleanSupplier isTransactional,
            QueueHandle queue,
            DeliveryCounts counts,
            boolean isNoAck,
            Runnable onCancel) {
        super(executor, isTransactional, counts);
        this.queue = queue;
        this.isNoAck = isNoAck;
        this.onCancel = onCancel;
    }

    @Override
    QueueHandle queue() {
        return queue;
    }

    boolean isNoAck() {
        return isNoAck;
    }

    /** Always true, because each message was explicitly requested. */
    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public void deliver(long number, Message message, boolean isRedelivered) {
        fetched = new GetDelivery(number, message, isRedelivered);
    }

    @Override
    public void onCancelled(CancelReason reason) {
        onCancel.run();
    }

    /** Removes and returns the message of the last request, or null if the queue was empty. */
    @Nullable
    GetDelivery take() {
        GetDelivery result = fetched;
        fetched = null;
        return result;
    }

    record GetDelivery(long number, Message message, boolean isRedelivered) {}
}
