package io.leveret.node.broker.auth.ldap;

import io.leveret.node.tls.ClientTls;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How to reach the directory.
 *
 * @param hosts in the order in which they are tried
 * @param tls null for plain LDAP
 * @param timeout of one connect, bind or search
 * @param idleTimeout after which an unused connection is closed; zero keeps none
 * @param poolSize the most requests at a time, and the most idle connections to a server
 */
public record ServerSettings(
        List<String> hosts, int port, @Nullable Tls tls, Duration timeout, Duration idleTimeout, int poolSize) {

    /** With {@link #TIMEOUT_MARGIN}, a client hears of an outage before its handshake times out after 10 seconds. */
    private static final Duration DEFAULT_TOTAL_TIMEOUT = Duration.ofSeconds(8);

    private static final Duration TIMEOUT_MARGIN = Duration.ofSeconds(1);

    /** @param allowsWildcards whether a certificate for {@code *.example.com} counts */
    public record Tls(ClientTls client, boolean isStartTls, List<String> versions, boolean allowsWildcards) {}

    public static Duration defaultTimeout(int serverCount) {
        return Duration.ofMillis(DEFAULT_TOTAL_TIMEOUT.toMillis() / attempts(serverCount));
    }

    /** The time for a login or check. */
    Duration overallTimeout() {
        return timeout.multipliedBy(attempts(hosts.size())).plus(TIMEOUT_MARGIN);
    }

    /** A firewall may have dropped a pooled connection, so a request can time out once more than there are servers. */
    private static int attempts(int serverCount) {
        return serverCount + 1;
    }
}
