package io.leveret.node.stomp;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.clients.ChannelStatistics;
import io.leveret.node.clients.ConnectionContext;
import io.leveret.node.clients.ConnectionRegistry;
import io.leveret.node.clients.PublisherBlocker;
import io.leveret.node.clients.channel.ChannelCommands;
import io.leveret.node.clients.channel.ChannelTimeouts;
import io.leveret.node.clients.channel.OpenChannel;
import io.leveret.node.runtime.Cancellable;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one channel of a connection that has logged in. It runs the frames one after the other, and is always in confirm
 * mode. Used on the connection's event loop.
 */
final class StompChannel implements Session, ChannelCommands.Runner, Receipts.Client {

    private static final Logger LOG = LoggerFactory.getLogger(StompChannel.class);

    /** How long an ERROR that closes the connection waits for the RECEIPTs before it. */
    private static final long FAILING_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    private final ConnectionContext context;
    private final StompConfig config;
    private final ConnectParameters greeting;
    private final FrameOutput out;
    private final Host host;
    private final String id;
    private final ChannelCommands commands;
    private final OpenChannel parts;
    private final PublisherBlocker block;
    private final Receipts receipts = new Receipts(this);
    private final Transactions transactions;
    private final Subscriptions subscriptions;
    private final SendFrameHandler sends;

    /** Of the frame that an error is about. The frame is not kept, because an idle connection would hold its body. */
    private @Nullable String currentReceipt;

    private @Nullable String currentTransaction;

    private Cancellable timer = () -> {};
    private boolean isReleasePlanned;
    private boolean hasLoggedError;
    private boolean isEnded;
    private long usedAtMillis;

    /** The connection as its channel sees it. */
    interface Host {

        /** Whether the client has closed the socket. Its last frames still run. */
        boolean isDisconnected();

        /** Whether the connection has ended, and its exclusive queues are being deleted. Any thread. */
        boolean isGone();

        /** The client has sent DISCONNECT, and all its SENDs are confirmed. */
        void leave(@Nullable String receipt);

        /** Sends the ERROR, and closes the connection. */
        void close(StompException fault);
    }

    StompChannel(
            ConnectionContext context,
            ConnectionRegistry registry,
            StompConfig config,
            ConnectParameters greeting,
            FrameOutput out,
            Host host) {
        this.context = context;
        this.config = config;
        this.greeting = greeting;
        this.out = out;
        this.host = host;
        id = context.vhost().generateName("session");
        commands = new ChannelCommands(context, this, StompException.class);
        parts = new OpenChannel(this, context, registry, host::isGone);
        parts.publisher().select();
        block = new PublisherBlocker(registry, context, reason -> {});
        transactions = new Transactions(this, context.window());
        SharedQueues shared = new SharedQueues(context, parts.queues());
        subscriptions = new Subscriptions(this, context, config, out, parts, shared, transactions);
        sends = new SendFrameHandler(
                this, config, parts.publisher(), block, shared, subscriptions, transactions, receipts);
        usedAtMillis = context.clock().currentTimeMillis();
    }

    /** @param admitted runs when the limits for channels have let this one in */
    void open(Runnable admitted) {
        if (isOpen()) {
            watchTimeouts();
            parts.awaitAdmission(admitted);
        }
    }

    void offer(Frame frame) {
        commands.offer(greeting.read(frame), frame.memoryBytes());
    }

    boolean isDestinationStalled(Frame withoutBody) {
        try {
            Frame frame = greeting.read(withoutBody);
            return parts.publisher()
                    .isDestinationStalled(
                            MessageHeaders.toMessage(Destination.of(frame, config.topicExchange()), frame));
        } catch (StompException reportedWhenComplete) {
            return false;
        }
    }

    /** Runs the task after the frames that have arrived, unless one of them closes the connection. */
    void afterFrames(Runnable task) {
        commands.offer(
                (Runnable) () -> {
                    currentReceipt = null;
                    task.run();
                },
                0);
    }

    @Override
    public void run(Object command) {
        usedAtMillis =
                parts.publisher().isInBatch() ? usedAtMillis : context.clock().currentTimeMillis();
        if (!(command instanceof Frame frame)) {
            ((Runnable) command).run();
            return;
        }
        currentReceipt = frame.header(Frame.RECEIPT);
        currentTransaction = frame.header(Frame.TRANSACTION);
        if (receipts.isFull()) {
            afterConfirms(() -> run(frame));
            return;
        }
        switch (frame.command()) {
            case "SEND" -> sends.send(frame);
            case "ACK", "NACK" -> subscriptions.settle(frame);
            case "SUBSCRIBE" -> {
                if (!host.isDisconnected()) {
                    subscriptions.subscribe(frame);
                }
            }
            case "UNSUBSCRIBE" -> subscriptions.unsubscribe(frame);
            case "BEGIN" -> transactions.begin(frame);
            case "COMMIT" -> transactions.commit(frame);
            case "ABORT" -> transactions.abort(frame);
            case "DISCONNECT" -> afterConfirms(() -> host.leave(frame.header(Frame.RECEIPT)));
            case "CONNECT", "STOMP" -> throw StompException.ofFrame("Illegal command", "You have logged in already");
            default ->
                throw StompException.ofFrame("Bad command", "Could not interpret command \"" + frame.command() + '"');
        }
    }

