package io.leveret.model.timeline;

import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An entry in the cluster's audit log: a change or an event. Stored as JSON. See docs/operating/timeline.md.
 *
 * @param id a UUID, identical on every node and admin server
 * @param order the sort key: the time, increased if necessary to sort after the recording node's earlier entries
 * @param time milliseconds since the epoch, by the clock of the recording node
 * @param topic the category as it was recorded. Readers use {@link Topics#of}
 * @param queues the queues affected by an event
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
    public static final String REFUSED = "refused";

    /** The topic of publishes and harmless gets by programs, and of requests that changed nothing. */
    public static final String TRAFFIC = "traffic";

    /** The topic of the purges and deletions by AMQP clients, and of expired queues, if they dropped messages. */
    public static final String CLIENTS = "clients";

    /** The topic of MQTT sessions and durable STOMP subscriptions that ended with messages. */
    public static final String SESSIONS = "sessions";

    /** Request header with the entry id that the admin server has assigned to the requested change. */
    public static final String ID_HEADER = "Leveret-Change";

    /** Request header that carries {@link Author#via}. */
    public static final String VIA_HEADER = "Leveret-Via";

    public TimelineEntry {
        Objects.requireNonNull(id);
        Objects.requireNonNull(topic);
        Objects.requireNonNull(author);
        Objects.requireNonNull(action);
        Objects.requireNonNull(result);
        queues = List.copyOf(queues);
    }

    /** Returns a copy with the topic that {@link Topics} assigns, so that nodes of release 1.1.0 retain it there too. */
    public TimelineEntry withAssignedTopic() {
        return new TimelineEntry(id, order, time, Topics.of(this), author, action, result, queues);
    }

    /** Returns a copy that contains only the queues of the given vhosts. */
    public TimelineEntry within(Predicate<String> vhostFilter) {
        List<QueueSet> visible =
                queues.stream().filter(set -> vhostFilter.test(set.vhost())).toList();
        return new TimelineEntry(id, order, time, topic, author, action, result, visible);
    }

    /**
     * The originator of an entry. {@code user} is empty for cluster events. {@code node} is the node that recorded the
     * entry, or empty if the entry exists only in an admin server's history.
     */
    public record Author(String user, String via, String node) {
        public static final String PAGE = "page";
        public static final String API = "api";
        public static final String CLI = "cli";
        public static final String AMQP = "amqp";
        public static final String MQTT = "mqtt";
        public static final String STOMP = "stomp";

        /** Sent by an admin server of release 1.0.0, which does not distinguish UI from API requests. */
        public static final String ADMIN = "admin";

        /** Marks a request forwarded by another node. The forwarding node records the timeline entry. */
        public static final String NODE = "node";

        public Author {
            Objects.requireNonNull(user);
            Objects.requireNonNull(via);
            Objects.requireNonNull(node);
        }
    }

    /**
     * An operation and its object. The verb is a word such as "save", or the lower-case name of a {@link ClusterEvent}.
     * The kind is a word such as "policy" or "node". The vhost is empty for a cluster-wide object.
     */
    public record Action(String verb, String kind, String vhost, String name) {
        /** The name in an entry that adds up the removals of several objects. */
        public static final String SEVERAL = "*";

        private static final int MAX_KEYWORD_CHARS = 100;
        private static final int MAX_VHOST_CHARS = 255;
        private static final int MAX_NAME_CHARS = 2_000;

        /** Truncates the fields, because a refused request may contain names of any length. */
        public Action {
            verb = truncate(verb, MAX_KEYWORD_CHARS);
            kind = truncate(kind, MAX_KEYWORD_CHARS);
            vhost = truncate(vhost, MAX_VHOST_CHARS);
            name = truncate(name, MAX_NAME_CHARS);
        }
    }

    /**
     * The outcome of an action.
     *
     * @param outcome "done", "refused" or "unknown". An entry that only an admin server has recorded may also be
     *     "started" or "unavailable"
     * @param before the object before the action, as JSON; null if it did not exist, or if the action has no such state
     */
    public record Result(
            String outcome,
            @Nullable String reason,
            @Nullable String before,
            @Nullable String after) {
        public static final String DONE = "done";
        public static final String REFUSED = "refused";
        public static final String UNKNOWN = "unknown";
        public static final String UNAVAILABLE = "unavailable";

        /** Placeholder for an object state that was not recorded. Undo must not assume that the object was absent. */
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
