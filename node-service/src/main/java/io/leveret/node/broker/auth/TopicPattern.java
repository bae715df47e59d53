package io.leveret.node.broker.auth;

import io.leveret.model.UserName;
import io.leveret.model.VhostName;

/**
 * Replaces the variables in the patterns of topic permissions: {@code {username}} and {@code {vhost}} become literal
 * text. {@code {client_id}} belongs to other protocols and stays as it is.
 */
public final class TopicPattern {
    private TopicPattern() {}

    /** The expression with its variables replaced. */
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
