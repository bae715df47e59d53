package io.leveret.model.timeline;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The queues of one vhost on which an event had the same effect.
 *
 * @param effect the lower-case name of an {@link Effect}; later releases may add more
 * @param vhost empty if this set sums up the vhosts that did not fit into the timeline entry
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
        DELETED("deleted, being transient"),
        UNCLEAN("promoted without being synchronised"),
        FORCED("promoted by force"),
        LEADERLESS("without a leader"),
        RECOVERED("recovered from disk"),
        PROMOTED("promoted"),
        MOVED("moved as planned"),
        MERGED("with older messages back"),
        SYNCHRONISED("synchronised");

        private final String phrase;

        Effect(String phrase) {
            this.phrase = phrase;
        }

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns a phrase such as "3 queues promoted". */
    public static String text(String effect, int count) {
        String phrase = Stream.of(Effect.values())
                .filter(known -> known.word().equals(effect))
                .map(known -> known.phrase)
                .findAny()
                .orElse(effect);
        return String.format(Locale.ROOT, "%,d %s %s", count, count == 1 ? "queue" : "queues", phrase);
    }
}
