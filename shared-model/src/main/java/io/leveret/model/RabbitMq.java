package io.leveret.model;

/** The RabbitMQ release whose interfaces Leveret has. */
public final class RabbitMq {
    /** Clients and tools compare it with 3.x to find out what they may use. */
    public static final String VERSION = "3.13.7";

    private RabbitMq() {}
}
