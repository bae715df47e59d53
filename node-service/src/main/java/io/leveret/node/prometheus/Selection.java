package io.leveret.node.prometheus;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a request asks for.
 *
 * @param vhosts empty: all
 */
record Selection(Form form, Set<Family> families, Set<String> vhosts) {
    static final Selection SUMS = new Selection(Form.SUMS, Set.of(Family.values()), Set.of());
    static final Selection PER_OBJECT = new Selection(Form.PER_OBJECT, Set.of(Family.values()), Set.of());

    enum Form {
        /** One series for all queues, channels or connections of the node. */
        SUMS,
        /** A series for each of them. */
        PER_OBJECT,
        /** The same under other names, so that Prometheus can keep them beside the sums. */
        DETAILED
    }

    /** @throws IllegalArgumentException when a family is unknown */
    static Selection detailed(List<String> families, List<String> vhosts) {
        return new Selection(
                Form.DETAILED, families.stream().map(Family::named).collect(Collectors.toSet()), Set.copyOf(vhosts));
    }

    boolean isDetailed() {
        return form == Form.DETAILED;
    }

    boolean hasAny(Family... wanted) {
        return Stream.of(wanted).anyMatch(families::contains);
    }

    boolean hasVhost(String vhost) {
        return vhosts.isEmpty() || vhosts.contains(vhost);
    }
}
