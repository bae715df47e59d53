package io.leveret.node.amqp.server;

import io.leveret.node.amqp.wire.AmqpException;
import io.leveret.node.amqp.wire.BasicMethod;
import io.leveret.node.amqp.wire.ChannelMethod;
import io.leveret.node.amqp.wire.DeliverTemplate;
import io.leveret.node.amqp.wire.Method;
import io.leveret.node.amqp.wire.ReplicationMethod;
import io.leveret.node.amqp.wire.ReplyCode;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.clients.ChannelStatistics;
import io.leveret.node.clients.ConnectionContext;
import io.leveret.node.clients.ConnectionRegistry;
import io.leveret.node.clients.channel.ChannelCommands;
import io.leveret.node.clients.channel.ChannelPublisher;
import io.leveret.node.clients.channel.ChannelPublisher.IncomingPublish;
import io.leveret.node.clients.channel.OpenChannel;
import io.netty.buffer.ByteBuf;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One AMQP channel. Owned by the connection's event loop.
 *
 * <ul>
 * <li><em>Open</em>: {@link ChannelCommands} runs its commands. A slow command such as queue.declare does not block
 *     other channels.
 * <li><em>Closing</em>: the server has sent channel.close after an error. It discards everything until the client
 *     responds with channel.close-ok.
 * <li><em>Closed</em>: the channel is closed, and its number can be reused.
 * </ul>
 */
final class AmqpChannel implements AmqpChannelContext, ChannelCommands.Runner {
    /** Sentinel command that is queued when the client closes the connection, to close the channel after the others. */
    private static final Object CLOSE_COMMAND = new Object();

    private final int number;
    private final ConnectionContext context;
    private final AmqpConnection connection;
    private final FrameOutput out;
    private final ContentAssembler assembler;
    private final OpenChannel openChannel;
    private final ChannelPublisher publisher;

    private final MethodDispatcher dispatcher;
    private final DeclarationPipeline pipeline;
    private final ChannelCommands commands;
    private State state = State.OPEN;
    private boolean isConnectionClosing;
    /** Class and method id of the running command, which channel.close reports if the command fails. */
    private int currentMethodId;

    /** The publish being received, if it has the unsupported {@code immediate} flag; otherwise null. */
    private BasicMethod.@Nullable Publish immediatePublish;

    private String lastQueue = "";
    private long lastUsedMillis;

    AmqpChannel(int number, ConnectionContext context, AmqpConnection connection, ConnectionRegistry registry) {
        this.number = number;
        this.context = context;
        this.connection = connection;
        out = connection.frameOutput();
        commands = new ChannelCommands(context, this, AmqpException.class);
        openChannel = new OpenChannel(this, context, registry, connection::isClosed);
        publisher = openChannel.publisher();
        assembler = new ContentAssembler(
                context.limits().maxMessageBytes(),
                connection.bodies(),
                this::onBodyRefused,
                publisher::isDestinationStalled);
        ChannelTopology topology = new ChannelTopology(this, context, openChannel);
        pipeline = new DeclarationPipeline(this, context, commands, topology, openChannel.queues());
        dispatcher = new MethodDispatcher(
                this,
                connection,
                topology,
                openChannel.consumers(),
                publisher,
                openChannel.transaction(),
                new ReplicationRequestAssembler(this, context, connection),
                this::onClientClose);
        lastUsedMillis = context.clock().currentTimeMillis();
    }

    private enum State {
        OPEN,
        CLOSING,
        CLOSED
    }

    @Override
    public int number() {
        return number;
    }

    @Override
    public String name() {
        return context.name() + " (" + number + ")";
    }

    void onMethod(Method method) {
        if (state == State.OPEN) {
            assembler.checkMethodAllowed();
            if (method instanceof BasicMethod.Publish publish) {
                immediatePublish = publish.isImmediate() ? publish : null;
                assembler.start(publish);
            } else {
                commands.offer(
                        method, 64 + (method instanceof ReplicationMethod fragment ? fragment.bytes().length : 0));
            }
        } else if (method instanceof ChannelMethod.CloseOk) {
            release();
        } else if (method instanceof ChannelMethod.Close) {
            // Both sides have closed the channel at the same time.
            write(new ChannelMethod.CloseOk());
        }
    }

    void onHeader(int classId, long bodySize, byte[] properties) {
        if (state == State.OPEN) {
            try {
                offerContent(assembler.onHeader(classId, bodySize, properties));
            } catch (AmqpException e) {
                if (e.scope() == AmqpException.Scope.CONNECTION) {
                    throw e;
                }
                fail(e);
            }
        }
    }

    void onBody(ByteBuf in, int start, int length) {
        if (state == State.OPEN) {
            offerContent(assembler.onBody(in, start, length));
        }
    }

    private void onBodyRefused(AmqpException error) {
        connection.logRefusedBody(error.replyText());
        fail(error);
    }

    private void offerContent(@Nullable IncomingPublish publish) {
        if (publish != null) {
            commands.offer(
                    immediatePublish == null ? publish : immediatePublish,
                    publish.message().memoryBytes());
        }
    }

