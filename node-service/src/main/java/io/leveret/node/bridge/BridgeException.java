package io.leveret.node.bridge;

/** A bridge cannot run now. The message tells an operator why, and never has a password. */
public final class BridgeException extends Exception {
    public BridgeException(String reason) {
        super(reason, null, false, false);
    }
}
