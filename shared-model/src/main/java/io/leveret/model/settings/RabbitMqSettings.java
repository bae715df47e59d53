package io.leveret.model.settings;

import io.leveret.model.Plugins;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings of RabbitMQ that a process finds when it starts, as variables of Leveret. They come from these places, and
 * a later one wins:
 *
 * <ol>
 *   <li>{@code rabbitmq.conf} or {@code rabbitmq.config}
 *   <li>{@code conf.d/*.conf}, by name
 *   <li>{@code advanced.config}
 *   <li>{@code rabbitmq-env.conf}
 *   <li>the environment variables {@code RABBITMQ_*}
 *   <li>the environment variables {@code LEVERET_*}
 * </ol>
 *
 * @param environment all variables of the process, with those that come from the settings of RabbitMQ
 * @param remarks lines for the log: settings without effect, and functions that Leveret does not have
 */
public record RabbitMqSettings(Map<String, String> environment, List<String> remarks) {
    private static final String NAME = "LEVERET_NODE_NAME";
    private static final String MEMBERS = "LEVERET_INITIAL_MEMBERS";
    private static final String INTERFACE = "LEVERET_CLUSTER_INTERFACE";
    private static final int SECRET_LENGTH_USUAL = 16;

    /**
     * Reads the files and variables. Blocks while it reads.
     *
     * @param host name of this machine, with its domain if that is known
     * @throws InvalidSettingsException names each setting that is unknown, malformed or refused
     */
    public static RabbitMqSettings read(Map<String, String> environment, String host) {
        return read(environment, host, variables -> List.of());
    }

    /**
     * Reads the files and variables. A fault that only STOMP has turns STOMP off, with a remark: release 1.0.0 ignored its plugins,
     * so their settings must not keep an upgraded node from starting.
     *
     * @param stompFaults finds further faults of STOMP in the variables
     */
    public static RabbitMqSettings read(
            Map<String, String> environment, String host, Function<Map<String, String>, List<String>> stompFaults) {
        SettingsReport remarks = new SettingsReport();
        RabbitMqSettings settings = collect(environment, host, remarks);
        if (Plugins.optionalIn(settings.environment).isEmpty()) {
            return settings.unless(remarks.faults());
        }
        List<String> faults = remarks.faults().isEmpty() ? stompFaults.apply(settings.environment) : remarks.faults();
        return faults.isEmpty() ? settings : withoutStomp(environment, host, faults);
    }

    private static RabbitMqSettings withoutStomp(Map<String, String> environment, String host, List<String> faults) {
        Map<String, String> off = new HashMap<>(environment);
        Plugins.OPTIONAL.values().forEach(each -> off.put(each, "false"));
        SettingsReport remarks = new SettingsReport();
        RabbitMqSettings rest = collect(off, host, remarks).unless(remarks.faults());
        Stream<String> reasons =
                faults.stream().map(each -> "STOMP stays off until you correct this and restart the node: " + each);
        return new RabbitMqSettings(
                rest.environment, Stream.concat(reasons, rest.remarks.stream()).toList());
    }

    private RabbitMqSettings unless(List<String> faults) {
        if (!faults.isEmpty()) {
            throw new InvalidSettingsException(faults);
        }
        return this;
    }

    /**
     * The variables, without the settings that {@link #read} refuses. The command line uses them, because it must reach a node
     * that runs while somebody edits its files.
     */
    public static Map<String, String> readUsable(Map<String, String> environment, String host) {
        return collect(environment, host, new SettingsReport()).environment();
    }

    /** The name of this machine, after which its node is named. It is {@code localhost} if that name has no address. */
    public static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "localhost";
        }
    }

    private static RabbitMqSettings collect(Map<String, String> environment, String host, SettingsReport remarks) {
        boolean isAbsent = environment.keySet().stream()
                .noneMatch(each -> each.startsWith("RABBITMQ_")
                        || Set.of(
                                        SettingFiles.FOLDER,
                                        StateDirectory.VARIABLE,
                                        PeerDiscoverySettings.JOIN,
                                        PeerDiscoverySettings.DNS)
                                .contains(each));
        if (isAbsent) {
            return new RabbitMqSettings(Map.copyOf(environment), List.of());
        }
        return translate(EnvFile.addTo(environment, host, remarks), host, remarks);
    }

    private static RabbitMqSettings translate(Map<String, String> environment, String host, SettingsReport remarks) {
        SettingMap settings = new SettingMap();
        Map<String, String> variables = new HashMap<>();
        SettingFiles files = new SettingFiles(environment, settings, remarks);
        files.read();
        RabbitMqVariableReader names = new RabbitMqVariableReader(environment, settings, variables, remarks);
        names.read();

        boolean isLongName = RabbitMqVariableReader.isYes(environment.getOrDefault("RABBITMQ_USE_LONGNAME", ""));
        PeerDiscoverySettings discovery = new PeerDiscoverySettings(host, isLongName, remarks);
        ListenerResolver listeners = new ListenerResolver(environment, settings, variables, remarks);
        Path file = files.plugins();
        List<String> plugins = file == null ? List.of() : names.plugins(file);
        listeners.dropKeysOfDisabledPlugins();
        listeners.preferServedAdminPort();
        new SettingsTranslator(variables, remarks, discovery).translate(settings);
        listeners.complete();
        if (file != null) {
            listeners.warnOfMetricsWithout(plugins, String.valueOf(file.getFileName()));
        }
        identify(environment, variables, discovery);
        String cookie =
                environment.getOrDefault("RABBITMQ_ERLANG_COOKIE", environment.getOrDefault("RABBITMQ_ERL_COOKIE", ""));
        if (!cookie.isBlank() && cookie.strip().length() < SECRET_LENGTH_USUAL) {
            remarks.warnings()
                    .add("RABBITMQ_ERLANG_COOKIE: it has fewer than " + SECRET_LENGTH_USUAL
                            + " characters, and anyone who guesses it controls the cluster");
        }
        environment.forEach((name, value) -> {
            if (!value.isBlank()) {
                variables.put(name, value);
            }
        });
        remarks.checkClusterTls(variables);
        warnOfUnusedBackends(settings, variables, remarks);
        StateDirectory.complete(variables, remarks);
        return new RabbitMqSettings(Map.copyOf(variables), remarks.lines());
    }

    /** The keys of a backend that is not in the chain let nobody in, so a wrong one need not stop the node. */
    private static void warnOfUnusedBackends(
            SettingMap settings, Map<String, String> variables, SettingsReport remarks) {
        String chain = variables
                .getOrDefault(AuthChain.CHAIN, "")
                .replace("cache", "cache " + variables.getOrDefault(AuthChain.CACHED, ""));
        for (String each : List.of("cache", "ldap", "http", "oauth2")) {
            if (settings.hasAny("auth_" + each) && !chain.contains(each)) {
                remarks.ignoreSection("auth_" + each, "no effect, because auth_backends does not name " + each);
            }
        }
        // Single sign-on replaces the password form, so it would lock everybody out.
        if (settings.has("management.oauth_enabled")
                && !chain.contains("oauth2")
                && variables.remove("LEVERET_ADMIN_OAUTH_ENABLED", "true")) {
            remarks.warnings().add("management.oauth_enabled: no effect, because auth_backends does not name oauth2");
        }
    }

    /** Sets the name of this node, and the members of its cluster, unless Leveret's own variables do. */
    private static void identify(
            Map<String, String> environment, Map<String, String> variables, PeerDiscoverySettings discovery) {
        if (!environment.getOrDefault(MEMBERS, "").isBlank()) {
            return;
        }
        String given = environment.getOrDefault("RABBITMQ_NODENAME", environment.get("RABBITMQ_NODE_NAME"));
        String own = environment.getOrDefault(NAME, "");
        String self = own.isBlank() ? discovery.nodeName(given == null || given.isBlank() ? null : given) : own;
        List<String> members = discovery.members(self, variables);
        if (own.isBlank()) {
            variables.put(NAME, self);
        }
        String contact =
                environment.getOrDefault("RABBITMQ_CLUSTER_NODE_NAME", "").strip();
        if (!contact.isEmpty() && !contact.equals(self)) {
            variables.put(PeerDiscoverySettings.JOIN, PeerDiscoverySettings.host(contact));
        }
        boolean isLooking = members.size() > 1
                || Stream.of(PeerDiscoverySettings.JOIN, PeerDiscoverySettings.DNS)
                        .anyMatch(each -> variables.containsKey(each) || environment.containsKey(each));
        if (isLooking || own.isBlank()) {
            variables.put(
                    MEMBERS,
                    (members.isEmpty() ? List.of(self) : members)
                            .stream()
                                    .map(each -> each + "=" + PeerDiscoverySettings.host(each))
                                    .collect(Collectors.joining(",")));
            variables.putIfAbsent(INTERFACE, PeerDiscoverySettings.host(self));
        }
    }
}
