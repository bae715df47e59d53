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
    private static final long SHUTDOWN_TIMEOUT_SECONDS = 10;

    private final MultiThreadIoEventLoopGroup group;
    private final Map<EventLoop, LoopExecutor> executors = new IdentityHashMap<>();
    private final List<SerialExecutor> loops = new ArrayList<>();
    private final AtomicInteger nextIndex = new AtomicInteger();

    /** @param count number of loops, at least 1 */
    public EventLoops(int count, FaultHandler faultHandler) {
        IoHandlerFactory handlerFactory = Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        group = new MultiThreadIoEventLoopGroup(count, new DefaultThreadFactory("leveret-loop", true), handlerFactory);
        group.forEach(each -> {
            LoopExecutor executor = new LoopExecutor((EventLoop) each, faultHandler);
            executors.put((EventLoop) each, executor);
            loops.add(executor);
        });
    }

    /** One core stays free for the journal and for the threads of Java. A loop without a core only adds wake-ups. */
    public static int defaultCount() {
        return Math.max(1, Runtime.getRuntime().availableProcessors() - 1);
    }

    /** The next loop in turn, for a component that lives on one loop. Any thread. */
    public SerialExecutor next() {
        return loops.get(Math.floorMod(nextIndex.getAndIncrement(), loops.size()));
    }

    public List<SerialExecutor> all() {
        return List.copyOf(loops);
    }

    /** The executor of the loop that serves this socket. */
    public SerialExecutor executorFor(Channel channel) {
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
     * @param onMoved runs on the other loop, where the socket may be closed by then; it does not run when the loops stop
     */
    public void move(Channel channel, SerialExecutor target, Runnable onMoved) {
        EventLoop loop = ((LoopExecutor) target.loop()).eventLoop();
        if (channel.eventLoop() == loop) {
            onMoved.run();
            return;
        }
        channel.deregister()
                .addListener(deregistration -> loop.register(channel).addListener(registration -> {
                    if (registration.isSuccess()) {
                        target.run(onMoved);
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
        group.shutdownGracefully(0, SHUTDOWN_TIMEOUT_SECONDS, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
