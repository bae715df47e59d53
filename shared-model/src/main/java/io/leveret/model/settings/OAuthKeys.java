package io.leveret.model.settings;

import io.leveret.model.settings.ErlangTerm.Atom;
import io.leveret.model.settings.ErlangTerm.Sequence;
import io.leveret.model.settings.ErlangTerm.Text;
import io.leveret.model.settings.ErlangTerm.Tuple;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Translates the {@code auth_oauth2} keys that differ between {@code rabbitmq.conf} and {@code advanced.config}.
 * Signing keys, providers and resource servers become Erlang terms, so that the node handles only one form.
 */
final class OAuthKeys {
    static final String PREFIX = "auth_oauth2.";

    private static final String KEY_CONFIG = PREFIX + "key_config";
    private static final String SIGNING_KEYS = PREFIX + "signing_keys.";
    /** The keys under {@code key_config}, other than the TLS options. */
    private static final List<String> SUBKEYS = List.of("signing_keys", "default_key", "jwks_url", "algorithms");

    private static final Pattern NAMED_ENTRY_KEY = Pattern.compile("auth_oauth2\\.\\w+\\.(.+?)\\.(https\\.)?(\\w+)");

    private final Map<String, TermNode> byVariable = new LinkedHashMap<>();

    private static final class TermNode {
        private final List<ErlangTerm> pairs = new ArrayList<>();
        private final Map<String, TermNode> children = new LinkedHashMap<>();

        TermNode child(String name) {
            return children.computeIfAbsent(name, key -> new TermNode());
        }

        ErlangTerm toTerm() {
            List<ErlangTerm> elements = new ArrayList<>(pairs);
            children.forEach((name, child) -> elements.add(pair(new Text(name), child.toTerm())));
            return new Sequence(elements);
        }
    }

    /** Maps a key under {@code key_config} to its {@code rabbitmq.conf} key. Other keys are returned unchanged. */
    static String toConfKey(String key) {
        if (!key.startsWith(KEY_CONFIG + ".")) {
            return key;
        }
        String rest = key.substring(KEY_CONFIG.length() + 1);
        return PREFIX + (SUBKEYS.stream().anyMatch(rest::startsWith) ? "" : "https.") + rest;
    }

    /** As in RabbitMQ, a {@code key_config} term replaces all corresponding settings from {@code rabbitmq.conf}. */
    static void clearFor(String key, SettingMap settings) {
        if (key.equals(KEY_CONFIG)) {
            SUBKEYS.forEach(name -> settings.clear(PREFIX + name));
            settings.clear(PREFIX + "https");
        }
    }

    void add(Setting setting, String variable, Map<String, String> vars, SettingsReport report) {
        TermNode root = byVariable.computeIfAbsent(variable, key -> new TermNode());
        Matcher matcher = NAMED_ENTRY_KEY.matcher(setting.key());
        if (setting.key().equals(PREFIX + "scope_prefix")) {
            // Quote an empty value, because a blank variable is treated as unset.
            vars.put(variable, setting.value().isEmpty() ? "''" : setting.value());
            return;
        } else if (setting.key().startsWith(SIGNING_KEYS)) {
            root.pairs.add(pair(
                    new Text(setting.key().substring(SIGNING_KEYS.length())),
                    pair(new Atom("pem_file"), new Text(setting.value()))));
        } else if (matcher.matches()) {
            TermNode entry = root.child(matcher.group(1));
            (matcher.group(2) == null ? entry : entry.child("https"))
                    .pairs.add(pair(new Atom(matcher.group(3)), new Text(setting.value())));
            if (matcher.group(3).equals("additional_scopes_key")) {
                report.warn(
                        setting,
                        "no effect, as in RabbitMQ 3.13.7. Set auth_oauth2.additional_scopes_key, or this server's"
                                + " extra_scopes_source in advanced.config");
            }
        } else {
            report.addError(setting, "expected a name and then a setting, such as " + setting.key() + ".id");
        }
        vars.put(variable, root.toTerm().source());
    }

    private static ErlangTerm pair(ErlangTerm key, ErlangTerm value) {
        return new Tuple(List.of(key, value), 1);
    }
}
