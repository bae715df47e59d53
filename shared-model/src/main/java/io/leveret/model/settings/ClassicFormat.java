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
 * Reads {@code rabbitmq.config} and {@code advanced.config}: a list with the settings of each application of RabbitMQ, as
 * terms of Erlang. The settings get the keys that they have in {@code rabbitmq.conf}.
 */
final class ClassicFormat {
    /** Applications whose settings have no prefix, or another one, in {@code rabbitmq.conf}. */
    private static final Map<String, String> PREFIXES = Map.ofEntries(
            Map.entry("rabbit", ""),
            Map.entry("kernel", "kernel."),
            Map.entry("mnesia", "mnesia."),
            Map.entry("rabbitmq_auth_backend_ldap", "auth_ldap."),
            Map.entry("rabbitmq_auth_backend_http", "auth_http."),
            Map.entry("rabbitmq_auth_backend_oauth2", "auth_oauth2."),
            Map.entry("rabbitmq_auth_backend_cache", "auth_cache."));

    private static final Map<String, String> RENAMED = Map.ofEntries(
            Map.entry("tcp_listeners", "listeners.tcp"),
            Map.entry("ssl_listeners", "listeners.ssl"),
            Map.entry("cluster_nodes", "cluster_formation.classic_config.nodes"),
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
            Map.entry("prometheus.tcp_config", "prometheus.tcp"),
            Map.entry("prometheus.ssl_config", "prometheus.ssl"),
            Map.entry("management.tcp_config", "management.tcp"),
            Map.entry("management.ssl_config", "management.ssl"));

    /** The keys of values that have a name in {@code rabbitmq.conf} only. */
    private static final Map<String, String> COMPLETED = Map.of(
            "vm_memory_high_watermark", "vm_memory_high_watermark.relative",
            "disk_free_limit", "disk_free_limit.absolute",
            "disk_free_limit.mem_relative", "disk_free_limit.relative",
            "default_consumer_prefetch.false", "default_consumer_prefetch",
            "default_consumer_prefetch.true", "default_consumer_prefetch.global",
            "default_permissions.1", "default_permissions.configure",
            "default_permissions.2", "default_permissions.write",
            "default_permissions.3", "default_permissions.read");

    /** The value of these keys is the source of their term, which is parsed later. */
    private static final Set<String> TERMS = Set.of(
            "auth_backends",
            "auth_cache.cached_backend",
            "auth_ldap.vhost_access_query",
            "auth_ldap.resource_access_query",
            "auth_ldap.topic_access_query",
            "auth_ldap.tag_queries",
            "auth_oauth2.key_config.signing_keys",
            "auth_oauth2.oauth_providers",
            "auth_oauth2.resource_servers",
            "auth_oauth2.scope_aliases");

    private static final int IPV6_GROUPS = 8;

    private final String file;
    private final SettingMap into;

    private ClassicFormat(String file, SettingMap into) {
        this.file = file;
        this.into = into;
    }

    /** @param file its name, for the places */
    static void read(String file, ErlangTerm term, SettingMap into, List<String> faults) {
        ClassicFormat format = new ClassicFormat(file, into);
        if (!(term instanceof Sequence applications)) {
            faults.add(file + ":1 this should be a list of applications with their settings");
            return;
        }
        for (ErlangTerm each : applications.elements()) {
            if (each instanceof Tuple pair
                    && pair.elements().size() == 2
                    && pair.elements().get(0) instanceof Atom name
                    && pair.elements().get(1) instanceof Sequence settings) {
                format.application(name.name(), settings, faults);
            } else {
                faults.add(file + ":" + (each instanceof Tuple tuple ? tuple.line() : 1)
                        + " this should be {application, [settings]}");
            }
        }
    }

    private void application(String name, Sequence settings, List<String> faults) {
        String prefix = PREFIXES.getOrDefault(name, name.replaceFirst("^rabbitmq_", "") + ".");
        for (ErlangTerm each : settings.elements()) {
            if (each instanceof Tuple pair && isPair(pair)) {
                String key = prefix + pair.elements().get(0).word();
                String renamed = RENAMED.getOrDefault(key, key);
                clear(renamed);
                OAuthKeys.clearFor(renamed, into);
                try {
                    add(file + ":" + pair.line(), renamed, pair.elements().get(1));
                } catch (IllegalArgumentException e) {
                    faults.add(file + ":" + pair.line() + " " + key + ": " + e.getMessage());
                }
            } else {
                faults.add(file + ":" + (each instanceof Tuple tuple ? tuple.line() : 1) + " a setting of " + name
                        + " should be {key, value}");
            }
        }
    }

