package io.leveret.node.amqp.server;

import io.leveret.node.amqp.wire.AmqpException;
import io.leveret.node.amqp.wire.ChannelMethod;
import io.leveret.node.amqp.wire.Method;
import io.leveret.node.amqp.wire.ReplyCode;
import io.leveret.node.clients.ChannelStatistics;
import io.leveret.node.clients.ConnectionContext;
import io.leveret.node.clients.ConnectionRegistry;
import io.leveret.node.clients.channel.ChannelTimeouts;
import io.leveret.node.runtime.Cancellable;
import io.netty.util.collection.IntObjectHashMap;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The channels of an open connection by number, at most channel_max. Owned by the connection's event loop. */
final class ChannelTable {
    private final ConnectionRegistry registry;
    private final ConnectionContext context;
    private final AmqpConnection connection;
    private final int maxChannel;
    /** Default consumer ack timeout, for queues that do not define their own; 0 for no limit. */
    private final long timeoutMillis;

    private final IntObjectHashMap<AmqpChannel> channels = new IntObjectHashMap<>();

    private @Nullable Cancellable timer;
    private @Nullable Runnable onAllClosed;

    ChannelTable(
            ConnectionRegistry registry,
            ConnectionContext context,
            AmqpConnection connection,
            int maxChannel,
            long timeoutMillis) {
        this.registry = registry;
        this.context = context;
        this.connection = connection;
        this.maxChannel = maxChannel;
        this.timeoutMillis = timeoutMillis;
    }

    void onMethod(int number, Method method) {
        AmqpChannel channel = channels.get(number);
        if (channel != null) {
            channel.onMethod(method);
        } else if (method instanceof ChannelMethod.Open) {
            open(number);
        } else {
            throw channelNotOpenError().withMethod(method.classId(), method.methodId());
        }
    }

    /** Returns the open channel with the given number, or throws an {@link AmqpException} if there is none. */
    AmqpChannel get(int number) {
        AmqpChannel channel = channels.get(number);
        if (channel == null) {
            throw channelNotOpenError();
        }
        return channel;
    }

    private void open(int number) {
        if (channels.size() >= maxChannel) {
            throw AmqpException.connection(
                    ReplyCode.NOT_ALLOWED,
                    "number of channels opened (" + channels.size() + ") has reached the negotiated channel_max ("
                            + maxChannel + ")");
        }
        AmqpChannel channel = new AmqpChannel(number, context, connection, registry);
        channels.put(number, channel);
        scheduleTimeouts();
        channel.openChannel().awaitAdmission(() -> channel.send(new ChannelMethod.OpenOk()));
    }

    /** Schedules the consumer timeout check. All channels share one timer, which runs only while any is open. */
    private void scheduleTimeouts() {
        if (timer == null && !channels.isEmpty()) {
            timer = context.executor().schedule(this::checkTimeouts, ChannelTimeouts.checkIntervalNanos(timeoutMillis));
        }
    }

    private void checkTimeouts() {
        timer = null;
        new ArrayList<>(channels.values()).forEach(channel -> channel.checkTimeout(timeoutMillis));
        scheduleTimeouts();
    }

    private static AmqpException channelNotOpenError() {
        return AmqpException.connection(ReplyCode.CHANNEL_ERROR, "expected 'channel.open'");
    }

    void onChannelReleased(int number) {
        AmqpChannel removed = channels.remove(number);
        if (removed != null) {
            removed.openChannel().release();
        }
        Runnable callback = onAllClosed;
        if (callback != null && channels.isEmpty()) {
            onAllClosed = null;
            callback.run();
        }
    }

    /** Closes each channel after its pending commands, without channel.close. The callback may run inline. */
    void closeAfterPendingCommands(Runnable callback) {
        List<AmqpChannel> snapshot = new ArrayList<>(channels.values());
        if (snapshot.isEmpty()) {
            callback.run();
        } else {
            onAllClosed = callback;
            snapshot.forEach(AmqpChannel::closeAfterPendingCommands);
        }
    }

    /** Closes all channels immediately, without sending channel.close. */
    void terminate() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        onAllClosed = null;
        List<AmqpChannel> snapshot = new ArrayList<>(channels.values());
        channels.clear();
        snapshot.forEach(channel -> {
            channel.terminate();
            channel.openChannel().release();
        });
    }

    void onWritable() {
        channels.values().forEach(AmqpChannel::onWritable);
    }

    boolean hasHeldPublishes() {
        return channels.values().stream()
                .anyMatch(channel -> channel.openChannel().publisher().hasWaitingPublish());
    }

    int size() {
        return channels.size();
    }

    List<ChannelStatistics> statistics(InetSocketAddress peer) {
        return channels.values().stream()
                .map(channel -> channel.statistics(peer, timeoutMillis))
                .toList();
    }
}
