package io.leveret.node.bridge.plan;

/** Thrown when a bridge cannot run at present. The message is meant for operators, and never contains a password. */
public final class BridgeException extends Exception {
    private final boolean isHarmless;

    public BridgeException(String reason) {
        this(reason, false);
    }

    /** @param isHarmless true if the bridge simply has nothing to transfer, so that operators need not act */
    public BridgeException(String reason, boolean isHarmless) {
        super(reason, null, false, false);
        this.isHarmless = isHarmless;
    }

    public boolean isHarmless() {
        return isHarmless;
    }
}
