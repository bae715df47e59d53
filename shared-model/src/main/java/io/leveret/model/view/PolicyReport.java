package io.leveret.model.view;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Explains the settings of a queue or an exchange.
 *
 * @param settings the effective value of each key and argument
 * @param policies the policies and then the operator policies whose pattern matches the name, each from the top
 */
public record PolicyReport(List<Setting> settings, List<Match> policies) {
    /**
     * An effective value and where it comes from.
     *
     * @param key the policy key, or the name of an argument
     * @param value the value that applies
     * @param source {@code policy}, {@code operator policy} or {@code argument}
     * @param name the name of that policy or argument
     * @param note which value it overrides, or why it has no effect; may be empty
     */
    public record Setting(String key, @Nullable Object value, String source, String name, String note) {
        public static final String POLICY = "policy";
        public static final String OPERATOR_POLICY = "operator policy";
        public static final String ARGUMENT = "argument";
    }

    /**
     * A policy whose pattern matches.
     *
     * @param name the name of the policy
     * @param kind {@code policy} or {@code operator policy}
     * @param priority the priority of the policy
     * @param applies whether the object gets the keys of this policy that no other overrides
     * @param reason why it does not apply; empty if it does
     */
    public record Match(String name, String kind, int priority, boolean applies, String reason) {}
}
