package io.leveret.node.broker.vhost;

/** Rules for client-chosen queue and exchange names. */
final class Names {
    private static final String RESERVED_PREFIX = "amq.";

    private Names() {}

    /** Removes line breaks from a declared name, as RabbitMQ does. */
    static String withoutLineBreaks(String name) {
        return name.indexOf('\n') < 0 && name.indexOf('\r') < 0 ? name : name.replaceAll("[\\r\\n]", "");
    }

    static boolean isReserved(String name) {
        return name.startsWith(RESERVED_PREFIX);
    }
}
