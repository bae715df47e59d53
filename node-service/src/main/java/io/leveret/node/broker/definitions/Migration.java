package io.leveret.node.broker.definitions;

import io.leveret.model.definition.Creator;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A migration from another cluster that is under way. It has passwords.
 *
 * @param source the address of the other cluster's HTTP API, with user and password
 * @param brokers AMQP addresses of its nodes, without a vhost
 * @param isReverse whether messages go back to the other cluster
 * @param draining patterns of the queues whose messages are all taken now
 * @param startedAtMillis since 1970
 * @param deferredParameters parameters of the other cluster that are added when the migration is finished, with the members of a
 *     definitions file: shovels and federation upstreams would otherwise work in both clusters at a time
 * @param author the administrator who gave the last command; null for the operator
 */
public record Migration(
        String source,
        List<String> brokers,
        boolean isReverse,
        List<String> draining,
        long startedAtMillis,
        List<Map<String, Object>> deferredParameters,
        @Nullable Creator author) {
    /** All messages of matching queues are taken, too. */
    public Migration draining(String pattern) {
        List<String> patterns = new ArrayList<>(draining);
        if (!patterns.contains(pattern)) {
            patterns.add(pattern);
        }
        return new Migration(
                source, brokers, isReverse, List.copyOf(patterns), startedAtMillis, deferredParameters, author);
    }

    /** Messages go the other way from now on, first only on demand. */
    public Migration withDirection(boolean reverse) {
        return new Migration(source, brokers, reverse, List.of(), startedAtMillis, deferredParameters, author);
    }

    /** The same migration with another author. */
    public Migration withAuthor(@Nullable Creator user) {
        return new Migration(source, brokers, isReverse, draining, startedAtMillis, deferredParameters, user);
    }

    /** Without addresses, because those have passwords. */
    @Override
    public String toString() {
        return "Migration[back=" + isReverse + ", draining=" + draining + "]";
    }
}
