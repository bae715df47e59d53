package io.leveret.node.stomp;

import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.clients.ChannelStatistics;
import io.leveret.node.clients.ClientLogin;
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

/** A STOMP connection's only channel. Processes frames in order on the event loop, always with publisher confirms. */
final class StompChannel implements Session, ChannelCommands.Runner, Receipts.Client {

    private static final Logger LOG = LoggerFactory.getLogger(StompChannel.class);

    /** Maximum time for which a fatal ERROR waits for the preceding RECEIPTs. */
    private static final long FLUSH_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final ConnectionContext context;
    private final StompConfig config;
    private final ConnectParameters params;
    private final FrameOutput out;
    private final Host host;
    private final String id;
    private final ChannelCommands commands;
    private final OpenChannel channel;
    private final Receipts receipts = new Receipts(this);
    private final Transactions transactions;
    private final Subscriptions subscriptions;
    private final SendFrameHandler sendHandler;

    /** The current frame's receipt header, for errors. Keeping the whole frame would pin its body while idle. */
    private @Nullable String currentReceipt;

    private @Nullable String currentTransaction;

    private Cancellable timer = () -> {};
    private boolean isFlushScheduled;
    private boolean hasLoggedError;
    private boolean hasLoggedInvalidBoolean;
    private boolean isClosed;
    private long lastUsedMillis;

    /** The operations that the channel needs from its connection. */
    interface Host {

        /** Whether the client has closed the socket. Frames that were already received are still processed. */
        boolean isDisconnected();

        /** Whether the connection has closed, and its exclusive queues are being deleted. Thread-safe. */
        boolean isClosed();

        PublisherBlocker publisherBlocker();

        /** Called when the client has sent DISCONNECT, and all its SENDs are confirmed. */
        void onDisconnectFrame(@Nullable String receipt);

        /** Sends the ERROR, and closes the connection. */
        void close(StompException error);
    }

    StompChannel(
            ConnectionContext context,
            ConnectionRegistry registry,
            StompConfig config,
            ConnectParameters params,
            FrameOutput out,
            Host host) {
        this.context = context;
        this.config = config;
        this.params = params;
        this.out = out;
        this.host = host;
        id = context.vhost().generateName("session");
        commands = new ChannelCommands(context, this, StompException.class);
        channel = new OpenChannel(this, context, registry, host::isClosed);
        channel.publisher().enableConfirms();
        transactions = new Transactions(this, context.window());
        SharedQueues sharedQueues = new SharedQueues(context, channel.queues());
        subscriptions = new Subscriptions(this, context, config, out, channel, sharedQueues, transactions);
        sendHandler = new SendFrameHandler(
                this,
                config,
                channel.publisher(),
                host.publisherBlocker(),
                sharedQueues,
                subscriptions,
                transactions,
                receipts);
        lastUsedMillis = context.clock().currentTimeMillis();
    }

    /** @param onAdmitted runs once the channel has passed the channel limits */
    void open(Runnable onAdmitted) {
        if (isOpen()) {
            scheduleTimeoutCheck();
            channel.awaitAdmission(onAdmitted);
        }
    }

    void offer(Frame frame) {
        commands.offer(params.normalise(frame), frame.memoryBytes());
    }

    boolean isDestinationStalled(Frame partialFrame) {
        try {
            Frame frame = params.normalise(partialFrame);
            return channel.publisher()
                    .isDestinationStalled(
                            MessageHeaders.toMessage(Destination.of(frame, config.topicExchange()), frame));
        } catch (StompException reportedLater) {
            return false;
        }
    }

