package io.leveret.node.cluster.replication.core;

import java.util.EnumSet;
import java.util.Set;

/** Which rules are on: all of them, except in tests that turn one off to show what it is for. */
final class ProtocolRules {
    /** As in production. */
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
