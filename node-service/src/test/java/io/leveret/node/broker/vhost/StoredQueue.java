package io.leveret.node.broker.vhost;

import io.leveret.model.QueueName;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.PublishOutcome;
import io.leveret.node.broker.queue.Publisher;
import io.leveret.node.broker.queue.QueueCounts;
import io.leveret.node.broker.queue.QueueDemand;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.QueueStatistics;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.broker.queue.Subscriber;
import io.leveret.node.broker.queue.Subscription;
import io.leveret.node.broker.queue.SubscriptionOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A queue that only records what it receives. */
public final class StoredQueue implements QueueHandle {
    private final QueueName name;
    long ready;
    int consumers;
    boolean isUnavailable;
    public boolean isRefusing;
    public PublishOutcome refusal = PublishOutcome.FULL;
    public boolean isDeleted;
    public boolean isStalled;
    public boolean hasLeader = true;
    private final List<Runnable> withheld = new ArrayList<>();
    public int closedPublishers;
    public Publisher lastPublisher;
    Runnable beforeCounts = () -> {};
    public final List<Message> messages = new ArrayList<>();
    public final List<Message> redelivered = new ArrayList<>();
    public final List<String> settledDeadLetters = new ArrayList<>();

    public StoredQueue(QueueName name) {
        this.name = name;
    }

    @Override
    public boolean isDeleted() {
        return isDeleted;
    }

    @Override
    public QueueName name() {
        return name;
    }

    @Override
    public void publish(Publisher publisher, long number, Message message) {
        ready++;
        lastPublisher = publisher;
        messages.add(message);
        if (isStalled) {
            withheld.add(() -> publisher.onPublishResult(number, PublishOutcome.CONFIRMED));
        } else {
            publisher.onPublishResult(number, isRefusing ? refusal : PublishOutcome.CONFIRMED);
        }
    }

    @Override
    public boolean isStalled() {
        return isStalled;
    }

    @Override
    public boolean hasLeader() {
        return hasLeader;
    }

    public void recover() {
        isStalled = false;
        List.copyOf(withheld).forEach(Runnable::run);
        withheld.clear();
    }

    @Override
    public void settle(Publisher publisher, long number, IdRangeSet ids) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void publishRedelivered(Publisher publisher, long number, Message message) {
        redelivered.add(message);
        publish(publisher, number, message);
    }

    @Override
    public void onDeadLettersSettled(Publisher publisher, MessageId floor, IdRangeSet deadLetters) {
        settledDeadLetters.add(floor + " " + deadLetters);
    }

    @Override
    public void onPublisherClosed(Publisher publisher) {
        closedPublishers++;
    }

    @Override
    public CompletionStage<Subscription> subscribe(Subscriber subscriber, SubscriptionOptions options) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<Long> get(Subscription passive) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletionStage<QueueDemand> demand(Runnable whenConsumersLeave) {
        return CompletableFuture.completedFuture(new QueueDemand(ready, consumers, false));
    }

    @Override
    public CompletionStage<QueueCounts> counts() {
        beforeCounts.run();
        return isUnavailable ? unavailable() : CompletableFuture.completedFuture(new QueueCounts(ready, 0, consumers));
    }

    @Override
    public CompletionStage<Long> purge() {
        long purged = ready;
        ready = 0;
        return isUnavailable ? unavailable() : CompletableFuture.completedFuture(purged);
    }

    @Override
    public CompletionStage<QueueStatistics> statistics() {
        return CompletableFuture.completedFuture(null);
    }

    private static <T> CompletionStage<T> unavailable() {
        return CompletableFuture.failedFuture(new QueueUnavailableException("no leader"));
    }
}
