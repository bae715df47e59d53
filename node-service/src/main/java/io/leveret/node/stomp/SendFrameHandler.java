package io.leveret.node.stomp;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.clients.PublisherBlocker;
import io.leveret.node.clients.channel.ChannelPublisher;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Passes a connection's SEND frames to its publisher. Used on the connection's event loop. */
final class SendFrameHandler {

    private final Session session;
    private final StompConfig config;
    private final ChannelPublisher publisher;
    private final PublisherBlocker blocker;
    private final SharedQueues sharedQueues;
    private final Subscriptions subscriptions;
    private final Transactions transactions;
    private final Receipts receipts;

    SendFrameHandler(
            Session session,
            StompConfig config,
            ChannelPublisher publisher,
            PublisherBlocker blocker,
            SharedQueues sharedQueues,
            Subscriptions subscriptions,
            Transactions transactions,
            Receipts receipts) {
        this.session = session;
        this.config = config;
        this.publisher = publisher;
        this.blocker = blocker;
        this.sharedQueues = sharedQueues;
        this.subscriptions = subscriptions;
        this.transactions = transactions;
        this.receipts = receipts;
    }

    void send(Frame frame) {
        if (frame.header(MessageHeaders.MESSAGE_ID) != null) {
            throw StompException.nonFatal("Invalid header", "'message-id' is not allowed on 'SEND'.\n");
        }
        Destination destination = Destination.of(frame, config.topicExchange());
        Message message = MessageHeaders.toMessage(destination, frame);
        boolean isTransactional = transactions.isTransactional(frame);
        String replyTo = frame.header(MessageHeaders.REPLY_TO);
        if (replyTo != null && replyTo.startsWith(Destination.TEMP_PREFIX)) {
            subscriptions.ensureReplyQueue(
                    replyTo,
                    queue -> send(
                            destination, frame, MessageHeaders.withReplyTo(message, queue), isTransactional, Set.of()));
        } else {
            send(destination, frame, message, isTransactional, Set.of());
        }
    }

    /** Publishes a message. In a transaction, only validates and buffers it, so that no commit fails halfway. */
    private void send(
            Destination destination,
            Frame frame,
            Message message,
            boolean isTransactional,
            Set<QueueHandle> settledQueues) {
        blocker.onPublishStarted();
        CompletionStage<Void> unblocked = blocker.whenUnblocked();
        if (unblocked != null) {
            session.await(
                    unblocked,
                    ignored -> session.runAuthorized(
                            () -> send(destination, frame, message, isTransactional, settledQueues)));
            return;
        }
        ChannelPublisher.IncomingPublish publish = new ChannelPublisher.IncomingPublish(message, false, false);
        sharedQueues.ensureDeclared(
                destination,
                frame,
                () -> publisher.admit(publish, routed -> {
                    if (isTransactional) {
                        transactions.holdSend(frame, queues -> send(destination, frame, message, false, queues));
                    } else {
                        publisher.dispatch(publish, routed.flagRetry(settledQueues));
                        receipts.onSend(
                                frame.headers().getOrDefault(Frame.DESTINATION, ""), frame.header(Frame.RECEIPT));
                    }
                }));
    }
}
