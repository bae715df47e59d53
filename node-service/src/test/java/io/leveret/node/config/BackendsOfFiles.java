package io.leveret.node.config;

import io.leveret.model.settings.RabbitMqSettings;
import io.leveret.node.broker.auth.AuthBackend;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** Opens a backend from RabbitMQ's files, as a node does. */
public record BackendsOfFiles(Path directory, Map<String, String> variables, LongSupplier clock) {
    public AuthBackend open(String name, String conf, String advanced) throws IOException {
        Files.writeString(directory.resolve("rabbitmq.conf"), conf);
        Files.writeString(
                directory.resolve("advanced.config"), "[{rabbitmq_auth_backend_" + name + ", [" + advanced + "]}].");
        Map<String, String> environment = new HashMap<>(variables);
        environment.put("LEVERET_CONFIG_DIR", directory.toString());
        environment.put("LEVERET_AUTH_BACKENDS", name);
        return AuthSettings.read(new EnvironmentSettings(
                        RabbitMqSettings.read(environment, "mq1").environment()))
                .backends()
                .get(name)
                .open(clock);
    }
}
