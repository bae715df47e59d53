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
import java.util.stream.Stream;

/**
 * Translates the {@code auth_oauth2} keys that differ between {@code rabbitmq.conf} and {@code advanced.config}.
 * Signing keys, providers and resource servers become Erlang terms, so that the node handles only one form.
 */
final class OAuthKeys {
    static final String PREFIX = "auth_oauth2.";

    private static final String KEY_CONFIG = PREFIX + "key_config";
    /** The keys under {@code key_config}, other than the TLS options. */
    private static final List<String> SUBKEYS = List.of("signing_keys", "default_key", "jwks_url", "algorithms");

    private static final Pattern PROVIDER_KEY = Pattern.compile("oauth_providers\\.(.+?)\\."
            + "(issuer|jwks_uri|(?:token|authorization|end_session)_endpoint|discovery_endpoint_path|default_key"
            + "|https\\.(?:(?:peer_|hostname_)verification|verify|cacertfile|depth|crl_check|fail_if_no_peer_cert)"
            + "|(?:signing_keys|algorithms|discovery_endpoint_params)\\..+)");
    private static final Pattern SERVER_KEY = Pattern.compile("resource_servers\\.(.+?)\\."
            + "(id|resource_server_type|scope_prefix|extra_scopes_source|additional_scopes_key|verify_aud"
            + "|oauth_provider_id|preferred_username_claims|(?:scope_aliases|preferred_username_claims)\\..+)");
    /** One of the two keys that define an alias whose name cannot be part of a key. */
    private static final Pattern INDEXED_ALIAS_KEY = Pattern.compile("(.*scope_aliases\\.[^.]+\\.)(alias|scope)");

    private static final Pattern HTTP_URL = Pattern.compile("(?i)http://[^\"\\s]+");

    private final Map<String, TermNode> byVariable = new LinkedHashMap<>();

    private static final class TermNode {
        private final List<ErlangTerm> elements = new ArrayList<>();
        private final Map<String, TermNode> children = new LinkedHashMap<>();

        TermNode child(String name) {
            return children.computeIfAbsent(name, key -> new TermNode());
        }

        /** Adds an entry to the list or map called {@code group}, which this node represents. */
        void add(String group, String name, String value) {
            elements.add(
                    switch (group) {
                        case "algorithms", "preferred_username_claims" -> new Text(value);
                        case "signing_keys" -> pair(new Text(name), pair(new Atom("pem_file"), new Text(value)));
                        case "scope_aliases" ->
                            pair(
                                    new Text(name),
                                    new Sequence(Stream.of(value.split(" +"))
                                            .<ErlangTerm>map(Text::new)
                                            .toList()));
                        default -> pair(new Text(name), new Text(value));
                    });
        }

        ErlangTerm toTerm() {
            List<ErlangTerm> all = new ArrayList<>(elements);
            children.forEach((name, child) -> all.add(pair(new Text(name), child.toTerm())));
            return new Sequence(all);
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

    /** Resolves the rules that depend on a setting's file or on other settings. Must run before the translation. */
    static void prepare(SettingMap settings, Map<String, String> vars, SettingsReport report) {
        for (Setting setting : settings.all()) {
            Matcher alias = INDEXED_ALIAS_KEY.matcher(setting.key());
            if (setting.key().startsWith(PREFIX) && settings.isFromTerms(setting)) {
                prepareTerm(setting, settings, vars);
            } else if (setting.key().startsWith(PREFIX) && alias.matches()) {
                joinAlias(setting, alias.group(1), settings, report);
            }
        }
        Setting overridden = settings.get(PREFIX + "https.peer_verification");
        if (overridden != null && settings.has(PREFIX + "https.verify")) {
            settings.clear(overridden.key());
            report.warn(overridden, "no effect, because " + PREFIX + "https.verify takes precedence");
        }
    }

    private static void prepareTerm(Setting setting, SettingMap settings, Map<String, String> vars) {
        if (setting.value().equals("undefined") || setting.key().equals(KEY_CONFIG)) {
            settings.clear(setting.key(), setting::equals);
        } else if (setting.key().substring(PREFIX.length()).matches("issuer|jwks_ur[il]|oauth_providers")) {
            // RabbitMQ requires HTTPS only in rabbitmq.conf, so allow exactly these URLs.
            HTTP_URL.matcher(setting.value())
                    .results()
                    .forEach(url -> vars.merge(OAuthProviderSettings.ALLOW_HTTP, url.group(), (a, b) -> a + " " + b));
        }
    }

    /** Replaces the keys {@code scope_aliases.N.alias} and {@code scope_aliases.N.scope} with a single one. */
    private static void joinAlias(Setting setting, String prefix, SettingMap settings, SettingsReport report) {
        Setting name = settings.get(prefix + "alias");
        Setting scopes = settings.get(prefix + "scope");
        if (!settings.has(setting.key())) {
            return;
        }
        settings.clear(prefix + "alias");
        settings.clear(prefix + "scope");
        if (name == null || scopes == null) {
            report.warn(setting, "no effect, because an alias needs both " + prefix + "alias and " + prefix + "scope");
        } else {
            settings.put(
                    new Setting(name.location(), prefix.replaceFirst("[^.]+\\.$", "") + name.value(), scopes.value()));
        }
    }

    void add(Setting setting, String variable, Map<String, String> vars, SettingsReport report) {
        String key = setting.key().substring(PREFIX.length());
        if (key.equals("scope_prefix")) {
            // Quote an empty value, because a blank variable is treated as unset.
            vars.put(variable, setting.value().isEmpty() ? "''" : setting.value());
            return;
        }
        TermNode root = byVariable.computeIfAbsent(variable, name -> new TermNode());
        String[] path = key.split("\\.", 2);
        Matcher named = (path[0].equals("oauth_providers") ? PROVIDER_KEY : SERVER_KEY).matcher(key);
        if (named.matches()) {
            addToNamedEntry(root.child(named.group(1)), named.group(2), setting, report);
        } else if (path[0].matches("oauth_providers|resource_servers")) {
            String example = path[0].equals("oauth_providers") ? "issuer" : "id";
            report.addError(
                    setting,
                    "unknown; expected a name and then a setting, such as " + PREFIX + path[0] + ".NAME." + example);
        } else {
            root.add(path[0], path[1], setting.value());
        }
        vars.put(variable, root.toTerm().source());
    }

    private static void addToNamedEntry(TermNode entry, String key, Setting setting, SettingsReport report) {
        String[] path = key.split("\\.", 2);
        if (path.length == 1) {
            entry.elements.add(pair(new Atom(key), new Text(setting.value())));
        } else {
            entry.child(path[0]).add(path[0], path[1], setting.value());
        }
        if (key.equals("additional_scopes_key")) {
            report.warn(
                    setting,
                    "no effect, as in RabbitMQ 3.13.7. Set auth_oauth2.additional_scopes_key, or this server's"
                            + " extra_scopes_source in advanced.config");
        }
    }

    private static ErlangTerm pair(ErlangTerm key, ErlangTerm value) {
        return new Tuple(List.of(key, value), 1);
    }
}
