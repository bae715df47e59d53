package io.leveret.system.auth;

import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import tools.jackson.databind.json.JsonMapper;

/**
 * RabbitMQ's configuration files, from which either broker starts. Their definitions have the internal administrator guest, and
 * what the probes need, so that no login is needed to set up a test.
 */
public final class BrokerFiles {
    private final String conf;
    private final List<String> plugins = new ArrayList<>(List.of("rabbitmq_management"));
    private final Map<String, Set<Map<String, Object>>> definitions = new TreeMap<>();
    private final Map<String, String> variables = new TreeMap<>(Map.of("LEVERET_BIND", "127.0.0.1"));
    private String advanced = "[].";

    /** @param conf the lines of rabbitmq.conf, without listeners */
    public BrokerFiles(String conf) {
        this.conf = conf;
        withUser("guest", "guest", "administrator", ".*");
    }

    /** @param text all of advanced.config */
    public BrokerFiles withAdvanced(String text) {
        advanced = text;
        return this;
    }

    /** Plugins besides rabbitmq_management. */
    public BrokerFiles withPlugins(String... names) {
        plugins.addAll(List.of(names));
        return this;
    }

    /** A setting of Leveret that has no key in RabbitMQ's files. */
    public BrokerFiles withVariable(String name, String value) {
        variables.put(name, value);
        return this;
    }

    /** An internal user, with one pattern for all three permissions in the vhost "/". */
    public BrokerFiles withUser(String name, String password, String tags, String pattern) {
        define("vhosts", Map.of("name", "/"));
        define("users", Map.of("name", name, "password", password, "tags", tags));
        define(
                "permissions",
                Map.of("user", name, "vhost", "/", "configure", pattern, "write", pattern, "read", pattern));
        return this;
    }

    /** Defines the vhosts, queues and exchanges that these probes use. */
    public BrokerFiles withObjectsOf(List<Probe> probes) {
        for (Probe each : probes) {
            define("vhosts", Map.of("name", each.vhost()));
            if (!each.queue().isEmpty()) {
                define("queues", resource(each.vhost(), each.queue(), "classic"));
            }
            if (!each.exchange().isEmpty() && !each.exchange().startsWith("amq.")) {
                define("exchanges", resource(each.vhost(), each.exchange(), Probe.typeOf(each.exchange())));
            }
        }
        return this;
    }

    private static Map<String, Object> resource(String vhost, String name, String type) {
        return Map.of(
                "vhost",
                vhost,
                "name",
                name,
                "type",
                type,
                "durable",
                true,
                "auto_delete",
                false,
                "arguments",
                Map.of());
    }

    private void define(String section, Map<String, Object> entry) {
        definitions.computeIfAbsent(section, key -> new LinkedHashSet<>()).add(entry);
    }

    /** Writes the files under their usual names into a new directory, and returns it. */
    public Path write() throws IOException {
        Path directory = Files.createTempDirectory(
                Files.createDirectories(BrokerCluster.HOME.resolve("system-tests/target/clusters")), "files-");
        Path json = Files.writeString(
                directory.resolve("definitions.json"), new JsonMapper().writeValueAsString(definitions));
        Files.writeString(directory.resolve("rabbitmq.conf"), conf + "\nload_definitions = " + json + "\n");
        Files.writeString(directory.resolve("advanced.config"), advanced + "\n");
        Files.writeString(directory.resolve("enabled_plugins"), "[" + String.join(", ", plugins) + "].\n");
        return directory;
    }

    /** Starts one node of Leveret from these files, and waits until it is usable. An admin reads them, too. */
    public Cluster startLeveret(String name, boolean hasAdmin) throws IOException, InterruptedException {
        Map<String, String> settings = new TreeMap<>(variables);
        settings.put(Cluster.CONFIG_DIR, write().toString());
        return hasAdmin ? Cluster.start(name, 1, settings) : Cluster.startWithoutAdmin(name, 1, settings);
    }
}
