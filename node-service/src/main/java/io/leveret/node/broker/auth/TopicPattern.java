package io.leveret.node.broker.auth;

import io.leveret.model.UserName;
import io.leveret.model.VhostName;

/**
 * Expands the variables in topic permission patterns: {@code {username}} and {@code {vhost}} are replaced by their
 * escaped values. {@code {client_id}} is only set by other protocols, and is matched literally.
 */
public final class TopicPattern {
    private TopicPattern() {}

    public static String expand(String pattern, UserName user, VhostName vhost) {
        return pattern.indexOf('{') < 0
                ? pattern
                : pattern.replace("{username}", escape(user.value()))
                        .replace("{vhost}", escape(vhost.value()))
                        .replace("{client_id}", "\\{client_id\\}");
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
