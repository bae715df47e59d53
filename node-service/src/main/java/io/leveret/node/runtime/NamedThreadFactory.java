package io.leveret.node.runtime;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;

/** Creates daemon threads named {@code leveret-<name>-<n>}, so that a thread dump shows each thread's component. */
public final class NamedThreadFactory implements ThreadFactory {
    private final String name;
    private final AtomicInteger count = new AtomicInteger();

    public NamedThreadFactory(String name) {
        this.name = name;
    }

    @Override
    public Thread newThread(Runnable task) {
        return newDaemonThread("leveret-" + name + "-" + count.incrementAndGet(), task);
    }

    public static void addShutdownHook(String name, Runnable task) {
        Runtime.getRuntime().addShutdownHook(newDaemonThread("leveret-" + name, task));
    }

    static Thread newDaemonThread(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        // Otherwise a thread that a request starts inherits the loader of Tomcat, which reports it as a leak.
        thread.setContextClassLoader(NamedThreadFactory.class.getClassLoader());
        return thread;
    }
}
