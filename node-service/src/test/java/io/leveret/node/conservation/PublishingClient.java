package io.leveret.node.conservation;

import io.leveret.node.broker.queue.PublishOutcome;
import io.leveret.node.broker.queue.Publisher;
import io.leveret.node.broker.vhost.Firehose;
import io.leveret.node.broker.vhost.PublishPath;
import io.leveret.node.broker.vhost.PublishSource;
import io.leveret.node.broker.vhost.RoutedMessage;
import io.leveret.node.runtime.SerialExecutor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A channel in confirm mode. Records its publishes and their results in the history. */
final class PublishingClient implements Publisher {
    private final History history;
    private final SerialExecutor executor;
    private final PublishPath path;
    private final Map<Long, Publication> inFlight = new HashMap<>();
    private int firstId = Integer.MAX_VALUE;

    PublishingClient(History history, Node node, SerialExecutor executor) {
        this.history = history;
        this.executor = executor;
        this.path = node.vhost.publishPath(
                PublishSource.CLIENT, node.permissions, () -> new Firehose.TraceContext("test", 1, "guest"));
    }

    /** Publishes the messages in one batch if the interval is 0, and otherwise one at a time. */
    void publish(QueueSpec queue, List<Publication.Options> messages, int intervalMicros) {
        for (int i = 0; i < messages.size(); i++) {
            Publication.Options options = messages.get(i);
            executor.schedule(() -> publish(queue, options), TimeUnit.MICROSECONDS.toNanos((long) i * intervalMicros));
        }
    }

    private void publish(QueueSpec queue, Publication.Options options) {
        int id = history.publications.size();
        firstId = Math.min(firstId, id);
        Publication message = new Publication(id, firstId, queue, options, history.now());
        history.publications.add(message);
        RoutedMessage routed = path.admit(message.toMessage());
        if (routed.queues().isEmpty()) {
            complete(message, Publication.Result.UNROUTABLE);
        } else {
            long number = message.id + 1L;
            inFlight.put(number, message);
            path.send(this, (handle, copy) -> number, routed, false);
        }
    }

    @Override
    public void onPublishResult(long number, PublishOutcome outcome) {
        complete(
                inFlight.remove(number),
                outcome.isConfirmed() ? Publication.Result.CONFIRMED : Publication.Result.NACKED);
    }

    private void complete(Publication message, Publication.Result result) {
        message.result = result;
        message.resultAt = history.now();
    }

    @Override
    public SerialExecutor executor() {
        return executor;
    }
}
