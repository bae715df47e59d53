package io.leveret.model.settings;

import io.leveret.model.Causes;
import io.leveret.model.Plugins;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the environment variables of RabbitMQ and its images. Most of them win over the files. */
final class RabbitMqVariableReader {
    private static final String PREFIX = "RABBITMQ_";
    private static final String FROM_FILE = "_FILE";
    private static final List<String> DISCOVERY_PLUGINS =
            List.of("rabbitmq_peer_discovery_k8s", "rabbitmq_peer_discovery_common");

    private final Map<String, String> environment;
    private final SettingMap settings;
    private final Map<String, String> variables;
    private final SettingsReport remarks;
    private final Catalogue catalogue = Catalogue.ofVariables();

    /** @param variables receives the variables of Leveret that have no key in {@code rabbitmq.conf} */
    RabbitMqVariableReader(
            Map<String, String> environment,
            SettingMap settings,
            Map<String, String> variables,
            SettingsReport remarks) {
        this.environment = environment;
        this.settings = settings;
        this.variables = variables;
        this.remarks = remarks;
    }

    /** {@code RABBITMQ_DEFAULT_*} win over the shorter names, which applications use for their own login, too. */
    void read() {
        environment.keySet().stream()
                .sorted(Comparator.comparing((String name) -> name.startsWith(PREFIX + "DEFAULT_"))
                        .thenComparing(Comparator.naturalOrder()))
                .filter(each -> each.startsWith(PREFIX))
                .forEach(name -> {
                    SettingRule rule = catalogue.all().get(name);
                    String base =
                            name.endsWith(FROM_FILE) ? name.substring(0, name.length() - FROM_FILE.length()) : name;
                    String value = given(name);
                    if (value == null) {
                        return;
                    }
                    if (rule != null) {
                        apply(rule, name, value);
                    } else if (!base.equals(name) && catalogue.all().containsKey(base) && given(base) == null) {
                        String content = content(name, value);
                        if (content != null) {
                            apply(catalogue.all().get(base), base, content);
                        }
                    }
                    // Other names are not settings: Docker and Kubernetes make variables for a service called rabbitmq.
                });
        listener();
        definitions();
        tls();
        optionalClientCertificate();
    }

    private @Nullable String content(String name, String file) {
        try {
            return Files.readString(Path.of(file)).stripTrailing();
        } catch (IOException e) {
            remarks.faults().add(name + ": " + Causes.cannotRead(file, e));
            return null;
        }
    }

    private void apply(SettingRule rule, String name, String value) {
        Setting setting = new Setting(name, name, value);
        switch (rule.effect()) {
            case KEY -> {
                // A relative limit also overrides an absolute one in a file.
                settings.clear(
                        rule.detail().replace(".relative", ".absolute"),
                        each -> !each.place().startsWith(PREFIX));
                put(name, rule.detail(), value);
            }
            case SET -> variables.put(rule.detail(), value);
            case NONE -> remarks.withoutEffect(setting, rule.detail());
            case MISSING -> remarks.missing(setting, rule.detail());
            default -> own(name, value);
        }
    }

    private void put(String place, String key, String value) {
        settings.put(new Setting(place, key, value));
    }

    private void own(String name, String value) {
        switch (name) {
            case "RABBITMQ_ERLANG_COOKIE", "RABBITMQ_ERL_COOKIE" ->
                variables.put("LEVERET_SECRET", Cookie.secret(value));
            case "RABBITMQ_VM_MEMORY_HIGH_WATERMARK" -> {
                settings.clear("vm_memory_high_watermark");
                put(name, "vm_memory_high_watermark." + (value.contains(".") ? "relative" : "absolute"), value);
            }
            case "RABBITMQ_SSL_FAIL_IF_NO_PEER_CERT" ->
                put(
                        name,
                        "ssl_options.fail_if_no_peer_cert",
                        isYes(value) ? "true" : value.strip().matches("(?i)no|0") ? "false" : value);
            case "RABBITMQ_MANAGEMENT_ALLOW_WEB_ACCESS" -> {
                if (isYes(value)) {
                    put(name, "loopback_users", "none");
                }
            }
            case "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS", "RABBITMQ_SERVER_START_ARGS" ->
                ErlangArguments.read(new Setting(name, name, value), settings, variables, remarks);
            case "RABBITMQ_PLUGINS", "RABBITMQ_ENABLED_PLUGINS" ->
                List.of(value.split("[,;\\s]+")).forEach(each -> plugin(name, each));
            default -> {
                // These are read where they are needed.
            }
        }
    }

