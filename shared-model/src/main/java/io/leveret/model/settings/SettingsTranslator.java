package io.leveret.model.settings;

import io.leveret.model.ByteSize;
import io.leveret.model.Networks;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Turns settings of RabbitMQ into variables of Leveret, as the catalogue says. */
final class SettingsTranslator {
    private static final String NONE = "none";
    private static final String UNLIMITED = "infinity";
    /** A node takes no higher limit. */
    private static final int MESSAGE_BYTES_MAX = 128 << 20;

    private final Catalogue catalogue = Catalogue.ofKeys();
    private final Map<String, String> variables;
    private final SettingsReport remarks;
    private final Map<String, List<String>> lists = new LinkedHashMap<>();
    private final Set<String> loopbackUsers = new TreeSet<>(Set.of("guest"));
    private final Set<String> tags = new TreeSet<>();

    private final VhostDefaults forVhosts = new VhostDefaults();
    private final List<Setting> writtenForVhosts = new ArrayList<>();
    private final AuthChain authChain = new AuthChain();
    private final OAuthKeys oauth = new OAuthKeys();
    private final PeerDiscoverySettings discovery;
    private boolean hasLoopbackUsers;
    private boolean hasTags;

    SettingsTranslator(Map<String, String> variables, SettingsReport remarks, PeerDiscoverySettings discovery) {
        this.variables = variables;
        this.remarks = remarks;
        this.discovery = discovery;
    }

    void translate(SettingMap settings) {
        for (Setting each : settings.all()) {
            if (settings.isFromTerms(each) && isForeign(each)) {
                passOver(each);
                continue;
            }
            String absolute = each.key().replace(".relative", ".absolute");
            if (!absolute.equals(each.key()) && settings.has(absolute)) {
                remarks.warn(each, "no effect, because " + absolute + " takes precedence");
            } else {
                translate(each);
            }
        }
        lists.forEach((variable, values) -> variables.put(variable, String.join(",", values)));
        vhostDefaults();

        if (hasLoopbackUsers) {
            variables.put("LEVERET_LOOPBACK_USERS", loopbackUsers.isEmpty() ? NONE : String.join(",", loopbackUsers));
        }
        if (hasTags) {
            variables.put("LEVERET_DEFAULT_USER_TAGS", tags.isEmpty() ? NONE : String.join(",", tags));
        }
    }

    /** The catalogue has only those keys of the STOMP plugins that {@code rabbitmq.conf} has, too. */
    private boolean isForeign(Setting setting) {
        return setting.key().matches("(web_)?stomp\\..*")
                ? catalogue.find(setting.key(), setting.value()) == null
                : !catalogue.hasSection(setting.key());
    }

    /** RabbitMQ takes any key in a file of terms, and people tune its insides there. */
    private void passOver(Setting setting) {
        String similar = catalogue.similar(setting.key());
        if (similar == null) {
            remarks.withoutEffect(setting, "Leveret has no such setting");
        } else {
            remarks.warn(setting, "unknown, and without effect; did you mean " + similar + "?");
        }
    }

    private void translate(Setting setting) {
        SettingRule rule = catalogue.find(setting.key(), setting.value());
        if (rule == null) {
            String similar = catalogue.similar(setting.key());
            remarks.fault(setting, "unknown" + (similar == null ? "" : "; did you mean " + similar + "?"));
            return;
        }
        String value;
        try {
            value = ValueType.convert(rule.type(), setting.value());
        } catch (IllegalArgumentException e) {
            remarks.fault(setting, String.valueOf(e.getMessage()));
            return;
        }
        switch (rule.effect()) {
            case SET -> variables.put(rule.detail(), value);
            case ADD ->
                lists.computeIfAbsent(rule.detail(), key -> new ArrayList<>()).add(value);
            case CHANGED -> remarks.warn(setting, rule.detail());
            case NONE -> remarks.withoutEffect(setting, rule.detail());
            case MISSING -> remarks.missing(setting, rule.detail());
            case REFUSED -> remarks.fault(setting, rule.detail());
            default -> own(setting, value, rule.detail());
        }
    }

