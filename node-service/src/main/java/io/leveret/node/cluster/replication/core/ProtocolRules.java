package io.leveret.node.cluster.replication.core;

import java.util.EnumSet;
import java.util.Set;

/** Which rules are on: all of them, except in tests that turn one off to show what it is for. */
final class ProtocolRules {
    /** As in production. */
    static final ProtocolRules ALL = new ProtocolRules(EnumSet.noneOf(ProtocolRule.class));

    private final Set<ProtocolRule> missing;

    private ProtocolRules(Set<ProtocolRule> missing) {
        this.missing = missing;
    }

    static ProtocolRules allBut(ProtocolRule first, ProtocolRule... more) {
        return new ProtocolRules(EnumSet.of(first, more));
    }

    boolean has(ProtocolRule rule) {
        return !missing.contains(rule);
    }
}
