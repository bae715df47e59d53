package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A page of a vhost's routing graph, small enough for one diagram. Pages are numbered from 1. {@code matching} counts
 * the exchanges and queues from which the graph traversal starts, across all pages.
 */
public record Topology(List<Vertex> vertices, List<Edge> edges, int matching, int page) {
    /** Number of exchanges and queues per page from which the traversal of the routing graph starts. */
    public static final int STARTS = 12;

    /**
     * An exchange or a queue. The {@code more…} fields count neighbours that did not fit on the page.
     *
     * @param type such as {@code topic} or {@code classic}; null if the object is referenced but does not exist
     * @param isStart whether this vertex is a starting point of the graph traversal
     */
    public record Vertex(
            String name,
            @JsonProperty("queue") boolean isQueue,
            @Nullable String type,
            @JsonProperty("start") boolean isStart,
            @JsonProperty("more_sources") int moreSources,
            @JsonProperty("more_destinations") int moreDestinations) {}

    /** The mechanism that routes messages from one vertex to another. */
    public enum Reason {
        BINDING,
        ALTERNATE,
        DEAD_LETTER
    }

    /**
     * All routes of one kind between two vertices, which are given as indexes into the list of vertices.
     *
     * @param keys the first few routing keys, each with the arguments of its binding
     * @param count the number of bindings; 1 for other kinds of route
     */
    public record Edge(int from, int to, Reason reason, List<String> keys, int count) {}
}
