package io.leveret.node.bridge.plan;

/** Determines when a message is acknowledged at its source. */
public enum AckMode {
    /** After the target has confirmed it. No messages are lost, but a failure may cause duplicates. */
    ON_CONFIRM("on-confirm"),
    /** After it is published. A failure may lose or duplicate messages. */
    ON_PUBLISH("on-publish"),
    /** Before it is published. A failure may lose messages. */
    NO_ACK("no-ack");

    private final String parameterValue;

    AckMode(String parameterValue) {
        this.parameterValue = parameterValue;
    }

    /** Returns the value that selects this mode in a runtime parameter. */
    public String parameterValue() {
        return parameterValue;
    }
}