    /** An error within a transaction closes the connection, because its COMMIT would publish only a part. */
    @Override
    public void failed(Throwable cause) {
        StompException fault = StompException.of(cause).with("receipt-id", currentReceipt);
        if (fault.isFatal() || transactions.isOpen(currentTransaction)) {
            fail(fault);
            return;
        }
        if (!hasLoggedError) {
            hasLoggedError = true;
            LOG.warn(
                    "connection {} sent an invalid frame; further ones are not logged. {}",
                    context.name(),
                    fault.forLog());
        }
        receipts.add(fault.detail().length() + String.valueOf(currentReceipt).length(), () -> out.error(fault));
    }

    /** Takes no further frame, and closes the connection after the RECEIPTs of the earlier ones. */
    void fail(StompException fault) {
        if (commands.isOpen()) {
            commands.end();
            timer.cancel();
            timer = context.executor().schedule(() -> host.close(fault), FAILING_NANOS_MAX);
            receipts.add(0, () -> host.close(fault));
        }
    }

    private void watchTimeouts() {
        timer = context.executor()
                .schedule(this::checkTimeouts, ChannelTimeouts.checkNanos(config.settleTimeoutMillis()));
    }

    private void checkTimeouts() {
        BrokerException overdue = parts.consumers().timeouts().overdue(number(), config.settleTimeoutMillis());
        if (overdue == null) {
            watchTimeouts();
        } else {
            fail(StompException.of(overdue));
        }
    }

    @Override
    public String id() {
        return id;
    }

    @Override
    public String version() {
        return greeting.version();
    }

    @Override
    public int number() {
        return 1;
    }

    @Override
    public String name() {
        return context.name() + " (1)";
    }

    @Override
    public void done(Frame frame) {
        String receipt = frame.header(Frame.RECEIPT);
        if (receipt != null) {
            receipts.add(receipt.length(), () -> out.receipt(receipt));
        }
    }

    @Override
    public void afterConfirms(Runnable then) {
        CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
        receipts.add(0, () -> confirmed.complete(true));
        await(confirmed, all -> whenChecked(then));
    }

    @Override
    public void runFirst(List<Runnable> steps) {
        commands.runFirst(steps);
    }

    /** The answers follow when the publisher has reported all its confirms, because they may lead to further publishes. */
    @Override
    public void confirm(long tag, boolean isMultiple, boolean isConfirmed) {
        receipts.confirmed(tag, isMultiple, isConfirmed);
        if (!isReleasePlanned) {
            isReleasePlanned = true;
            context.executor().atEndOfBatch(() -> {
                isReleasePlanned = false;
                receipts.release();
            });
        }
    }

    @Override
    public void receipt(String receipt) {
        out.receipt(receipt);
    }

    @Override
    public void refused(String destination, @Nullable String receipt) {
        host.close(StompException.fatal(
                        "Message refused",
                        "A queue behind '" + destination + "' has refused a message: it is full and rejects publishes,"
                                + " or it has no leader. Send all messages since the last RECEIPT again later.")
                .with("receipt-id", receipt));
    }

    @Override
    public void returned(Message message) {
        throw new IllegalStateException("no SEND is mandatory");
    }

    @Override
    public DeliveryWriter writerFor(String consumerTag) {
        return subscriptions.get(consumerTag);
    }

    /** RabbitMQ leaves the connection open, and many clients then wait for ever. After a close they subscribe again. */
    @Override
    public void cancelled(String consumerTag) {
        StompSubscription lost = subscriptions.get(consumerTag);
        fail(StompException.fatal(
                        "Server cancelled subscription",
                        "The server has canceled a subscription.\nNo more messages will be delivered for '"
                                + consumerTag + "': its queue was deleted, or has no leader.")
                .with(MessageHeaders.SUBSCRIPTION, lost.id()));
    }

    @Override
    public <T extends @Nullable Object> void await(
            CompletionStage<T> stage, Consumer<T> then, Predicate<Throwable> onFailure) {
        commands.await(stage, then, onFailure);
    }

    @Override
    public boolean isOpen() {
        return commands.isOpen();
    }

    void unblock() {
        block.cleared();
    }

    /** The socket accepts more bytes again. */
    void writable() {
        commands.drain();
        parts.consumers().writable();
    }

    /** The queues get back what is unsettled. Any number of times. */
    void end() {
        if (!isEnded) {
            isEnded = true;
            timer.cancel();
            commands.end();
            transactions.end();
            parts.end();
            subscriptions.end();
            parts.free();
        }
    }

    List<ChannelStatistics> statistics(InetSocketAddress peer) {
        return isEnded
                ? List.of()
                : List.of(parts.statistics(peer, commands.isOpen(), usedAtMillis, config.settleTimeoutMillis()));
    }
}
