package io.leveret.node.broker.auth.ldap;

import io.leveret.node.tls.ClientTls;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The connection settings for the LDAP servers.
 *
 * @param endpoints the servers, in the order in which they are tried
 * @param tls null for plain LDAP
 * @param timeout the timeout of a single connect, bind or search
 * @param idleTimeout the time after which an unused connection is closed; zero disables pooling
 * @param poolSize the maximum number of concurrent requests, and of idle connections per server
 */
public record ServerSettings(
        List<Endpoint> endpoints, @Nullable Tls tls, Duration timeout, Duration idleTimeout, int poolSize) {

    /**
     * Default total timeout of all attempts. It is short enough, even with {@link #TIMEOUT_MARGIN}, to report an outage
     * before the client's handshake times out after 10 seconds.
     */
    private static final Duration DEFAULT_TOTAL_TIMEOUT = Duration.ofSeconds(8);

    private static final Duration TIMEOUT_MARGIN = Duration.ofSeconds(1);

    /** The address of a server. The host is resolved for each new connection. */
    public record Endpoint(String host, int port) {}

    /** @param allowsWildcards whether a certificate for {@code *.example.com} is accepted */
    public record Tls(ClientTls client, boolean isStartTls, List<String> versions, boolean allowsWildcards) {}

    public static Duration defaultTimeout(int serverCount) {
        return Duration.ofMillis(DEFAULT_TOTAL_TIMEOUT.toMillis() / attempts(serverCount));
    }

    /** Returns the total timeout of a login or access check. */
    Duration overallTimeout() {
        return timeout.multipliedBy(attempts(endpoints.size())).plus(TIMEOUT_MARGIN);
    }

    /** Allows one attempt per server, plus one for a pooled connection that a firewall may have dropped. */
    private static int attempts(int serverCount) {
        return serverCount + 1;
    }
}