    /** As in RabbitMQ, these variables only describe the listener of a node whose files name none. */
    private void listener() {
        String port = first("RABBITMQ_NODE_PORT", "RABBITMQ_NODE_PORT_NUMBER");
        String address = given("RABBITMQ_NODE_IP_ADDRESS");
        if (port == null && address == null) {
            return;
        }
        String portName = given("RABBITMQ_NODE_PORT") == null ? "RABBITMQ_NODE_PORT_NUMBER" : "RABBITMQ_NODE_PORT";
        String prefix = address == null || address.equals("auto") ? "" : address + ":";
        if (!settings.hasAny("listeners.tcp")) {
            String name = port == null ? "RABBITMQ_NODE_IP_ADDRESS" : portName;
            put(name, "listeners.tcp.default", prefix + (port == null ? "5672" : port));
            return;
        }
        if (port != null) {
            remarks.withoutEffect(new Setting(portName, portName, ""), "listeners.tcp takes precedence");
        }
        if (!prefix.isEmpty()) {
            String warning = "RABBITMQ_NODE_IP_ADDRESS: ignored, because listeners.tcp takes precedence."
                    + " A port without an address there defaults to all addresses: write " + prefix + "PORT";
            remarks.warnings().add(warning);
        }
    }

    private void definitions() {
        String file = given("RABBITMQ_DEFINITIONS_FILE");
        if (isYes(environment.getOrDefault("RABBITMQ_LOAD_DEFINITIONS", ""))) {
            put("RABBITMQ_DEFINITIONS_FILE", "load_definitions", file == null ? "/app/load_definition.json" : file);
        }
    }

    /** The images open the port with TLS, and only that, when they get a certificate. */
    private void tls() {
        if (first("RABBITMQ_SSL_CERTFILE", "RABBITMQ_SSL_CERTFILE_FILE") != null) {
            settings.clear("listeners.tcp");
            put("RABBITMQ_SSL_CERTFILE", "listeners.tcp", "none");
            if (!settings.hasAny("listeners.ssl")) {
                put("RABBITMQ_SSL_CERTFILE", "listeners.ssl.default", "5671");
            }
        }
    }

    /** Of the images of RabbitMQ 3.13, only Bitnami's reads this variable, and it demands no certificate by default. */
    private void optionalClientCertificate() {
        String key = "ssl_options.fail_if_no_peer_cert";
        if (first("RABBITMQ_SSL_VERIFY", "RABBITMQ_SSL_VERIFY_FILE") != null && !settings.has(key)) {
            put("RABBITMQ_SSL_VERIFY", key, "false");
        }
    }

    /** The plugins in the file {@code enabled_plugins}. */
    List<String> plugins(Path file) {
        List<String> plugins = EnabledPlugins.read(file, remarks);
        plugins.forEach(each -> plugin(String.valueOf(file.getFileName()), each));
        return plugins;
    }

    private void plugin(String place, String name) {
        if (Plugins.OPTIONAL.containsKey(name)) {
            Plugins.optionalAmong(List.of(name)).forEach(each -> variables.put(Plugins.OPTIONAL.get(each), "true"));
        } else if (!name.isEmpty() && !Plugins.BUILT_IN.contains(name) && !DISCOVERY_PLUGINS.contains(name)) {
            remarks.missing(new Setting(place, place, name), "Leveret does not have the plugin " + name);
        }
    }

    static boolean isYes(String value) {
        return value.strip().matches("(?i)yes|true|1");
    }

    private @Nullable String first(String name, String other) {
        String value = given(name);
        return value == null ? given(other) : value;
    }

    private @Nullable String given(String name) {
        String value = environment.get(name);
        return value == null || value.isBlank() ? null : value;
    }
}
