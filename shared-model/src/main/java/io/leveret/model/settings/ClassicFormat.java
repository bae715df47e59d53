package io.leveret.model.settings;

import io.leveret.model.settings.ErlangTerm.Atom;
import io.leveret.model.settings.ErlangTerm.Digits;
import io.leveret.model.settings.ErlangTerm.Sequence;
import io.leveret.model.settings.ErlangTerm.Tuple;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Parses {@code rabbitmq.config} and {@code advanced.config}, which list the settings of each RabbitMQ application as
 * Erlang terms. The settings are stored under their {@code rabbitmq.conf} keys.
 */
final class ClassicFormat {
    /** Key prefixes in {@code rabbitmq.conf} for applications whose prefix is not derived from their name. */
    private static final Map<String, String> PREFIXES = Map.ofEntries(
            Map.entry("rabbit", ""),
            Map.entry("kernel", "kernel."),
            Map.entry("mnesia", "mnesia."),
            Map.entry("rabbitmq_auth_backend_ldap", "auth_ldap."),
            Map.entry("rabbitmq_auth_backend_http", "auth_http."),
            Map.entry("rabbitmq_auth_backend_oauth2", "auth_oauth2."),
            Map.entry("rabbitmq_auth_backend_cache", "auth_cache."));

    private static final Map<String, String> RENAMED_KEYS = Map.ofEntries(
            Map.entry("tcp_listeners", "listeners.tcp"),
            Map.entry("ssl_listeners", "listeners.ssl"),
            Map.entry("cluster_nodes", "cluster_formation.classic_config.nodes"),
            Map.entry("quorum_cluster_size", "quorum_queue.initial_cluster_size"),
            Map.entry("log_levels", "log"),
            Map.entry("auth_ldap.pool_size", "auth_ldap.connection_pool_size"),
            Map.entry("auth_ldap.ssl_hostname_verification", "auth_ldap.ssl_options.hostname_verification"),
            Map.entry("auth_oauth2.extra_scopes_source", "auth_oauth2.additional_scopes_key"),
            Map.entry("auth_http.ssl_hostname_verification", "auth_http.ssl_options.hostname_verification"),
            Map.entry("kernel.net_ticktime", "net_ticktime"),
            Map.entry("kernel.inet_dist_use_interface", "distribution.listener.interface"),
            Map.entry("kernel.inet_dist_listen_min", "distribution.listener.port_range.min"),
            Map.entry("kernel.inet_dist_listen_max", "distribution.listener.port_range.max"),
            Map.entry("stomp.tcp_listeners", "stomp.listeners.tcp"),
            Map.entry("stomp.ssl_listeners", "stomp.listeners.ssl"),
            Map.entry("web_stomp.tcp_config", "web_stomp.tcp"),
            Map.entry("web_stomp.ssl_config", "web_stomp.ssl"),
            Map.entry("mqtt.tcp_listeners", "mqtt.listeners.tcp"),
            Map.entry("mqtt.ssl_listeners", "mqtt.listeners.ssl"),
            Map.entry("web_mqtt.tcp_config", "web_mqtt.tcp"),
            Map.entry("web_mqtt.ssl_config", "web_mqtt.ssl"),
            Map.entry("web_mqtt.cowboy_ws_opts", "web_mqtt.ws_opts"),
            Map.entry("prometheus.tcp_config", "prometheus.tcp"),
            Map.entry("prometheus.ssl_config", "prometheus.ssl"),
            Map.entry("management.tcp_config", "management.tcp"),
            Map.entry("management.ssl_config", "management.ssl"));

    /** Maps abbreviated or positional keys of the Erlang term format to their full {@code rabbitmq.conf} keys. */
    private static final Map<String, String> FULL_KEYS = Map.of(
            "vm_memory_high_watermark", "vm_memory_high_watermark.relative",
            "disk_free_limit", "disk_free_limit.absolute",
            "disk_free_limit.mem_relative", "disk_free_limit.relative",
            "cluster_formation.node_cleanup.cleanup_interval", "cluster_formation.node_cleanup.interval",
            "cluster_formation.node_cleanup.cleanup_only_log_warning",
                    "cluster_formation.node_cleanup.only_log_warning",
            "default_consumer_prefetch.false", "default_consumer_prefetch",
            "default_consumer_prefetch.true", "default_consumer_prefetch.global",
            "default_permissions.1", "default_permissions.configure",
            "default_permissions.2", "default_permissions.write",
            "default_permissions.3", "default_permissions.read");

    /** Keys whose value is kept as Erlang source and parsed later. */
    private static final Set<String> RAW_TERM_KEYS = Set.of(
            "auth_backends",
            "auth_cache.cached_backend",
            "auth_ldap.vhost_access_query",
            "auth_ldap.resource_access_query",
            "auth_ldap.topic_access_query",
            "auth_ldap.tag_queries",
            "auth_oauth2.discovery_endpoint_params",
            "auth_oauth2.key_config.signing_keys",
            "auth_oauth2.oauth_providers",
            "auth_oauth2.resource_servers",
            "auth_oauth2.scope_aliases");

    private static final int IPV6_GROUPS = 8;

    private final String file;
    private final SettingMap target;

    /** The application's key whose term is being read. */
    private String termKey = "";

    private ClassicFormat(String file, SettingMap target) {
        this.file = file;
        this.target = target;
    }

