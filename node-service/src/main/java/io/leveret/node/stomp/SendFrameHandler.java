package io.leveret.node.stomp;

import io.leveret.node.broker.message.Message;
import io.leveret.node.clients.PublisherBlocker;
import io.leveret.node.clients.channel.ChannelPublisher;
import java.util.concurrent.CompletionStage;

/** Takes the SEND frames of one connection to its publisher. Used on the connection's event loop. */
final class SendFrameHandler {

    private final Session session;
    private final StompConfig config;
    private final ChannelPublisher publisher;
    private final PublisherBlocker block;
    private final SharedQueues shared;
    private final Subscriptions subscriptions;
    private final Transactions transactions;
    private final Receipts receipts;

    SendFrameHandler(
            Session session,
            StompConfig config,
            ChannelPublisher publisher,
            PublisherBlocker block,
            SharedQueues shared,
            Subscriptions subscriptions,
            Transactions transactions,
            Receipts receipts) {
        this.session = session;
        this.config = config;
        this.publisher = publisher;
        this.block = block;
        this.shared = shared;
        this.subscriptions = subscriptions;
        this.transactions = transactions;
        this.receipts = receipts;
    }

    void send(Frame frame) {
        if (frame.header(MessageHeaders.MESSAGE_ID) != null) {
            throw StompException.ofFrame("Invalid header", "'message-id' is not allowed on 'SEND'.");
        }
        Destination to = Destination.of(frame, config.topicExchange());
        Message message = MessageHeaders.toMessage(to, frame);
        boolean isHeld = transactions.isPart(frame);
        String replyTo = frame.header(MessageHeaders.REPLY_TO);
        if (replyTo != null && replyTo.startsWith(Destination.TEMP_PREFIX)) {
            subscriptions.replyQueue(
                    replyTo, queue -> send(to, frame, MessageHeaders.withReplyTo(message, queue), isHeld));
        } else {
            send(to, frame, message, isHeld);
        }
    }

    /** A message of a transaction is checked now, so that no commit fails halfway for it. It is routed at the commit. */
    private void send(Destination to, Frame frame, Message message, boolean isHeld) {
        block.publishing();
        CompletionStage<Void> unblocked = block.end();
        if (unblocked != null) {
            session.await(unblocked, nothing -> session.whenChecked(() -> send(to, frame, message, isHeld)));
            return;
        }
        ChannelPublisher.IncomingPublish content = new ChannelPublisher.IncomingPublish(message, false, false);
        shared.ensure(
                to,
                frame,
                () -> publisher.admit(content, routed -> {
                    if (isHeld) {
                        transactions.holdSend(frame, () -> send(to, frame, message, false));
                    } else {
                        publisher.take(content, routed);
                        receipts.sent(frame.headers().getOrDefault(Frame.DESTINATION, ""), frame.header(Frame.RECEIPT));
                    }
                }));
    }
}
