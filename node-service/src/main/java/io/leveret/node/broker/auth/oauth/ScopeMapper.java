package io.leveret.node.broker.auth.oauth;

import io.leveret.node.broker.auth.Scope;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts a token's scopes to user tags and permissions, and reports the scopes that it drops. Deterministic. */
final class ScopeMapper {
    private static final String TAG_PREFIX = "tag:";
    /** Matches a variable, or else a lone opening brace. As in RabbitMQ, variable names cannot contain "." or "*". */
    private static final Pattern VARIABLE = Pattern.compile("\\{(?:([^{}.*]+)})?");

    private final Map<String, Object> claims;
    private final Consumer<String> notes;
    private final Set<String> tags = new LinkedHashSet<>();
    private final Set<String> state = new LinkedHashSet<>();

    ScopeMapper(Map<String, Object> claims, ResourceServer server, Consumer<String> notes) {
        this.claims = claims;
        this.notes = notes;
        String prefix = server.scopePrefix();
        Set<String> scopes = ScopeExtractor.extract(claims, server, notes);
        if (scopes.isEmpty()) {
            notes.accept("the token has no scopes. If another claim has them, name it in additional_scopes_key");
        }
        Map<String, List<String>> aliases = server.aliases();
        for (String scope : scopes) {
            boolean hasPrefix = scope.startsWith(prefix);
            if (hasPrefix && add(scope.substring(prefix.length()))) {
                notes.accept("used the scope " + Claims.quote(scope));
            } else if (aliases == null || !aliases.containsKey(scope)) {
                notes.accept("dropped the scope " + Claims.quote(scope) + ": "
                        + (hasPrefix
                                ? "expected tag:TAG, or configure, write or read:VHOST/NAME[/KEY] with percent-encoding"
                                : "it lacks the prefix '" + prefix + "'"));
            }
        }
        if (!state.isEmpty() && state.stream().noneMatch(scope -> scope.indexOf('/') != scope.lastIndexOf('/'))) {
            notes.accept("no scope has a third part, so all routing keys of topic exchanges are refused");
        }
    }

    private boolean add(String text) {
        if (text.startsWith(TAG_PREFIX) && text.length() > TAG_PREFIX.length()) {
            tags.add(text.substring(TAG_PREFIX.length()));
            return true;
        }
        Scope scope = Scope.parse(text);
        if (scope == null) {
            return false;
        } else if (scope.key() == null || !text.contains("{")) {
            state.add(text);
        } else {
            // Variables are only expanded in routing key checks. Other checks treat the braces as literals.
            state.add(text.substring(0, text.lastIndexOf('/')));
            addTopicScope(text);
        }
        return true;
    }

    private void addTopicScope(String text) {
        StringBuilder expanded = new StringBuilder(TokenAuthorizer.TOPIC_PREFIX);
        Matcher variable = VARIABLE.matcher(text);
        while (variable.find()) {
            String name = variable.group(1);
            String value =
                    variable.group().equals(TokenAuthorizer.VHOST_VARIABLE) ? TokenAuthorizer.VHOST_VARIABLE : null;
            // "aud" and "scope" cannot be used as variables, because RabbitMQ converts these claims to lists.
            if (value == null && name != null && !name.equals("aud") && !name.equals("scope")) {
                value = claims.get(name) instanceof String claim ? TokenAuthorizer.escape(claim) : null;
            }
            if (value == null) {
                notes.accept("the scope " + Claims.quote(text) + " allows no routing key: "
                        + Claims.quote(variable.group()) + " is not a claim whose value is a text without /, % and +");
                return;
            }
            variable.appendReplacement(expanded, Matcher.quoteReplacement(value));
        }
        state.add(variable.appendTail(expanded).toString());
    }

    List<String> tags() {
        return List.copyOf(tags);
    }

    List<String> state() {
        return List.copyOf(state);
    }
}
