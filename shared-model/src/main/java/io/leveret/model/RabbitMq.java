package io.leveret.model;

/** The RabbitMQ release that Leveret is compatible with. */
public final class RabbitMq {
    /** The version reported to clients and tools, which use it to detect the available features. */
    public static final String VERSION = "3.13.7";

    private RabbitMq() {}
}
