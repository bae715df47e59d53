package io.leveret.admin.policy;

import io.leveret.model.definition.PolicyKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The tasks, keys and descriptions that the form of a policy or an operator policy offers. */
public record PolicyHints(boolean isOperator) {
    public List<PolicyPreset> presets() {
        return isOperator ? List.of() : List.of(PolicyPreset.values());
    }

    /** Returns the accepted keys that have an effect. */
    public List<PolicyKey> keys() {
        return PolicyKey.matching(key -> key.ignoredReason() == null
                && !key.has(PolicyKey.Trait.ARGUMENT_ONLY)
                && (!isOperator || key.has(PolicyKey.Trait.OPERATOR)));
    }

    /** Returns a key's description, or an empty string if it is unknown. */
    public String describe(String name) {
        PolicyKey key = PolicyKey.of(name);
        return key == null ? "" : key.description();
    }

    /** Returns the prompt for a key that a task cannot choose for the user, or an empty string. */
    public String prompt(String name) {
        return promptFor(PolicyKey.of(name));
    }

    static String promptFor(@Nullable PolicyKey key) {
        if (key == PolicyKey.DEAD_LETTER_EXCHANGE) {
            return "Where should failed messages go?";
        }
        return key == PolicyKey.DEDUPLICATION_HEADER ? "What do publishers set to identify a message?" : "";
    }

    public boolean offersQueueFor(String name) {
        return !isOperator && PolicyKey.of(name) == PolicyKey.DEAD_LETTER_EXCHANGE;
    }
}
