package io.leveret.node.broker.vhost;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.PublishOutcome;
import io.leveret.node.broker.queue.Publisher;
import io.leveret.node.runtime.Randomness;
import io.leveret.node.runtime.SerialExecutor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** Registry of the local channels that use direct reply-to, with at most one entry per channel. Thread-safe. */
public final class LocalReplies implements ReplyRoutes {
    private final Randomness randomness;
    private final IntSupplier nodeNumber;
    private final AtomicLong sequence = new AtomicLong();
    private final ConcurrentMap<Long, Registration> registrations = new ConcurrentHashMap<>();

    /** {@code nodeNumber} supplies this node's number whenever a channel registers. */
    public LocalReplies(Randomness randomness, IntSupplier nodeNumber) {
        this.randomness = randomness;
        this.nodeNumber = nodeNumber;
    }

    private record Registration(ReplyAddress address, ReplyConsumer consumer) {}

    @Override
    public ReplyAddress open(ReplyConsumer consumer) {
        byte[] random = new byte[ReplyAddress.KEY_BYTES];
        randomness.fill(random);
        ReplyAddress address =
                new ReplyAddress(nodeNumber.getAsInt(), sequence.incrementAndGet(), ReplyAddress.key(random));
        registrations.put(address.number(), new Registration(address, consumer));
        return address;
    }

    @Override
    public void close(ReplyAddress address) {
        registrations.remove(address.number());
    }

    /** Returns the consumer at a local address, or null if it has closed or the address is forged. */
    public @Nullable ReplyConsumer find(ReplyAddress address) {
        Registration registration = registrations.get(address.number());
        return registration != null && registration.address.hasKey(address.key()) ? registration.consumer : null;
    }

    @Override
    public void deliver(Publisher publisher, long number, ReplyAddress address, Message message) {
        ReplyConsumer consumer = find(address);
        SerialExecutor publisherExecutor = publisher.executor();
        if (consumer == null) {
            publisher.onPublishResult(number, PublishOutcome.CONFIRMED);
        } else if (consumer.executor().loop() == publisherExecutor.loop()) {
            consumer.deliver(message);
            publisher.onPublishResult(number, PublishOutcome.CONFIRMED);
        } else {
            publisherExecutor.handOver(consumer.executor(), () -> {
                consumer.deliver(message);
                consumer.executor()
                        .handOver(publisherExecutor, () -> publisher.onPublishResult(number, PublishOutcome.CONFIRMED));
            });
        }
    }

    @Override
    public CompletionStage<Boolean> isOpen(ReplyAddress address) {
        return CompletableFuture.completedFuture(find(address) != null);
    }
}
