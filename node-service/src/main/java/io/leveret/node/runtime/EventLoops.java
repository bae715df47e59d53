package io.leveret.node.runtime;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The event loops of a node. Sockets and queues share them, and messages pass through no other thread pool. The
 * composition root owns them and closes them last.
 */
public final class EventLoops implements AutoCloseable {
    private static final long STOP_SECONDS_MAX = 10;

    private final MultiThreadIoEventLoopGroup group;
    private final Map<EventLoop, LoopExecutor> executors = new IdentityHashMap<>();
    private final List<SerialExecutor> all = new ArrayList<>();
    private final AtomicInteger next = new AtomicInteger();

    /** @param count number of loops, at least 1 */
    public EventLoops(int count, FaultHandler faults) {
        IoHandlerFactory handlers = Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        group = new MultiThreadIoEventLoopGroup(count, new DefaultThreadFactory("leveret-loop", true), handlers);
        group.forEach(each -> {
            LoopExecutor executor = new LoopExecutor((EventLoop) each, faults);
            executors.put((EventLoop) each, executor);
            all.add(executor);
        });
    }

    /** One core stays free for the journal and for the threads of Java. A loop without a core only adds wake-ups. */
    public static int usualCount() {
        return Math.max(1, Runtime.getRuntime().availableProcessors() - 1);
    }

    /** The next loop in turn, for a component that lives on one loop. Any thread. */
    public SerialExecutor next() {
        return all.get(Math.floorMod(next.getAndIncrement(), all.size()));
    }

    public List<SerialExecutor> all() {
        return List.copyOf(all);
    }

    /** The executor of the loop that serves this socket. */
    public SerialExecutor of(Channel channel) {
        LoopExecutor executor = executors.get(channel.eventLoop());
        if (executor == null) {
            throw new IllegalStateException("a channel of another group");
        }
        return executor;
    }

    /** The group that has only this loop, for a bootstrap whose socket must belong to it. */
    public EventLoopGroup groupOf(SerialExecutor executor) {
        return ((LoopExecutor) executor.loop()).eventLoop();
    }

    /**
     * Moves a socket to another loop. Called on its present loop, while neither side of the connection sends anything.
     *
     * @param then runs on the other loop, where the socket may be closed by then; it does not run when the loops stop
     */
    public void move(Channel channel, SerialExecutor to, Runnable then) {
        EventLoop loop = ((LoopExecutor) to.loop()).eventLoop();
        if (channel.eventLoop() == loop) {
            then.run();
            return;
        }
        channel.deregister()
                .addListener(left -> loop.register(channel).addListener(arrived -> {
                    if (arrived.isSuccess()) {
                        to.run(then);
                    } else {
                        channel.close();
                    }
                }));
    }

    /** The Netty group, for bootstraps. */
    public MultiThreadIoEventLoopGroup group() {
        return group;
    }

    public static Class<? extends ServerChannel> serverChannelType() {
        return Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
    }

    public static Class<? extends Channel> clientChannelType() {
        return Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class;
    }

    /** Runs the waiting tasks, then stops. Waits for ten seconds at most. */
    @Override
    public void close() {
        group.shutdownGracefully(0, STOP_SECONDS_MAX, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
