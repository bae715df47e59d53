package io.leveret.model.timeline;

import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A change that somebody requested, or an event of the cluster: see docs/operating/timeline.md. Nodes store this JSON.
 *
 * @param id a UUID, the same on every node and admin
 * @param order sorts the entries. It is the time, unless that would put the entry before one that its node already had
 * @param time milliseconds since 1970, by the clock of the recording node
 * @param topic each has a bound of its own, so that a flood of one does not displace the others
 * @param queues those that an event concerns
 */
public record TimelineEntry(
        String id,
        long order,
        long time,
        String topic,
        Author author,
        Action action,
        Result result,
        List<QueueSet> queues) {
    public static final String SETTINGS = "settings";
    public static final String CLUSTER = "cluster";
    public static final String OPERATIONS = "operations";

    /** The id that the admin has given to the change in a request. */
    public static final String ID_HEADER = "Leveret-Change";

    /** The {@link Author#via} of a request. */
    public static final String VIA_HEADER = "Leveret-Via";

    public TimelineEntry {
        Objects.requireNonNull(id);
        Objects.requireNonNull(topic);
        Objects.requireNonNull(author);
        Objects.requireNonNull(action);
        Objects.requireNonNull(result);
        queues = List.copyOf(queues);
    }

    /** The same entry, with only the queues of these vhosts. */
    public TimelineEntry within(Predicate<String> vhostFilter) {
        List<QueueSet> visibleQueues =
                queues.stream().filter(set -> vhostFilter.test(set.vhost())).toList();
        return new TimelineEntry(id, order, time, topic, author, action, result, visibleQueues);
    }

    /**
     * @param user empty for the cluster itself
     * @param node the node that recorded the entry; empty for a row that only an admin has
     */
    public record Author(String user, String via, String node) {
        public static final String PAGE = "page";
        public static final String API = "api";
        public static final String CLI = "cli";

        /** An admin of release 1.0.0, which does not tell its pages from its API. */
        public static final String ADMIN = "admin";

        /** A node itself. A request with this was forwarded by the node that records it. */
        public static final String NODE = "node";

        public Author {
            Objects.requireNonNull(user);
            Objects.requireNonNull(via);
            Objects.requireNonNull(node);
        }
    }

    /**
     * @param verb such as "save", or the word of a {@link ClusterEvent}
     * @param kind such as "policy" or "node"
     * @param vhost empty for an object of the whole cluster
     */
    public record Action(String verb, String kind, String vhost, String name) {
        private static final int MAX_KEYWORD_CHARS = 100;
        private static final int MAX_VHOST_CHARS = 255;
        private static final int MAX_NAME_CHARS = 2_000;

        /** A refused request may have a name of any length. */
        public Action {
            verb = truncate(verb, MAX_KEYWORD_CHARS);
            kind = truncate(kind, MAX_KEYWORD_CHARS);
            vhost = truncate(vhost, MAX_VHOST_CHARS);
            name = truncate(name, MAX_NAME_CHARS);
        }
    }

    /**
     * @param outcome "done", "refused" or "unknown". A row that only an admin has may also be "started" or "unavailable"
     * @param before the object as JSON; null if it did not exist, or if the action has no such state
     */
    public record Result(
            String outcome,
            @Nullable String reason,
            @Nullable String before,
            @Nullable String after) {
        public static final String DONE = "done";
        public static final String REFUSED = "refused";
        public static final String UNKNOWN = "unknown";

        /** Stands for an object that may have existed. Undo must not take it for one that did not. */
        public static final String NOT_STORED = "{\"state\":\"(too large or unreadable, not stored)\"}";

        private static final int MAX_REASON_CHARS = 2_000;

        public Result {
            Objects.requireNonNull(outcome);
            reason = reason == null ? null : truncate(reason, MAX_REASON_CHARS);
        }
    }

    private static String truncate(String text, int maxChars) {
        if (text.length() <= maxChars) {
            return text;
        }
        return text.substring(0, Character.isHighSurrogate(text.charAt(maxChars - 1)) ? maxChars - 1 : maxChars);
    }
}
