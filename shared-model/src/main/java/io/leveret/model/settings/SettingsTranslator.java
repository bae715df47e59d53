package io.leveret.model.settings;

import io.leveret.model.ByteSize;
import io.leveret.model.Networks;
import io.leveret.model.UndecodedText;
import io.leveret.model.definition.QueueType;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Translates RabbitMQ settings into Leveret variables, using the rules in the {@link Catalogue}. */
final class SettingsTranslator {
    private static final String NONE = "none";
    private static final String UNLIMITED = "infinity";
    /** The highest message size limit that a node accepts. */
    private static final int MAX_MESSAGE_BYTES = 128 << 20;

    private final Catalogue catalogue = Catalogue.ofKeys();
    private final Map<String, String> vars;
    private final SettingsReport report;
    private final Map<String, List<String>> listVars = new LinkedHashMap<>();
    private final Set<String> loopbackUsers = new TreeSet<>(Set.of("guest"));
    private final Set<String> tags = new TreeSet<>();

    private final VhostDefaults vhostDefaults = new VhostDefaults();
    private final List<Setting> vhostDefaultSettings = new ArrayList<>();
    private final AuthChain authChain = new AuthChain();
    private final OAuthKeys oauth = new OAuthKeys();
    private final PeerDiscoverySettings discovery;
    private boolean hasLoopbackUsers;
    private boolean hasTags;

    SettingsTranslator(Map<String, String> vars, SettingsReport report, PeerDiscoverySettings discovery) {
        this.vars = vars;
        this.report = report;
        this.discovery = discovery;
    }

    void translate(SettingMap settings) {
        OAuthKeys.prepare(settings, vars, report);
        for (Setting setting : settings.all()) {
            String termKey = settings.termKey(setting);
            if (termKey != null && isUnknown(setting, termKey)) {
                ignoreUnknown(setting, termKey);
                continue;
            }
            warnOfSuspectValue(setting, termKey != null);
            String absoluteKey = setting.key().replace(".relative", ".absolute");
            if (!absoluteKey.equals(setting.key()) && settings.has(absoluteKey)) {
                report.warn(setting, "no effect, because " + absoluteKey + " takes precedence");
            } else {
                translate(setting, termKey != null);
            }
        }
        listVars.forEach((variable, values) -> vars.put(variable, String.join(",", values)));
        applyVhostDefaults();

        if (hasLoopbackUsers) {
            vars.put("LEVERET_LOOPBACK_USERS", loopbackUsers.isEmpty() ? NONE : String.join(",", loopbackUsers));
        }
        if (hasTags) {
            vars.put("LEVERET_DEFAULT_USER_TAGS", tags.isEmpty() ? NONE : String.join(",", tags));
        }
    }

    private void warnOfSuspectValue(Setting setting, boolean isTerm) {
        String source = setting.location() + " " + setting.key();
        // ConfFormat checks the quotes in rabbitmq.conf, and variables are checked before they become settings.
        if (!setting.location().startsWith("RABBITMQ_") && (isTerm || UndecodedText.isIn(setting.value()))) {
            report.warnOfStrayCharacters(source, setting.value());
        }
        if (setting.key().matches(".*pass(word)?") && setting.value().startsWith("encrypted:")) {
            report.warn(setting, "encrypted values cannot be read, so this text is the password. Use $(VARIABLE)");
        }
    }

    /**
     * Returns whether a setting in an Erlang-format file has an unknown key, rather than a malformed value of a known
     * one. For STOMP and MQTT, unknown keys inside a value count as well.
     */
    private boolean isUnknown(Setting setting, String termKey) {
        return catalogue.find(setting.key(), setting.value()) == null
                && (termKey.matches("(web_)?(stomp|mqtt)\\..*") || !catalogue.hasSignificantKey(termKey));
    }

    /** Ignores an unknown key in an Erlang-format file, where RabbitMQ accepts any key for tuning its internals. */
    private void ignoreUnknown(Setting setting, String termKey) {
        String similar = catalogue.findSimilar(catalogue.hasSignificantKey(termKey) ? setting.key() : termKey);
        if (similar == null || similar.equals(termKey)) {
            report.addIgnored(setting, "Leveret has no such setting");
        } else {
            report.warn(setting, "unknown, and without effect; did you mean " + similar + "?");
        }
    }

    private void translate(Setting setting, boolean isTerm) {
        SettingRule rule = catalogue.find(setting.key(), setting.value());
        if (rule == null) {
            String similar = catalogue.findSimilar(setting.key());
            report.addError(setting, "unknown" + (similar == null ? "" : "; did you mean " + similar + "?"));
            return;
        }
        String value;
        try {
            // The types are those of rabbitmq.conf. RabbitMQ does not validate terms, and they have further forms.
            value = isTerm && rule.isInformational()
                    ? setting.value()
                    : ValueType.convert(rule.type(), setting.value());
        } catch (IllegalArgumentException e) {
            report.addError(setting, String.valueOf(e.getMessage()));
            return;
        }
        switch (rule.effect()) {
            case SET -> vars.put(rule.detail(), value);
            case ADD ->
                listVars.computeIfAbsent(rule.detail(), key -> new ArrayList<>())
                        .add(value);
            case CHANGED -> report.warn(setting, rule.detail());
            case NONE -> report.addIgnored(setting, rule.detail());
            case MISSING -> report.addUnsupported(setting, rule.detail());
            case REFUSED -> report.addError(setting, rule.detail());
            default -> translateSpecialCase(setting, value, rule.detail());
        }
    }