    /** Runs the task after the frames received so far, unless one of them closes the connection. */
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
        lastUsedMillis = channel.publisher().isInBatch()
                ? lastUsedMillis
                : context.clock().currentTimeMillis();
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
        logInvalidBoolean(frame);
        switch (frame.command()) {
            case "SEND" -> sendHandler.send(frame);
            case "ACK", "NACK" -> subscriptions.settle(frame);
            case "SUBSCRIBE" -> {
                if (currentReceipt == null) {
                    subscribe(frame);
                } else {
                    // The RECEIPT waits for the confirms of earlier SENDs, and no MESSAGE may overtake it.
                    afterConfirms(() -> subscribe(frame));
                }
            }
            case "UNSUBSCRIBE" -> subscriptions.unsubscribe(frame);
            case "BEGIN" -> transactions.begin(frame);
            case "COMMIT" -> transactions.commit(frame);
            case "ABORT" -> transactions.abort(frame);
            case "DISCONNECT" -> {
                channel.consumers().markCleanClose();
                afterConfirms(() -> host.onDisconnectFrame(frame.header(Frame.RECEIPT)));
            }
            case "CONNECT", "STOMP" -> throw StompException.nonFatal("Illegal command", "You have logged in already");
            default ->
                throw StompException.nonFatal(
                        "Bad command", "Could not interpret command \"" + frame.command() + "\"\n");
        }
    }

    private void logInvalidBoolean(Frame frame) {
        String name = hasLoggedInvalidBoolean ? null : frame.findInvalidBooleanHeader();
        if (name != null) {
            hasLoggedInvalidBoolean = true;
            LOG.warn(
                    "connection {} sent a {} whose header '{}' is ignored, because '{}' is not true, false, 1 or 0;"
                            + " further ones are not logged",
                    context.name(),
                    frame.command(),
                    name,
                    ClientLogin.sanitizeForLog(frame.headers().getOrDefault(name, "")));
        }
    }

    private void subscribe(Frame frame) {
        if (!host.isDisconnected()) {
            subscriptions.subscribe(frame);
        }
    }

    /** Sends an ERROR frame. Inside a transaction, also closes the connection, so that no partial COMMIT follows. */
    @Override
    public void onCommandFailed(Throwable cause) {
        StompException error = StompException.of(cause).withHeader("receipt-id", currentReceipt);
        if (error.isFatal() || transactions.isOpen(currentTransaction)) {
            fail(error);
            return;
        }
        if (!hasLoggedError) {
            hasLoggedError = true;
            LOG.warn(
                    "connection {} sent an invalid frame; further ones are not logged. {}",
                    context.name(),
                    error.forLog());
        }
        receipts.enqueue(
                error.detail().length() + String.valueOf(currentReceipt).length(), () -> out.sendError(error));
    }

    /** Stops accepting frames, and closes the connection once the pending RECEIPTs are sent. */
    void fail(StompException error) {
        if (commands.isOpen()) {
            commands.close();
            timer.cancel();
            timer = context.executor().schedule(() -> host.close(error), FLUSH_TIMEOUT_NANOS);
            receipts.enqueue(0, () -> host.close(error));
        }
    }

    private void scheduleTimeoutCheck() {
        timer = context.executor()
                .schedule(this::checkTimeouts, ChannelTimeouts.checkIntervalNanos(config.settleTimeoutMillis()));
    }

    private void checkTimeouts() {
        BrokerException error = channel.consumers().checkForTimeout(config.settleTimeoutMillis());
        if (error == null) {
            scheduleTimeoutCheck();
        } else {
            fail(StompException.of(error));
        }
    }

    @Override
    public String id() {
        return id;
    }

    @Override
    public String version() {
        return params.version();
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
    public void completeFrame(Frame frame) {
        String receipt = frame.header(Frame.RECEIPT);
        if (receipt != null) {
            receipts.enqueue(receipt.length(), () -> out.sendReceipt(receipt));
        }
    }

    @Override
    public void afterConfirms(Runnable continuation) {
        CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
        receipts.enqueue(0, () -> confirmed.complete(true));
        await(confirmed, ignored -> runAuthorized(continuation));
    }

    @Override
    public void runFirst(List<Runnable> steps) {
        commands.runFirst(steps);
    }

    /** Records a publisher confirm. RECEIPTs wait for the end of the batch, as they may trigger more publishes. */
    @Override
    public void confirm(long tag, boolean isMultiple, boolean isConfirmed) {
        receipts.onConfirm(tag, isMultiple, isConfirmed);
        if (!isFlushScheduled) {
            isFlushScheduled = true;
            context.executor().atEndOfBatch(() -> {
                isFlushScheduled = false;
                receipts.flush();
            });
        }
    }

    @Override
    public void sendReceipt(String receipt) {
        out.sendReceipt(receipt);
    }

    @Override
    public void onSendRefused(String destination, @Nullable String receipt) {
        host.close(StompException.fatal(
                        "Message refused",
                        "A queue behind '" + destination + "' has refused a message: it "
                                + channel.publisher().firstRefusal().description()
                                + ". Send all messages since the last RECEIPT again later.")
                .withHeader("receipt-id", receipt));
    }

    @Override
    public boolean isTopic(String exchange) {
        return exchange.equals("amq.topic");
    }

    @Override
    public void returnMessage(Message message) {
        throw new IllegalStateException("no SEND is mandatory");
    }

    @Override
    public DeliveryWriter writerFor(String consumerTag) {
        return subscriptions.get(consumerTag);
    }

    /** Closes the connection so that the client resubscribes. RabbitMQ leaves it open, and many clients then hang. */
    @Override
    public void onConsumerCancelled(String consumerTag) {
        fail(Subscriptions.cancelledError(consumerTag));
    }

    @Override
    public <T extends @Nullable Object> void await(
            CompletionStage<T> stage, Consumer<T> continuation, Predicate<Throwable> onFailure) {
        commands.await(stage, continuation, onFailure);
    }

    @Override
    public boolean isOpen() {
        return commands.isOpen();
    }

    void onWritable() {
        commands.drain();
        channel.consumers().onWritable();
    }

    /** Closes the channel, and requeues unsettled deliveries. Idempotent. */
    void close() {
        if (!isClosed) {
            isClosed = true;
            timer.cancel();
            commands.close();
            transactions.abortAll();
            channel.close();
            subscriptions.close();
            channel.release();
        }
    }

    List<ChannelStatistics> statistics(InetSocketAddress peer) {
        return isClosed
                ? List.of()
                : List.of(channel.statistics(peer, commands.isOpen(), lastUsedMillis, config.settleTimeoutMillis()));
    }
}
