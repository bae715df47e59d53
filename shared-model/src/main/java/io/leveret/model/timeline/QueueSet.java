package io.leveret.model.timeline;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The queues of one vhost on which an event had the same effect.
 *
 * @param effect one of {@link Effect}; later releases may add more
 * @param vhost the queues' vhost; empty if this set sums up the vhosts that did not fit into the timeline entry
 * @param count the number of queues
 * @param names the first few queue names
 */
public record QueueSet(String effect, String vhost, int count, List<String> names) {
    public QueueSet {
        Objects.requireNonNull(effect);
        Objects.requireNonNull(vhost);
        names = List.copyOf(names);
    }

    /** The effect of an event on a queue, ordered from worst to best. */
    public enum Effect {
        LOST(Severity.ERROR, "whose messages are lost"),
        POSSIBLY_LOST(Severity.ERROR, "that may have lost messages"),
        DELETED(Severity.ERROR, "deleted, being transient"),
        UNCLEAN(Severity.ERROR, "promoted without being synchronised"),
        FORCED(Severity.ERROR, "promoted by force"),
        LEADERLESS(Severity.ERROR, "without a leader"),
        EVICTED(Severity.WARNING, "with one in-sync replica fewer"),
        RECOVERED(Severity.INFO, "recovered from disk"),
        PROMOTED(Severity.INFO, "promoted"),
        MOVED(Severity.INFO, "moved as planned"),
        MERGED(Severity.INFO, "with older messages back"),
        SYNCHRONISED(Severity.INFO, "synchronised");

        private final Severity severity;
        private final String phrase;

        Effect(Severity severity, String phrase) {
            this.severity = severity;
            this.phrase = phrase;
        }

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns a phrase such as "3 queues promoted". */
    public static String text(String effect, int count) {
        String phrase = find(effect).map(known -> known.phrase).orElse(effect);
        return String.format(Locale.ROOT, "%,d %s %s", count, count == 1 ? "queue" : "queues", phrase);
    }

    static Severity severityOf(String effect) {
        return find(effect).map(known -> known.severity).orElse(Severity.INFO);
    }

    private static Optional<Effect> find(String effect) {
        return Stream.of(Effect.values())
                .filter(known -> known.word().equals(effect))
                .findAny();
    }
}
