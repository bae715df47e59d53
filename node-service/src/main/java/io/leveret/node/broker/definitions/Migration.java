package io.leveret.node.broker.definitions;

import io.leveret.model.definition.Creator;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The state of a migration from another cluster that is in progress. Contains passwords.
 *
 * @param source the address of the other cluster's HTTP API, with user and password
 * @param brokers the AMQP addresses of its nodes, without a vhost
 * @param isReverse whether messages move back to the other cluster
 * @param draining patterns of the queues that are being drained completely
 * @param startedAtMillis the start time in epoch milliseconds
 * @param deferredParameters the other cluster's parameters, in the format of a definitions file. They are added when
 *     the migration is finished, because shovels and federation upstreams would otherwise be active in both clusters.
 * @param author the user who issued the last command; null if it came from the CLI
 */
public record Migration(
        String source,
        List<String> brokers,
        boolean isReverse,
        List<String> draining,
        long startedAtMillis,
        List<Map<String, Object>> deferredParameters,
        @Nullable Creator author) {
    /** Returns a copy that also drains the queues matching the pattern. */
    public Migration withDraining(String pattern) {
        List<String> patterns = new ArrayList<>(draining);
        if (!patterns.contains(pattern)) {
            patterns.add(pattern);
        }
        return new Migration(
                source, brokers, isReverse, List.copyOf(patterns), startedAtMillis, deferredParameters, author);
    }

    /** Returns a copy with the given direction. Clears the drain patterns, so messages move only on consumer demand. */
    public Migration withDirection(boolean reverse) {
        return new Migration(source, brokers, reverse, List.of(), startedAtMillis, deferredParameters, author);
    }

    public Migration withAuthor(@Nullable Creator user) {
        return new Migration(source, brokers, isReverse, draining, startedAtMillis, deferredParameters, user);
    }

    /** Omits the addresses, because they contain passwords. */
    @Override
    public String toString() {
        return "Migration[back=" + isReverse + ", draining=" + draining + "]";
    }
}
