package io.leveret.node.broker.auth;

import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import java.util.function.UnaryOperator;

/**
 * Expands the variables in topic permission patterns: {@code {username}} and {@code {vhost}} are replaced by their
 * escaped values. {@code {client_id}} is replaced only for MQTT, and otherwise matched literally.
 */
public final class TopicPattern {
    private static final String CLIENT_ID = "{client_id}";

    private TopicPattern() {}

    public static String expand(String pattern, UserName user, VhostName vhost) {
        return expand(pattern, user, vhost, "", UnaryOperator.identity());
    }

    /** @param keyEscaper converts a value to the form that it has in the client's routing keys */
    static String expand(
            String pattern, UserName user, VhostName vhost, String clientId, UnaryOperator<String> keyEscaper) {
        String id = keyEscaper.apply(clientId);
        // An id with a wildcard would allow a binding key that matches the topics of all clients.
        boolean isUsable = !id.isEmpty() && id.indexOf('*') < 0 && id.indexOf('#') < 0;
        return pattern.indexOf('{') < 0
                ? pattern
                : pattern.replace("{username}", escape(keyEscaper.apply(user.value())))
                        .replace("{vhost}", escape(keyEscaper.apply(vhost.value())))
                        .replace(CLIENT_ID, escape(isUsable ? id : CLIENT_ID));
    }

    /** Whether the pattern's expansion for an MQTT client differs from that for the same user in other protocols. */
    static boolean dependsOnClient(String pattern, UserName user, VhostName vhost, UnaryOperator<String> keyEscaper) {
        return pattern.contains(CLIENT_ID)
                || (pattern.indexOf('{') >= 0
                        && !(keyEscaper.apply(user.value()).equals(user.value())
                                && keyEscaper.apply(vhost.value()).equals(vhost.value())));
    }

    private static String escape(String text) {
        StringBuilder escaped = new StringBuilder();
        text.codePoints().forEach(codePoint -> {
            if (codePoint < 0x80 && !Character.isLetterOrDigit(codePoint)) {
                escaped.append('\\');
            }
            escaped.appendCodePoint(codePoint);
        });
        return escaped.toString();
    }
}