    private void own(Setting setting, String value, String variable) {
        String key = setting.key();
        if (key.startsWith("cluster_formation.")) {
            discovery.set(setting);
        } else if (key.startsWith("loopback_users")) {
            loopbackUser(key, value);
        } else if (key.startsWith(OAuthKeys.PREFIX)) {
            oauth.add(setting, variable, variables, remarks);
        } else if (key.contains(".versions.")) {
            tlsVersion(setting, variable);
        } else if (variable.equals(AuthChain.CHAIN) || variable.equals(AuthChain.CACHED)) {
            authBackend(setting, variable);
        } else if (variable.equals(VhostDefaults.VARIABLE)) {
            vhostDefault(setting);
        } else if (key.startsWith("default_user_tags.")) {
            hasTags = true;
            change(tags, key.substring(key.indexOf('.') + 1), value);
        } else {
            switch (key) {
                case "distribution.listener.interface" -> clusterInterface(setting, variable);
                case "queue_leader_locator" ->
                    variables.put("LEVERET_QUEUE_MASTER_LOCATOR", value.equals("balanced") ? "min-masters" : value);
                case "ssl_options.verify",
                        "web_stomp.ssl.verify",
                        "management.ssl.verify",
                        "management.listener.ssl_opts.verify" ->
                    variables.put(variable, String.valueOf(value.equals("verify_peer")));

                case "max_message_size" -> messageSize(setting, value, variable);
                case "connection_max", "ranch_connection_max" ->
                    variables.merge(variable, value, SettingsTranslator::lower);
                case "default_queue_type" -> variables.put(variable, value.contains("quorum") ? "quorum" : "classic");
                case "log.file.level" -> variables.putIfAbsent("LEVERET_LOG_LEVEL", value);
                default -> {
                    // The others count in Listeners, or ask for what a node does in any case.
                }
            }
        }
    }

    private void authBackend(Setting setting, String variable) {
        try {
            authChain.put(setting, variable, variables);
        } catch (IllegalArgumentException e) {
            remarks.fault(setting, String.valueOf(e.getMessage()));
        }
    }

    private static String lower(String limit, String other) {
        return other.equals(UNLIMITED) || (!limit.equals(UNLIMITED) && Long.parseLong(limit) < Long.parseLong(other))
                ? limit
                : other;
    }

    private void messageSize(Setting setting, String size, String variable) {
        boolean isTooLarge = ByteSize.parse(size).orElseThrow() > MESSAGE_BYTES_MAX;
        if (isTooLarge) {
            remarks.warn(
                    setting, "messages may have " + MESSAGE_BYTES_MAX + " bytes at most, and larger ones are refused");
        }
        variables.put(variable, isTooLarge ? String.valueOf(MESSAGE_BYTES_MAX) : size);
    }

    private void vhostDefault(Setting setting) {
        try {
            if (setting.value().lines().count() > 1) {
                throw new IllegalArgumentException("the value has several lines");
            }
            forVhosts.put(setting.key(), setting.value());
            writtenForVhosts.add(setting);
        } catch (IllegalArgumentException e) {
            remarks.fault(setting, String.valueOf(e.getMessage()));
        }
    }

    private void vhostDefaults() {
        forVhosts
                .faults()
                .forEach((start, fault) -> writtenForVhosts.stream()
                        .filter(each -> each.key().startsWith(start + "."))
                        .findFirst()
                        .ifPresent(first -> remarks.fault(new Setting(first.place(), start, ""), fault)));
        writtenForVhosts.forEach(each -> variables.merge(
                VhostDefaults.VARIABLE, each.key() + "=" + each.value(), (all, line) -> all + "\n" + line));
    }

    private void loopbackUser(String key, String value) {
        if (!hasLoopbackUsers && value.equals("true")) {
            loopbackUsers.clear(); // a list replaces the default one
        }
        hasLoopbackUsers = true;
        if (value.equals(NONE)) {
            loopbackUsers.clear();
        } else {
            change(loopbackUsers, key.substring(key.indexOf('.') + 1), value);
        }
    }

    private static void change(Set<String> names, String name, String isIn) {
        if (isIn.equals("true")) {
            names.add(name);
        } else {
            names.remove(name);
        }
    }

    /** All addresses are Erlang's default, so the line means no more than its absence. */
    private void clusterInterface(Setting setting, String variable) {
        if (Networks.address(setting.value())
                .filter(InetAddress::isAnyLocalAddress)
                .isPresent()) {
            remarks.withoutEffect(
                    setting, "the inter-node ports listen on one address, that of the host in the node name");
        } else {
            variables.put(variable, setting.value());
        }
    }

    private void tlsVersion(Setting setting, String variable) {
        if (List.of("sslv3", "tlsv1", "tlsv1.1").contains(setting.value())) {
            remarks.missing(setting, "versions before TLS 1.2 are not offered");
        } else {
            lists.computeIfAbsent(variable, key -> new ArrayList<>()).add(setting.value());
        }
    }
}
