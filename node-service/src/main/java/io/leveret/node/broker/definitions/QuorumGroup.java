package io.leveret.node.broker.definitions;

import io.leveret.model.definition.MirroringPolicy;

/**
 * The size of a quorum queue after an operator has added or removed a member. It overrides
 * {@code x-quorum-initial-group-size}, which must stay unchanged because clients redeclare it.
 *
 * @param minInSync a majority of {@code size}, or fewer while a new member is being synchronised
 */
public record QuorumGroup(int size, int minInSync) {
    /** Returns the given policy of a quorum queue, with this group's size. */
    EffectivePolicy applyTo(EffectivePolicy policy) {
        return policy.withMirroring(MirroringPolicy.ofQuorumQueue(size, minInSync));
    }
}
