package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A part of the ways that messages can take through a vhost, small enough for one picture.
 *
 * @param matching the number of exchanges and queues from which the search could start, on all pages
 * @param page the number of this page, from 1
 */
public record Topology(List<Vertex> vertices, List<Edge> edges, int matching, int page) {
    /** The number of exchanges and queues from which one page starts. */
    public static final int STARTS = 12;

    /**
     * An exchange or a queue.
     *
     * @param type such as {@code topic} or {@code classic}; null when something leads to it, and it does not exist
     * @param isStart whether the search started here
     * @param moreSources the number of its sources that were left out for lack of room
     * @param moreDestinations the same for its destinations
     */
    public record Vertex(
            String name,
            @JsonProperty("queue") boolean isQueue,
            @Nullable String type,
            @JsonProperty("start") boolean isStart,
            @JsonProperty("more_sources") int moreSources,
            @JsonProperty("more_destinations") int moreDestinations) {}

    /** Why messages go from one vertex to another. */
    public enum Reason {
        BINDING,
        ALTERNATE,
        DEAD_LETTER
    }

    /**
     * All ways with one reason between two vertices.
     *
     * @param from an index of the vertices, as is {@code to}
     * @param keys the first routing keys, each with the arguments of its binding
     * @param count the number of bindings; 1 for another reason
     */
    public record Edge(int from, int to, Reason reason, List<String> keys, int count) {}
}
