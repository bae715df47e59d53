package io.leveret.junit;

import java.io.IOException;
import java.io.OutputStream;

/** Main class of a node process. Halts the node when the test JVM exits, even after {@code kill -9}. */
final class NodeMain {
    private NodeMain() {}

    public static void main(String[] args) throws ReflectiveOperationException {
        Thread watcher = new Thread(NodeMain::haltWhenInputCloses, "parent-watch");
        watcher.setDaemon(true);
        watcher.start();
        Class.forName("io.leveret.node.NodeApplication")
                .getMethod("main", String[].class)
                .invoke(null, (Object) args);
    }

    private static void haltWhenInputCloses() {
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            System.err.println("the pipe from the test is broken: " + e);
        }
        Runtime.getRuntime().halt(1);
    }
}
