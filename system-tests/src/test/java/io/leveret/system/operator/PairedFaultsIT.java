package io.leveret.system.operator;

import org.junit.jupiter.api.Tag;

/** The same faults on the active side of a pair, with a {@link SecondSite}. */
@Tag("long")
@Tag("standby")
class PairedFaultsIT extends OperatorFaultsIT {
    @Override
    boolean isPaired() {
        return true;
    }
}
