package io.leveret.node.bridge.plan;

/** When a message is acknowledged at its source. */
public enum AckMode {
    /** When the target has confirmed it. Nothing is lost; a failure may repeat messages. */
    ON_CONFIRM("on-confirm"),
    /** When it is published. A failure may lose or repeat messages. */
    ON_PUBLISH("on-publish"),
    /** Before it is published. A failure may lose messages. */
    NO_ACK("no-ack");

    private final String parameterValue;

    AckMode(String parameterValue) {
        this.parameterValue = parameterValue;
    }

    /** The word in parameters. */
    public String parameterValue() {
        return parameterValue;
    }
}