    /** Adds the settings in {@code term} to {@code target}. The file name is used in error messages. */
    static void read(String file, ErlangTerm term, SettingMap target, List<String> errors) {
        ClassicFormat format = new ClassicFormat(file, target);
        if (!(term instanceof Sequence applications)) {
            errors.add(file + ":1 this should be a list of applications with their settings");
            return;
        }
        for (ErlangTerm application : applications.elements()) {
            if (application instanceof Tuple pair
                    && pair.elements().size() == 2
                    && pair.elements().get(0) instanceof Atom name
                    && pair.elements().get(1) instanceof Sequence settings) {
                format.readApplication(name.name(), settings, errors);
            } else {
                errors.add(file + ":" + (application instanceof Tuple tuple ? tuple.line() : 1)
                        + " this should be {application, [settings]}");
            }
        }
    }

    private void readApplication(String name, Sequence settings, List<String> errors) {
        String prefix = PREFIXES.getOrDefault(name, name.replaceFirst("^rabbitmq_", "") + ".");
        for (ErlangTerm term : settings.elements()) {
            if (term instanceof Tuple pair && isPair(pair)) {
                String key = prefix + pair.elements().get(0).word();
                String renamed = RENAMED_KEYS.getOrDefault(key, key);
                termKey = renamed;
                clear(renamed);
                OAuthKeys.clearFor(renamed, target);
                try {
                    add(file + ":" + pair.line(), renamed, pair.elements().get(1));
                } catch (IllegalArgumentException e) {
                    errors.add(file + ":" + pair.line() + " " + key + ": " + e.getMessage());
                }
            } else {
                errors.add(file + ":" + (term instanceof Tuple tuple ? tuple.line() : 1) + " a setting of " + name
                        + " should be {key, value}");
            }
        }
    }

    private void clear(String key) {
        // Preserve hostname_verification: in RabbitMQ it is a separate setting that ssl_options does not replace.
        Setting verification =
                key.matches("auth_(ldap|http)\\.ssl_options") ? target.get(key + ".hostname_verification") : null;
        target.clear(key);
        if (verification != null) {
            target.put(verification);
        }
    }

    private static boolean isPair(Tuple tuple) {
        return tuple.elements().size() == 2 && tuple.elements().get(0) instanceof Atom;
    }

    private void add(String location, String key, ErlangTerm value) {
        if (RAW_TERM_KEYS.contains(key)) {
            put(location, key, value.source());
        } else if (value.isSimple()) {
            put(location, key, value.word());
        } else if (key.equals("shovel.shovels")) {
            put(location, key, ClassicShovels.toJson(value));
        } else if (value instanceof Tuple tuple) {
            addTuple(location, key, tuple);
        } else if (value instanceof Sequence list) {
            addList(location, key, list.elements());
        }
    }

    private void addTuple(String location, String key, Tuple tuple) {
        List<ErlangTerm> elements = tuple.elements();
        if (isPair(tuple) && elements.get(0).word().equals("encrypted")) {
            throw new IllegalArgumentException(
                    "encrypted values cannot be read. Write the value itself, or $(VARIABLE) in rabbitmq.conf");
        } else if (key.matches("auth_ldap\\.(dn_lookup|other)_bind") && elements.size() == 2) {
            add(location, key + ".user_dn", elements.get(0));
            add(location, key + ".password", elements.get(1));
        } else if (isPair(tuple)) {
            add(location, key + "." + elements.get(0).word(), elements.get(1));
        } else if (!elements.isEmpty() && elements.get(0) instanceof Sequence first) {
            addList(location, key, first.elements()); // {[nodes], disc}: the node type is irrelevant in Leveret
        } else {
            put(location, key, formatAddress(elements));
        }
    }

    /** Formats an Erlang tuple such as {@code {127,0,0,1}} or {@code {{127,0,0,1},5672}} as an address. */
    private static String formatAddress(List<ErlangTerm> elements) {
        Stream<String> components = elements.stream().map(ClassicFormat::formatComponent);
        if (!elements.stream().allMatch(Digits.class::isInstance)) {
            return components.collect(Collectors.joining(":"));
        }
        return elements.size() == IPV6_GROUPS
                ? components
                        .map(group -> Integer.toHexString(Integer.parseInt(group)))
                        .collect(Collectors.joining(":"))
                : components.collect(Collectors.joining("."));
    }

    private static String formatComponent(ErlangTerm term) {
        return term instanceof Tuple tuple ? formatAddress(tuple.elements()) : term.word();
    }

    private void addList(String location, String key, List<ErlangTerm> elements) {
        if (elements.isEmpty()) {
            put(location, key, "none");
        }
        boolean hasKeys = elements.stream().anyMatch(term -> term instanceof Tuple tuple && isPair(tuple));
        int position = 0;
        for (ErlangTerm term : elements) {
            position++;
            if (hasKeys) {
                add(
                        location,
                        term.isSimple() ? key + "." + term.word() : key,
                        term.isSimple() ? new Atom("true") : term);
            } else if (key.equals("loopback_users") || key.equals("default_user_tags")) {
                put(location, key + "." + term.word(), "true");
            } else {
                add(location, key + "." + position, term);
            }
        }
    }

    private void put(String location, String key, String value) {
        String fullKey = FULL_KEYS
                .getOrDefault(key, OAuthKeys.toConfKey(key))
                .replace("prometheus.ssl.ssl_opts.", "prometheus.ssl.");
        boolean isLogCategory = key.startsWith("log.") && key.indexOf('.', 4) < 0;
        boolean isUnlimited = key.equals("consumer_timeout") && value.matches("[a-z]\\w*");
        target.putTerm(
                new Setting(location, isLogCategory ? fullKey + ".level" : fullKey, isUnlimited ? "0" : value),
                termKey);
    }
}
