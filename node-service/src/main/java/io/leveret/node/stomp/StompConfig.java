package io.leveret.node.stomp;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The settings of STOMP, over any transport.
 *
 * @param server the header of CONNECTED; null hides it
 * @param defaultLogin for a CONNECT without a login or a passcode; null: there is none
 * @param requeuesByDefault for a NACK without the header {@code requeue}
 * @param settleTimeoutMillis a connection is closed when a delivery stays unsettled for longer; 0: never
 */
public record StompConfig(
        @Nullable String server,
        @Nullable Passcode defaultLogin,
        String defaultVhost,
        String topicExchange,
        boolean requeuesByDefault,
        Duration loginTimeout,
        long settleTimeoutMillis) {

    /** The headers {@code login} and {@code passcode}. The passcode is never printed. */
    public record Passcode(String login, String passcode) {

        @Override
        public String toString() {
            return "Passcode[" + login + "]";
        }
    }
}
