package io.leveret.model.settings;

import io.leveret.model.Plugins;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The RabbitMQ settings found at startup, translated into Leveret variables. They are read from the following sources,
 * and later ones take precedence:
 *
 * <ol>
 * <li>{@code rabbitmq.conf} or {@code rabbitmq.config}
 * <li>{@code conf.d/*.conf}, by name
 * <li>{@code advanced.config}
 * <li>{@code rabbitmq-env.conf}
 * <li>the environment variables {@code RABBITMQ_*}
 * <li>the environment variables {@code LEVERET_*}
 * </ol>
 *
 * @param environment all variables of the process, including those translated from RabbitMQ settings
 * @param remarks log messages about settings that have no effect and unsupported features
 */
public record RabbitMqSettings(Map<String, String> environment, List<String> remarks) {
    private static final String NODE_NAME_VARIABLE = "LEVERET_NODE_NAME";
    private static final String MEMBERS_VARIABLE = "LEVERET_INITIAL_MEMBERS";
    private static final String INTERFACE_VARIABLE = "LEVERET_CLUSTER_INTERFACE";
    private static final int RECOMMENDED_SECRET_LENGTH = 16;

    /**
     * Reads the configuration files and variables. Performs blocking I/O.
     *
     * @param host this machine's host name, with its domain if known
     * @throws InvalidSettingsException listing every setting that is unknown, malformed or unsupported
     */
    public static RabbitMqSettings read(Map<String, String> env, String host) {
        return read(env, host, vars -> List.of());
    }

    /**
     * Reads the configuration files and variables. An error that affects only STOMP or MQTT disables that protocol with
     * a warning: earlier releases ignored their plugins, so their settings must not stop an upgraded node.
     *
     * @param validator returns additional errors of the protocols that the variables enable
     */
    public static RabbitMqSettings read(
            Map<String, String> env, String host, Function<Map<String, String>, List<String>> validator) {
        SettingsReport report = new SettingsReport();
        RabbitMqSettings settings = collect(env, host, report);
        if (settings.findErrors(report, validator).isEmpty()) {
            return settings;
        }
        List<OptionalProtocol> invalid = new ArrayList<>();
        List<String> remarks = new ArrayList<>();
        for (OptionalProtocol protocol : OptionalProtocol.values()) {
            Map<String, String> alone = OptionalProtocol.disable(env, EnumSet.complementOf(EnumSet.of(protocol)));
            SettingsReport ownReport = new SettingsReport();
            for (String error : collect(alone, host, ownReport).findErrors(ownReport, validator)) {
                invalid.add(protocol);
                remarks.add(protocol + " stays off until you correct this and restart the node: " + error);
            }
        }
        SettingsReport finalReport = new SettingsReport();
        RabbitMqSettings usable = collect(OptionalProtocol.disable(env, invalid), host, finalReport)
                .requireNoErrors(finalReport.errors());
        remarks.addAll(usable.remarks);
        return new RabbitMqSettings(usable.environment, List.copyOf(remarks));
    }

    private List<String> findErrors(SettingsReport report, Function<Map<String, String>, List<String>> validator) {
        return report.errors().isEmpty() && !Plugins.optionalIn(environment).isEmpty()
                ? validator.apply(environment)
                : report.errors();
    }

    private RabbitMqSettings requireNoErrors(List<String> errors) {
        if (!errors.isEmpty()) {
            throw new InvalidSettingsException(errors);
        }
        return this;
    }

    /** Returns the variables, skipping invalid settings, so that the CLI works while the files are being edited. */
    public static Map<String, String> readUsable(Map<String, String> env, String host) {
        return collect(env, host, new SettingsReport()).environment();
    }

    /** Returns this machine's host name, or {@code localhost} if it does not resolve. See also {@link NodeHost}. */
    public static String hostName() {
        LocalHost host = LocalHost.lookUp();
        return host.isResolvable() ? host.name() : "localhost";
    }

    private static RabbitMqSettings collect(Map<String, String> env, String host, SettingsReport report) {
        boolean hasNoRabbitMqSettings = env.keySet().stream()
                .noneMatch(name -> name.startsWith("RABBITMQ_")
                        || Set.of(
                                        SettingFiles.DIR_VARIABLE,
                                        StateDirectory.VARIABLE,
                                        PeerDiscoverySettings.JOIN_VARIABLE,
                                        PeerDiscoverySettings.DNS_VARIABLE)
                                .contains(name));
        Map<String, String> given = hasNoRabbitMqSettings ? env : EnvFile.addTo(env, host, report);
        new TreeMap<>(given).forEach((name, value) -> {
            if (name.matches("(LEVERET|RABBITMQ)_.*") && !name.matches("LEVERET_SECRET|.*_COOKIE")) {
                report.warnOfStrayCharacters(name, value);
            }
        });
        Map<String, String> vars = hasNoRabbitMqSettings ? given : translate(given, host, report);
        SecretFile.warning(vars).ifPresent(report.warnings()::add);
        return new RabbitMqSettings(Map.copyOf(vars), report.lines());
    }

    private static Map<String, String> translate(Map<String, String> env, String host, SettingsReport report) {
        SettingMap settings = new SettingMap();
        Map<String, String> vars = new HashMap<>();
        SettingFiles files = new SettingFiles(env, settings, report);
        files.read();
        RabbitMqVariableReader reader = new RabbitMqVariableReader(env, settings, vars, report);
        reader.read();

        boolean isLongName = RabbitMqVariableReader.isTruthy(env.getOrDefault("RABBITMQ_USE_LONGNAME", ""));
        PeerDiscoverySettings discovery = new PeerDiscoverySettings(host, isLongName, report);
        ListenerResolver listeners = new ListenerResolver(env, settings, vars, report);
        Path file = files.pluginsFile();
        List<String> plugins = file == null ? List.of() : reader.readPlugins(file);
        listeners.dropKeysOfDisabledPlugins();
        listeners.preferServedAdminPort();
        new SettingsTranslator(vars, report, discovery).translate(settings);
        listeners.resolve();
        if (file != null) {
            listeners.warnIfMetricsPluginMissing(plugins, String.valueOf(file.getFileName()));
        }
        resolveIdentity(env, vars, discovery);
        String cookie = env.getOrDefault("RABBITMQ_ERLANG_COOKIE", env.getOrDefault("RABBITMQ_ERL_COOKIE", ""));
        if (!cookie.isBlank() && cookie.strip().length() < RECOMMENDED_SECRET_LENGTH) {
            report.warnings()
                    .add("RABBITMQ_ERLANG_COOKIE: it has fewer than " + RECOMMENDED_SECRET_LENGTH
                            + " characters, and anyone who guesses it controls the cluster");
        }
        env.forEach((name, value) -> {
            if (!value.isBlank()) {
                vars.put(name, value);
            }
        });
        report.checkClusterTls(vars);
        warnUnusedBackends(settings, vars, report);
        StateDirectory.applyDefaults(vars, report);
        PortRegistry.apply(vars);
        return vars;
    }

    /** Downgrades configuration errors to warnings for auth backends that {@code auth_backends} does not list. */
    private static void warnUnusedBackends(SettingMap settings, Map<String, String> vars, SettingsReport report) {
        String chain = vars.getOrDefault(AuthChain.CHAIN_VARIABLE, "")
                .replace("cache", "cache " + vars.getOrDefault(AuthChain.CACHED_BACKEND_VARIABLE, ""));
        for (String backend : List.of("cache", "ldap", "http", "oauth2")) {
            if (settings.hasKeyOrSubkey("auth_" + backend) && !chain.contains(backend)) {
                report.ignoreSection("auth_" + backend, "no effect, because auth_backends does not name " + backend);
            }
        }
        boolean hasLdapTls = Stream.of("LEVERET_LDAP_USE_SSL", "LEVERET_LDAP_USE_STARTTLS")
                .anyMatch(name -> vars.getOrDefault(name, "").strip().equals("true"));
        if (!hasLdapTls && !report.errorsIn("auth_ldap.ssl_options").isEmpty()) {
            report.ignoreSection("auth_ldap.ssl_options", "no effect, because neither use_ssl nor use_starttls is set");
        }
        // Single sign-on replaces the password form, so disable it if there is no oauth2 backend to log in with.
        if (settings.has("management.oauth_enabled")
                && !chain.contains("oauth2")
                && vars.remove("LEVERET_ADMIN_OAUTH_ENABLED", "true")) {
            report.warnings().add("management.oauth_enabled: no effect, because auth_backends does not name oauth2");
        }
    }

    /** Sets the node name and the cluster members, unless Leveret's own variables already do. */
    private static void resolveIdentity(
            Map<String, String> env, Map<String, String> vars, PeerDiscoverySettings discovery) {
        if (!env.getOrDefault(MEMBERS_VARIABLE, "").isBlank()) {
            return;
        }
        String rabbitMqName = env.getOrDefault("RABBITMQ_NODENAME", env.get("RABBITMQ_NODE_NAME"));
        String leveretName = env.getOrDefault(NODE_NAME_VARIABLE, "");
        String localNode = leveretName.isBlank()
                ? discovery.nodeName(rabbitMqName == null || rabbitMqName.isBlank() ? null : rabbitMqName)
                : leveretName;
        List<String> members = discovery.members(localNode, vars);
        if (leveretName.isBlank()) {
            vars.put(NODE_NAME_VARIABLE, localNode);
        }
        String seedNode = env.getOrDefault("RABBITMQ_CLUSTER_NODE_NAME", "").strip();
        if (!seedNode.isEmpty() && !seedNode.equals(localNode)) {
            vars.put(PeerDiscoverySettings.JOIN_VARIABLE, PeerDiscoverySettings.host(seedNode));
        }
        boolean usesDiscovery = members.size() > 1
                || Stream.of(PeerDiscoverySettings.JOIN_VARIABLE, PeerDiscoverySettings.DNS_VARIABLE)
                        .anyMatch(name -> vars.containsKey(name) || env.containsKey(name));
        if (usesDiscovery || leveretName.isBlank()) {
            vars.put(
                    MEMBERS_VARIABLE,
                    (members.isEmpty() ? List.of(localNode) : members)
                            .stream()
                                    .map(name -> name + "=" + PeerDiscoverySettings.host(name))
                                    .collect(Collectors.joining(",")));
            vars.putIfAbsent(INTERFACE_VARIABLE, PeerDiscoverySettings.host(localNode));
        }
    }
}