    private void clear(String key) {
        // In RabbitMQ this is a setting of its own, ssl_hostname_verification.
        Setting kept = key.matches("auth_(ldap|http)\\.ssl_options") ? into.get(key + ".hostname_verification") : null;
        into.clear(key);
        if (kept != null) {
            into.put(kept);
        }
    }

    private static boolean isPair(Tuple tuple) {
        return tuple.elements().size() == 2 && tuple.elements().get(0) instanceof Atom;
    }

    private void add(String place, String key, ErlangTerm value) {
        if (TERMS.contains(key)) {
            put(place, key, value.source());
        } else if (value.isSimple()) {
            put(place, key, value.word());
        } else if (key.equals("shovel.shovels")) {
            put(place, key, ClassicShovels.json(value));
        } else if (value instanceof Tuple tuple) {
            addTuple(place, key, tuple);
        } else if (value instanceof Sequence list) {
            addList(place, key, list.elements());
        }
    }

    private void addTuple(String place, String key, Tuple tuple) {
        List<ErlangTerm> elements = tuple.elements();
        if (isPair(tuple) && elements.get(0).word().equals("encrypted")) {
            throw new IllegalArgumentException(
                    "encrypted values cannot be read. Write the value itself, or $(VARIABLE) in rabbitmq.conf");
        } else if (key.matches("auth_ldap\\.(dn_lookup|other)_bind") && elements.size() == 2) {
            add(place, key + ".user_dn", elements.get(0));
            add(place, key + ".password", elements.get(1));
        } else if (isPair(tuple)) {
            add(place, key + "." + elements.get(0).word(), elements.get(1));
        } else if (!elements.isEmpty() && elements.get(0) instanceof Sequence first) {
            addList(place, key, first.elements()); // {[nodes], disc}: the type of the nodes says nothing here
        } else {
            put(place, key, joined(elements));
        }
    }

    /** A tuple of numbers is an IP address, also inside another tuple, where a port follows it. */
    private static String joined(List<ErlangTerm> elements) {
        Stream<String> words = elements.stream().map(ClassicFormat::part);
        if (!elements.stream().allMatch(Digits.class::isInstance)) {
            return words.collect(Collectors.joining(":"));
        }
        return elements.size() == IPV6_GROUPS
                ? words.map(each -> Integer.toHexString(Integer.parseInt(each))).collect(Collectors.joining(":"))
                : words.collect(Collectors.joining("."));
    }

    private static String part(ErlangTerm term) {
        return term instanceof Tuple tuple ? joined(tuple.elements()) : term.word();
    }

    private void addList(String place, String key, List<ErlangTerm> elements) {
        if (elements.isEmpty()) {
            put(place, key, "none");
        }
        boolean hasKeys = elements.stream().anyMatch(each -> each instanceof Tuple tuple && isPair(tuple));
        int number = 0;
        for (ErlangTerm each : elements) {
            number++;
            if (hasKeys) {
                add(place, each.isSimple() ? key + "." + each.word() : key, each.isSimple() ? new Atom("true") : each);
            } else if (key.equals("loopback_users") || key.equals("default_user_tags")) {
                put(place, key + "." + each.word(), "true");
            } else {
                add(place, key + "." + number, each);
            }
        }
    }

    private void put(String place, String key, String value) {
        String full = COMPLETED
                .getOrDefault(key, OAuthKeys.inConf(key))
                .replace("prometheus.ssl.ssl_opts.", "prometheus.ssl.");
        boolean isCategory = key.startsWith("log.") && key.indexOf('.', 4) < 0;
        boolean isWithoutLimit = key.equals("consumer_timeout") && value.matches("[a-z]\\w*");
        into.putTerm(new Setting(place, isCategory ? full + ".level" : full, isWithoutLimit ? "0" : value));
    }
}
