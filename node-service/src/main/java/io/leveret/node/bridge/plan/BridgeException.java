package io.leveret.node.bridge.plan;

/** A bridge cannot run now. The message tells an operator why, and never has a password. */
public final class BridgeException extends Exception {
    private final boolean isHarmless;

    public BridgeException(String reason) {
        this(reason, false);
    }

    /** @param isHarmless there is nothing to move, so nobody needs to act */
    public BridgeException(String reason, boolean isHarmless) {
        super(reason, null, false, false);
        this.isHarmless = isHarmless;
    }

    public boolean isHarmless() {
        return isHarmless;
    }
}