    /** Closes the channel after its pending commands. Called when the client closes the connection. */
    void closeAfterPendingCommands() {
        isConnectionClosing = true;
        openChannel.consumers().markCleanClose();
        if (state == State.OPEN) {
            commands.offer(CLOSE_COMMAND, 0);
        } else {
            release();
        }
    }

    @Override
    public void run(Object command) {
        lastUsedMillis =
                publisher.isInBatch() ? lastUsedMillis : context.clock().currentTimeMillis();
        if (command instanceof IncomingPublish publish) {
            currentMethodId = BasicMethod.Publish.ID;
            publisher.publish(publish);
        } else if (command == CLOSE_COMMAND) {
            shutDown(State.CLOSED);
            release();
        } else {
            Method method = (Method) command;
            currentMethodId = method.id();
            if (DeclarationPipeline.isBatchable(method)) {
                pipeline.run(method, () -> dispatcher.dispatch(method));
            } else {
                dispatcher.dispatch(method);
            }
        }
    }

    @Override
    public boolean isOpen() {
        return state == State.OPEN;
    }

    @Override
    public <T extends @Nullable Object> void await(
            CompletionStage<T> stage, Consumer<T> onSuccess, Predicate<Throwable> onFailure) {
        commands.await(stage, onSuccess, onFailure);
    }

    @Override
    public void onCommandFailed(Throwable cause) {
        fail(AmqpExceptionTranslator.translate(cause));
    }

    private void fail(AmqpException error) {
        if (state != State.OPEN) {
            return;
        }
        AmqpException detailed = error.classId() == 0 && currentMethodId != 0
                ? error.withMethod(currentMethodId >>> 16, currentMethodId & 0xffff)
                : error;
        if (detailed.scope() == AmqpException.Scope.CONNECTION) {
            connection.fail(detailed);
            return;
        }
        shutDown(State.CLOSING);
        if (isConnectionClosing) {
            release(); // the client has closed the connection, and does not expect a channel.close
            return;
        }
        write(new ChannelMethod.Close(
                detailed.code().code(), detailed.replyText(), detailed.classId(), detailed.methodId()));
    }

    private void onClientClose() {
        openChannel.consumers().markCleanClose();
        shutDown(State.CLOSED);
        // Defer close-ok to the end of the event loop batch, when the unacked messages are back in their queues.
        context.executor().atEndOfBatch(() -> {
            write(new ChannelMethod.CloseOk());
            connection.onChannelReleased(number);
        });
    }

    /** Closes the channel without notifying the client, because the connection is closing. */
    void terminate() {
        if (state == State.OPEN) {
            shutDown(State.CLOSED);
        }
    }

    private void shutDown(State nextState) {
        state = nextState;
        assembler.reset();
        commands.close();
        openChannel.close();
    }

    OpenChannel openChannel() {
        return openChannel;
    }

    private void release() {
        state = State.CLOSED;
        connection.onChannelReleased(number);
    }

    private void write(Method method) {
        out.writeMethod(number, method);
    }

    @Override
    public void send(Method method) {
        if (state == State.OPEN) {
            write(method);
        }
    }

    @Override
    public void send(Method method, Message message) {
        if (state == State.OPEN) {
            out.writeContent(number, method, message);
        }
    }

    @Override
    public void confirm(long tag, boolean isMultiple, boolean isConfirmed) {
        send(isConfirmed ? new BasicMethod.Ack(tag, isMultiple) : new BasicMethod.Nack(tag, isMultiple, true));
    }

    @Override
    public void returnMessage(Message message) {
        ReplyCode code = ReplyCode.NO_ROUTE;
        send(new BasicMethod.Return(code.code(), code.name(), message.exchange(), message.routingKey()), message);
    }

    @Override
    public DeliveryWriter writerFor(String consumerTag) {
        DeliverTemplate template = new DeliverTemplate(number, consumerTag);
        return (tag, isRedelivered, message) -> out.writeDelivery(template, number, tag, isRedelivered, message);
    }

    @Override
    public void onConsumerCancelled(String consumerTag) {
        if (connection.handshake().hasCapability("consumer_cancel_notify")) {
            send(new BasicMethod.Cancel(consumerTag, true));
        }
    }

    @Override
    public String resolveQueue(String name) {
        if (!name.isEmpty()) {
            return ChannelTopology.stripLineBreaks(name);
        } else if (lastQueue.isEmpty()) {
            throw AmqpException.channel(ReplyCode.NOT_FOUND, "no previously declared queue");
        }
        return lastQueue;
    }

    @Override
    public void setLastDeclaredQueue(String name) {
        lastQueue = name;
    }

    /** Closes the channel if a delivery has remained unacknowledged for longer than the consumer timeout. */
    void checkTimeout(long defaultMillis) {
        BrokerException error = isOpen() ? openChannel.consumers().checkForTimeout(defaultMillis) : null;
        if (error != null) {
            currentMethodId = 0; // no client method caused this error
            onCommandFailed(error);
        }
    }

    void onWritable() {
        commands.drain();
        openChannel.consumers().onWritable();
    }

    ChannelStatistics statistics(InetSocketAddress peer, long defaultTimeoutMillis) {
        return openChannel.statistics(peer, state == State.OPEN, lastUsedMillis, defaultTimeoutMillis);
    }
}
