package io.leveret.node.amqp.client;

import io.leveret.node.tls.ClientTls;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings for connecting and logging in to another broker.
 *
 * @param mechanisms SASL mechanisms in upper case, in order of preference
 * @param heartbeatSeconds 0 to accept the broker's proposal; likewise for {@code channelMax} and {@code frameMax}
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

    /** Omits the password, because the result appears in logs. */
    @Override
    public String toString() {
        return host + ":" + port;
    }
}