    private void translateSpecialCase(Setting setting, String value, String variable) {
        String key = setting.key();
        if (key.startsWith("cluster_formation.")) {
            discovery.set(setting, vars);
        } else if (key.startsWith("loopback_users")) {
            updateLoopbackUsers(key, value);
        } else if (key.startsWith(OAuthKeys.PREFIX)) {
            oauth.add(setting, variable, vars, report);
        } else if (key.contains(".versions.")) {
            addTlsVersion(setting, variable);
        } else if (variable.equals(AuthChain.CHAIN_VARIABLE) || variable.equals(AuthChain.CACHED_BACKEND_VARIABLE)) {
            addAuthBackend(setting, variable);
        } else if (variable.equals(VhostDefaults.VARIABLE)) {
            addVhostDefault(setting);
        } else if (key.startsWith("default_user_tags")) {
            hasTags = true;
            updateMembership(tags, key.substring(key.indexOf('.') + 1), value);
        } else {
            switch (key) {
                case "distribution.listener.interface" -> setClusterInterface(setting, variable);
                case "queue_leader_locator" ->
                    vars.put("LEVERET_QUEUE_MASTER_LOCATOR", value.equals("balanced") ? "min-masters" : value);
                case "ssl_options.verify",
                        "web_stomp.ssl.verify",
                        "web_mqtt.ssl.verify",
                        "management.ssl.verify",
                        "management.listener.ssl_opts.verify" ->
                    vars.put(variable, String.valueOf(value.equals("verify_peer")));

                case "max_message_size" -> setMessageSize(setting, value, variable);
                case "connection_max", "max_connections", "ranch_connection_max" ->
                    vars.merge(variable, value, SettingsTranslator::lowerLimit);
                case "default_queue_type" ->
                    vars.put(
                            variable,
                            (value.contains(QueueType.QUORUM.keyword()) ? QueueType.QUORUM : QueueType.CLASSIC)
                                    .keyword());
                case "mqtt.subscription_ttl" ->
                    vars.putIfAbsent(variable, value.equals("undefined") ? UNLIMITED : value);
                case "anonymous_login_user", "anonymous_login_pass" -> vars.putIfAbsent(variable, value);
                case "log.file.level" -> vars.putIfAbsent("LEVERET_LOG_LEVEL", value);
                default -> {
                    // The remaining keys are handled by ListenerResolver, or request behaviour that is always on.
                }
            }
        }
    }

    private void addAuthBackend(Setting setting, String variable) {
        try {
            authChain.put(setting, variable, vars);
        } catch (IllegalArgumentException e) {
            report.addError(setting, String.valueOf(e.getMessage()));
        }
    }

    private static String lowerLimit(String limit, String other) {
        return other.equals(UNLIMITED) || (!limit.equals(UNLIMITED) && Long.parseLong(limit) < Long.parseLong(other))
                ? limit
                : other;
    }

    private void setMessageSize(Setting setting, String size, String variable) {
        boolean isTooLarge = ByteSize.parse(size).orElseThrow() > MAX_MESSAGE_BYTES;
        if (isTooLarge) {
            report.warn(
                    setting, "messages may have " + MAX_MESSAGE_BYTES + " bytes at most, and larger ones are refused");
        }
        vars.put(variable, isTooLarge ? String.valueOf(MAX_MESSAGE_BYTES) : size);
    }

    private void addVhostDefault(Setting setting) {
        try {
            if (setting.value().lines().count() > 1) {
                throw new IllegalArgumentException("the value has several lines");
            }
            vhostDefaults.put(setting.key(), setting.value());
            vhostDefaultSettings.add(setting);
        } catch (IllegalArgumentException e) {
            report.addError(setting, String.valueOf(e.getMessage()));
        }
    }

    private void applyVhostDefaults() {
        vhostDefaults
                .validate()
                .forEach((keyPrefix, error) -> vhostDefaultSettings.stream()
                        .filter(setting -> setting.key().startsWith(keyPrefix + "."))
                        .findFirst()
                        .ifPresent(first -> report.addError(new Setting(first.location(), keyPrefix, ""), error)));
        vhostDefaultSettings.forEach(setting -> vars.merge(
                VhostDefaults.VARIABLE, setting.key() + "=" + setting.value(), (joined, line) -> joined + "\n" + line));
    }

    private void updateLoopbackUsers(String key, String value) {
        if (!hasLoopbackUsers && value.equals("true")) {
            loopbackUsers.clear(); // an explicit list replaces the default
        }
        hasLoopbackUsers = true;
        if (value.equals(NONE)) {
            loopbackUsers.clear();
        } else {
            updateMembership(loopbackUsers, key.substring(key.indexOf('.') + 1), value);
        }
    }

    private static void updateMembership(Set<String> names, String name, String flagValue) {
        if (flagValue.equals("true")) {
            names.add(name);
        } else {
            names.remove(name);
        }
    }

    /** Sets the inter-node address. The wildcard address is Erlang's default, so it is treated as unset. */
    private void setClusterInterface(Setting setting, String variable) {
        if (Networks.address(setting.value())
                .filter(InetAddress::isAnyLocalAddress)
                .isPresent()) {
            report.addIgnored(setting, "the inter-node ports listen on one address, that of the host in the node name");
        } else {
            vars.put(variable, setting.value());
        }
    }

    private void addTlsVersion(Setting setting, String variable) {
        if (List.of("sslv3", "tlsv1", "tlsv1.1").contains(setting.value())) {
            report.addUnsupported(setting, "versions before TLS 1.2 are not offered");
        } else {
            listVars.computeIfAbsent(variable, key -> new ArrayList<>()).add(setting.value());
        }
    }
}
