package io.leveret.system.operator;

import org.junit.jupiter.api.Tag;

/**
 * The same faults on the active side of a pair, with a {@link SecondSite}.
 *
 * <p>A message that has reached the passive cluster's disk is never exempt, unless the operator deleted its queue: it
 * must come from the active cluster, or from what the passive one has set aside. A round also fails if {@code passive
 * verify} finds a difference while the status is {@code running}, or if the link does not catch up by itself.
 */
@Tag("standby")
class PairedFaultsIT extends OperatorFaultsIT {
    @Override
    boolean isPaired() {
        return true;
    }
}
