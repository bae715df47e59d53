package io.leveret.model.definition;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How RabbitMQ 3.13.7 treats a {@link PolicyKey} differently. The warnings of an export and their reference derive from
 * it. Immutable.
 *
 * @param absence what a user loses because RabbitMQ lacks the key; null if it has the key, or nothing is lost
 * @param appliesTo the objects that support the key in RabbitMQ; null if they are the same as in Leveret
 * @param accepted the values that a policy may have in RabbitMQ; null if they are the same as in Leveret
 * @param differences the values that RabbitMQ accepts with another meaning
 */
public record RabbitMqSupport(
        @Nullable Advice absence,
        @Nullable ApplyTo appliesTo,
        @Nullable Values accepted,
        List<Difference> differences) {

    static final RabbitMqSupport SAME = new RabbitMqSupport(null, null, null, List.of());

    /** A consequence and its remedy. Each is a clause that starts in lower case, and has no full stop. */
    public record Advice(String consequence, String remedy) {}

    /** A set of values, with a description for users. */
    public record Values(String description, Predicate<Object> filter) {
        static Values of(PolicyValueType type) {
            return new Values(type.describe(), type::accepts);
        }

        /** @param value a String or a Long, as in {@link ResolvedSettings} */
        static Values only(Object value) {
            return new Values("".equals(value) ? "\"\"" : value.toString(), value::equals);
        }

        static Values above(long limit) {
            return new Values("above " + limit, value -> value instanceof Long number && number > limit);
        }

        public boolean contains(Object value) {
            return filter.test(value);
        }
    }

    /**
     * Values that have another meaning for some objects.
     *
     * @param unless the settings, by name, with which the meaning is the same after all
     */
    public record Difference(Values values, ApplyTo scope, Map<String, Object> unless, Advice advice) {}

    /** Returns whether RabbitMQ accepts a value that Leveret accepts in a policy, provided that it has the key. */
    public boolean accepts(Object value) {
        return accepted == null || accepted.contains(value);
    }

    RabbitMqSupport withAbsence(Advice advice) {
        return new RabbitMqSupport(advice, appliesTo, accepted, differences);
    }

    RabbitMqSupport withAppliesTo(ApplyTo objects) {
        return new RabbitMqSupport(absence, objects, accepted, differences);
    }

    RabbitMqSupport withAccepted(Values values) {
        return new RabbitMqSupport(absence, appliesTo, values, differences);
    }

    RabbitMqSupport withDifference(Difference difference) {
        return new RabbitMqSupport(
                absence,
                appliesTo,
                accepted,
                Stream.concat(differences.stream(), Stream.of(difference)).toList());
    }
}
