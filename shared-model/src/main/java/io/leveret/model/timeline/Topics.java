package io.leveret.model.timeline;

import io.leveret.model.timeline.TimelineEntry.Author;
import io.leveret.model.timeline.TimelineEntry.Result;
import java.util.List;
import java.util.Set;

/** Assigns timeline entries to topics. Each has its own retention, so that a flood stays in its topic. Deterministic. */
public final class Topics {
    public static final List<String> ALL = List.of(
            TimelineEntry.SETTINGS,
            TimelineEntry.OPERATIONS,
            TimelineEntry.CLIENTS,
            TimelineEntry.SESSIONS,
            TimelineEntry.CLUSTER,
            TimelineEntry.REFUSED,
            TimelineEntry.TRAFFIC);

    /**
     * The entries of one action (a user, verb and kind) that a full topic treats like any others. It first drops those
     * beyond this number, of the most frequent action, so that a flapping node or a script displaces only its own
     * entries. Within that action, the same rule applies to its objects.
     */
    public static final int PROTECTED_REPEATS = 20;

    private static final String GET_VERB = "get messages from";
    private static final Set<String> MESSAGE_VERBS = Set.of("publish to", GET_VERB);

    private Topics() {}

    /** Returns an entry's topic. Release 1.1.0 recorded traffic and refusals as operations. Idempotent. */
    public static String of(TimelineEntry entry) {
        Result result = entry.result();
        if (MESSAGE_VERBS.contains(entry.action().verb())
                && !entry.author().via().equals(Author.PAGE)
                && !isRemovingGet(entry)) {
            return TimelineEntry.TRAFFIC;
        } else if (result.outcome().equals(Result.REFUSED) || result.outcome().equals(Result.UNAVAILABLE)) {
            return TimelineEntry.REFUSED;
        }
        return entry.topic();
    }

    /** Whether a topic holds the removals of clients, of which one entry may add up many. */
    public static boolean isOfClients(String topic) {
        return topic.equals(TimelineEntry.CLIENTS) || topic.equals(TimelineEntry.SESSIONS);
    }

    /** Whether the entry is a get that removed messages. Only such a get succeeds with a reason: their number. */
    static boolean isRemovingGet(TimelineEntry entry) {
        return entry.action().verb().equals(GET_VERB)
                && entry.result().outcome().equals(Result.DONE)
                && entry.result().reason() != null;
    }
}
