package io.leveret.node.bridge.plan;

/** Determines when a message is acknowledged at its source. */
public enum AckMode {
    /** Acks after the target has confirmed the message. No messages are lost, but a failure may cause duplicates. */
    ON_CONFIRM("on-confirm"),
    /** Acks after the message is published. A failure may lose or duplicate messages. */
    ON_PUBLISH("on-publish"),
    /** Acks before the message is published. A failure may lose messages. */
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
