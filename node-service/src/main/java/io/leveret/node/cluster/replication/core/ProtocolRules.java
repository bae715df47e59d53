package io.leveret.node.cluster.replication.core;

import java.util.EnumSet;
import java.util.Set;

/** The set of enabled protocol rules. Only tests disable rules, to show that each one is necessary. */
record ProtocolRules(Set<ProtocolRule> disabled) {
    /** All rules enabled, as in production. */
    static final ProtocolRules ALL = new ProtocolRules(EnumSet.noneOf(ProtocolRule.class));

    boolean isEnabled(ProtocolRule rule) {
        return !disabled.contains(rule);
    }
}
