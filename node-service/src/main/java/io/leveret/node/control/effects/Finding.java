package io.leveret.node.control.effects;

import io.leveret.model.control.Behaviour;
import io.leveret.model.definition.PolicyKey;
import java.util.List;
import java.util.Set;

/**
 * A change in the behaviour of a queue or exchange, before {@link KeyDiff} has named its cause. Immutable.
 *
 * @param keys the keys that can cause it
 * @param deadEnd why messages would reach no queue; empty if that is not the cause
 */
record Finding(Behaviour behaviour, Wording wording, Set<PolicyKey> keys, List<String> reasons, String deadEnd) {
    static Finding of(Behaviour behaviour, Wording wording, Set<PolicyKey> keys) {
        return new Finding(behaviour, wording, keys, List.of(), "");
    }

    static Finding of(Behaviour behaviour, String predicate, Set<PolicyKey> keys) {
        return of(behaviour, Wording.of(predicate), keys);
    }

    static Finding ofDeadEnd(Behaviour behaviour, Wording wording, String deadEnd) {
        return new Finding(behaviour, wording, Set.of(), List.of(), deadEnd);
    }

    Finding withKeys(Set<PolicyKey> newKeys) {
        return new Finding(behaviour, wording, newKeys, reasons, deadEnd);
    }

    Finding withReasons(List<String> newReasons) {
        return new Finding(behaviour, wording, keys, newReasons, deadEnd);
    }
}
