package io.leveret.node.broker.auth;

import io.leveret.model.UserName;
import io.leveret.model.VhostName;

/**
 * Expands the variables in topic permission patterns: {@code {username}} and {@code {vhost}} are replaced by their
 * escaped values. {@code {client_id}} is replaced only for MQTT, and otherwise matched literally.
 */
public final class TopicPattern {
    static final String CLIENT_ID = "{client_id}";

    private TopicPattern() {}

    public static String expand(String pattern, UserName user, VhostName vhost) {
        return expand(pattern, user, vhost, "");
    }

    static String expand(String pattern, UserName user, VhostName vhost, String clientId) {
        // An id with a wildcard would allow a binding key that matches the topics of all clients.
        boolean isUsable = !clientId.isEmpty() && clientId.indexOf('*') < 0 && clientId.indexOf('#') < 0;
        return pattern.indexOf('{') < 0
                ? pattern
                : pattern.replace("{username}", escape(user.value()))
                        .replace("{vhost}", escape(vhost.value()))
                        .replace(CLIENT_ID, escape(isUsable ? clientId : CLIENT_ID));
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
