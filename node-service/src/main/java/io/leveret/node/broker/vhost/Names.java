package io.leveret.node.broker.vhost;

import io.leveret.node.runtime.Randomness;
import java.util.Base64;

/** Rules for queue and exchange names. */
final class Names {
    private static final String RESERVED_PREFIX = "amq.";
    private static final int RANDOM_BYTES = 16;

    private Names() {}

    static String generate(String prefix, Randomness randomness) {
        byte[] bytes = new byte[RANDOM_BYTES];
        randomness.fill(bytes);
        return prefix + "-" + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** Removes line breaks from a declared name, as RabbitMQ does. */
    static String withoutLineBreaks(String name) {
        return name.indexOf('\n') < 0 && name.indexOf('\r') < 0 ? name : name.replaceAll("[\\r\\n]", "");
    }

    static boolean isReserved(String name) {
        return name.startsWith(RESERVED_PREFIX);
    }
}
