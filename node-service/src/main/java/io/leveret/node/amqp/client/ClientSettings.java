package io.leveret.node.amqp.client;

import io.leveret.node.tls.ClientTls;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How to reach another broker and log in.
 *
 * @param mechanisms SASL mechanisms in upper case, the preferred one first
 * @param heartbeatSeconds like the two limits after it, 0 accepts the broker's proposal
 * @param tls null for a plain connection
 */
public record ClientSettings(
        String host,
        int port,
        String vhost,
        String user,
        String password,
        List<String> mechanisms,
        int heartbeatSeconds,
        int channelMax,
        int frameMax,
        int connectMillis,
        @Nullable ClientTls tls) {
    public static final List<String> MECHANISMS = List.of("PLAIN", "AMQPLAIN", "EXTERNAL");

    /** Without the password: the text of a record is what logs show. */
    @Override
    public String toString() {
        return host + ":" + port;
    }
}
