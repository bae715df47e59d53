package io.leveret.node.control.http;

import io.leveret.model.NodeName;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Collects the nodes that did not contribute to the response of the current request. It is bound to the request's
 * thread, so that every handler that gathers results reports its gaps. Holds at most the names of the members.
 */
public final class MissingNodeCollector {
    private static final ThreadLocal<Set<String>> NODES = ThreadLocal.withInitial(TreeSet::new);

    private MissingNodeCollector() {}

    /** Ends this thread's request. */
    public static void reset() {
        NODES.remove();
    }

    public static void add(NodeName node) {
        NODES.get().add(node.value());
    }

    public static List<String> nodes() {
        return List.copyOf(NODES.get());
    }
}
