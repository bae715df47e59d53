package io.leveret.node.runtime;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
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
 * The event loops of a node. Sockets and queues share them, and messages pass through no other thread pool. They are
 * closed after all other components.
 */
public final class EventLoops implements AutoCloseable {
    private static final long SHUTDOWN_TIMEOUT_SECONDS = 10;

    private final MultiThreadIoEventLoopGroup group;
    private final Map<EventLoop, LoopExecutor> executors = new IdentityHashMap<>();
    private final List<SerialExecutor> loops = new ArrayList<>();
    private final AtomicInteger nextIndex = new AtomicInteger();

    public EventLoops(int count, FaultHandler faultHandler) {
        this("loop", count, faultHandler);
    }

    /** Creates a separate group, whose threads are named after its purpose. */
    public EventLoops(String name, int count, FaultHandler faultHandler) {
        IoHandlerFactory handlerFactory = Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        group = new MultiThreadIoEventLoopGroup(
                count, new DefaultThreadFactory("leveret-" + name, true), handlerFactory);
        group.forEach(loop -> {
            LoopExecutor executor = new LoopExecutor((EventLoop) loop, faultHandler);
            executors.put((EventLoop) loop, executor);
            loops.add(executor);
        });
    }

    /** One loop per core, minus one core for the journal and JVM threads. More would only add wake-ups. */
    public static int defaultCount() {
        return Math.max(1, Runtime.getRuntime().availableProcessors() - 1);
    }

    /** Picks a loop in round-robin order, for a component that is bound to one loop. Thread-safe. */
    public SerialExecutor next() {
        return loops.get(Math.floorMod(nextIndex.getAndIncrement(), loops.size()));
    }

    public List<SerialExecutor> all() {
        return List.copyOf(loops);
    }

    public SerialExecutor executorFor(Channel channel) {
        LoopExecutor executor = executors.get(channel.eventLoop());
        if (executor == null) {
            throw new IllegalStateException("a channel of another group");
        }
        return executor;
    }

    /** Returns a group with only the given loop, for a bootstrap whose socket must be registered with that loop. */
    public EventLoopGroup groupOf(SerialExecutor executor) {
        return ((LoopExecutor) executor.loop()).eventLoop();
    }

    /**
     * Moves a socket to another loop. Must be called on its current loop, while neither side is sending.
     * {@code onMoved} runs on the target loop, possibly after the socket has closed, but not if the loops are stopping.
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

    public MultiThreadIoEventLoopGroup group() {
        return group;
    }

    public static Class<? extends ServerChannel> serverChannelType() {
        return Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
    }

    public static Class<? extends Channel> clientChannelType() {
        return Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class;
    }

    /** Limits the data that the kernel accepts for a socket before it can send it. Has no effect without epoll. */
    public static void limitUnsentBytes(Channel channel, long bytes) {
        if (channel instanceof EpollSocketChannel socket) {
            try {
                socket.config().setTcpNotSentLowAt(bytes);
            } catch (ChannelException e) {
                // The socket is closed, or the kernel lacks the option, which only costs latency.
            }
        }
    }

    /** Runs the pending tasks, then stops the loops. Waits at most ten seconds. */
    @Override
    public void close() {
        group.shutdownGracefully(0, SHUTDOWN_TIMEOUT_SECONDS, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
