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
 * One AMQP channel. Used on the connection's event loop.
 *
 * <ul>
 *   <li><em>Open</em>: {@link ChannelCommands} runs its commands. While one waits, such as queue.declare, other channels
 *       continue.
 *   <li><em>Closing</em>: the server has sent channel.close after an error. It discards everything until the client
 *       answers with channel.close-ok.
 *   <li><em>Closed</em>: the channel has ended, and its number is free.
 * </ul>
 */
final class AmqpChannel implements AmqpChannelContext, ChannelCommands.Runner {
    /** The command that ends the channel after all others, when the client has closed its connection. */
    private static final Object LEAVE = new Object();

    private final int number;
    private final ConnectionContext context;
    private final AmqpConnection connection;
    private final FrameOutput out;
    private final ContentAssembler assembler;
    private final OpenChannel parts;
    private final ChannelPublisher publisher;

    private final MethodDispatcher dispatch;
    private final ChannelCommands commands;
    private State state = State.OPEN;
    private boolean isLeaving;
    /** Class and method id of the running command, for channel.close. */
    private int currentId;

    /** The publish that is being received, if it asks for the flag {@code immediate}. */
    private BasicMethod.@Nullable Publish immediate;

    private String lastQueue = "";
    private long usedAtMillis;

    AmqpChannel(int number, ConnectionContext context, AmqpConnection connection, ConnectionRegistry registry) {
        this.number = number;
        this.context = context;
        this.connection = connection;
        out = connection.frames();
        commands = new ChannelCommands(context, this, AmqpException.class);
        parts = new OpenChannel(this, context, registry, connection::isGone);
        publisher = parts.publisher();
        assembler = new ContentAssembler(
                context.limits().messageBytesMax(),
                connection.bodies(),
                this::onBodyRefused,
                publisher::isDestinationStalled);
        dispatch = new MethodDispatcher(
                this,
                connection,
                new ChannelTopology(this, context, parts),
                parts.consumers(),
                publisher,
                parts.transaction(),
                new ReplicationRequestAssembler(this, context, connection),
                this::closeByClient);
        usedAtMillis = context.clock().currentTimeMillis();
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

    /** A method frame of this channel. */
    void onMethod(Method method) {
        if (state == State.OPEN) {
            assembler.checkMethodAllowed();
            if (method instanceof BasicMethod.Publish publish) {
                immediate = publish.isImmediate() ? publish : null;
                assembler.start(publish);
            } else {
                commands.offer(method, 64 + (method instanceof ReplicationMethod part ? part.bytes().length : 0));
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
                offerContent(assembler.header(classId, bodySize, properties));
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
            offerContent(assembler.body(in, start, length));
        }
    }

    private void onBodyRefused(AmqpException error) {
        connection.logRefusedBody(error.replyText());
        fail(error);
    }

    private void offerContent(@Nullable IncomingPublish content) {
        if (content != null) {
            commands.offer(
                    immediate == null ? content : immediate, content.message().memoryBytes());
        }
    }

    /** The client has closed its connection: the channel ends after the commands that came before. */
    void leave() {
        isLeaving = true;
        if (state == State.OPEN) {
            commands.offer(LEAVE, 0);
        } else {
            release();
        }
    }

    @Override
    public void run(Object command) {
        usedAtMillis = publisher.isInBatch() ? usedAtMillis : context.clock().currentTimeMillis();
        if (command instanceof IncomingPublish content) {
            currentId = BasicMethod.Publish.ID;
            publisher.publish(content);
        } else if (command == LEAVE) {
            end(State.CLOSED);
            release();
        } else {
            Method method = (Method) command;
            currentId = method.id();
            dispatch.run(method);
        }
    }

    @Override
    public boolean isOpen() {
        return state == State.OPEN;
    }

    @Override
    public <T extends @Nullable Object> void await(
            CompletionStage<T> stage, Consumer<T> then, Predicate<Throwable> onFailure) {
        commands.await(stage, then, onFailure);
    }

    @Override
    public void failed(Throwable cause) {
        fail(AmqpExceptionTranslator.translate(cause));
    }

    private void fail(AmqpException fault) {
        if (state != State.OPEN) {
            return;
        }
        AmqpException at =
                fault.classId() == 0 && currentId != 0 ? fault.at(currentId >>> 16, currentId & 0xffff) : fault;
        if (at.scope() == AmqpException.Scope.CONNECTION) {
            connection.fail(at);
            return;
        }
        end(State.CLOSING);
        if (isLeaving) {
            release(); // the client has closed the connection, and does not expect a channel.close
            return;
        }
        write(new ChannelMethod.Close(at.code().code(), at.replyText(), at.classId(), at.methodId()));
    }

    private void closeByClient() {
        end(State.CLOSED);
        // At the end of this batch the queues get their unacked messages back. Then other connections may find them.
        context.executor().atEndOfBatch(() -> {
            write(new ChannelMethod.CloseOk());
            connection.released(number);
        });
    }

    /** The connection ends: closes the channel without telling the client. */
    void terminate() {
        if (state == State.OPEN) {
            end(State.CLOSED);
        }
    }

    private void end(State next) {
        state = next;
        assembler.reset();
        commands.end();
        parts.end();
    }

    OpenChannel parts() {
        return parts;
    }

    private void release() {
        state = State.CLOSED;
        connection.released(number);
    }

    private void write(Method method) {
        out.method(number, method);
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
            out.content(number, method, message);
        }
    }

    @Override
    public void confirm(long tag, boolean isMultiple, boolean isConfirmed) {
        send(isConfirmed ? new BasicMethod.Ack(tag, isMultiple) : new BasicMethod.Nack(tag, isMultiple, true));
    }

    @Override
    public void returned(Message message) {
        ReplyCode code = ReplyCode.NO_ROUTE;
        send(new BasicMethod.Return(code.code(), code.name(), message.exchange(), message.routingKey()), message);
    }

    @Override
    public DeliveryWriter writerFor(String consumerTag) {
        DeliverTemplate template = new DeliverTemplate(number, consumerTag);
        return (tag, isRedelivered, message) -> out.deliver(template, number, tag, isRedelivered, message);
    }

    @Override
    public void cancelled(String consumerTag) {
        if (connection.handshake().hasCapability("consumer_cancel_notify")) {
            send(new BasicMethod.Cancel(consumerTag, true));
        }
    }

    @Override
    public String resolveQueue(String name) {
        if (!name.isEmpty()) {
            return ChannelTopology.withoutLineEnds(name);
        } else if (lastQueue.isEmpty()) {
            throw AmqpException.channel(ReplyCode.NOT_FOUND, "no previously declared queue");
        }
        return lastQueue;
    }

    @Override
    public void rememberQueue(String name) {
        lastQueue = name;
    }

    /** Closes the channel when a delivery has been unsettled for longer than the timeout. */
    void checkTimeout(long usualMillis) {
        BrokerException overdue = isOpen() ? parts.consumers().timeouts().overdue(number, usualMillis) : null;
        if (overdue != null) {
            currentId = 0; // the error was not caused by a method of the client
            failed(overdue);
        }
    }

    void writable() {
        commands.drain();
        parts.consumers().writable();
    }

    ChannelStatistics statistics(InetSocketAddress peer, long usualTimeoutMillis) {
        return parts.statistics(peer, state == State.OPEN, usedAtMillis, usualTimeoutMillis);
    }
}
