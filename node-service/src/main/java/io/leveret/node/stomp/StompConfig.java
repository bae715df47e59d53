package io.leveret.node.stomp;

import io.leveret.node.clients.Passcode;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The STOMP settings, for all transports.
 *
 * @param server the product and version in the {@code server} header of CONNECTED; null to omit that header
 * @param defaultLogin used for a CONNECT without a login or passcode; null if there is none
 * @param requeuesByDefault whether a NACK without a {@code requeue} header requeues
 * @param settleTimeoutMillis a connection is closed if a delivery stays unsettled for longer; 0 for no limit
 */
public record StompConfig(
        @Nullable String server,
        @Nullable Passcode defaultLogin,
        String defaultVhost,
        String topicExchange,
        boolean requeuesByDefault,
        Duration loginTimeout,
        long settleTimeoutMillis) {}
