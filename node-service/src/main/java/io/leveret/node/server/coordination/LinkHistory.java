package io.leveret.node.server.coordination;

/**
 * Decides from periodic samples whether the link to a peer node is broken. It counts samples rather than time, so that
 * a pause of this process is not mistaken for an outage. Deterministic, no I/O. Not thread-safe.
 */
final class LinkHistory {
    static final long SAMPLE_MILLIS = 500;

    /** A link counts as broken after three seconds down. Connecting to a restarted node takes up to half as long. */
    static final int GRACE_SAMPLES = 6;

    /** A link that breaks again within one minute is flapping. */
    static final int FLAP_WINDOW_SAMPLES = 120;

    /** A flapping link counts as broken until it has worked for 15 seconds. */
    static final int HOLD_DOWN_SAMPLES = 30;

    private long disconnectedSamples;
    private long connectedSamples;
    private long samplesSinceRecovery = FLAP_WINDOW_SAMPLES;
    private boolean isBroken;
    private boolean isFlapping;

    void record(boolean isConnected) {
        connectedSamples = isConnected ? connectedSamples + 1 : 0;
        disconnectedSamples = isConnected ? 0 : disconnectedSamples + 1;
        samplesSinceRecovery++;
        if (!isBroken && disconnectedSamples >= GRACE_SAMPLES) {
            isBroken = true;
            isFlapping = samplesSinceRecovery < FLAP_WINDOW_SAMPLES;
        } else if (isBroken && connectedSamples >= (isFlapping ? HOLD_DOWN_SAMPLES : 1)) {
            isBroken = false;
            samplesSinceRecovery = 0;
        }
    }

    boolean isBroken() {
        return isBroken;
    }
}
