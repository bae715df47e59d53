package io.leveret.node.cluster.replication.core;

import java.util.EnumSet;
import java.util.Set;

/** The set of enabled protocol rules. Only tests disable rules, to show that each one is necessary. */
final class ProtocolRules {
    /** All rules enabled, as in production. */
    static final ProtocolRules ALL = new ProtocolRules(EnumSet.noneOf(ProtocolRule.class));

    private final Set<ProtocolRule> disabled;

    private ProtocolRules(Set<ProtocolRule> disabled) {
        this.disabled = disabled;
    }

    static ProtocolRules allExcept(ProtocolRule first, ProtocolRule... rest) {
        return new ProtocolRules(EnumSet.of(first, rest));
    }

    boolean isEnabled(ProtocolRule rule) {
        return !disabled.contains(rule);
    }
}
