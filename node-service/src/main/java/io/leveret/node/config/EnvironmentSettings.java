package io.leveret.node.config;

import io.leveret.model.Causes;
import io.leveret.model.Values;
import io.leveret.model.settings.SecretFile;
import io.leveret.node.bridge.shovel.ShovelDefinition;
import io.leveret.node.bridge.shovel.ShovelFile;
import io.leveret.node.runtime.LocalAddresses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Typed access to environment variables. Blank values count as unset; invalid ones throw {@link ConfigException}. */
public record EnvironmentSettings(Map<String, String> environment) {

    private static final int MAX_SECONDS = 3_600;

    private static final int MIN_SECRET_LENGTH = 16;

    @Nullable
    String optional(String name) {
        String value = environment.get(name);
        return value == null || value.isBlank() ? null : value.strip();
    }

    String string(String name, String fallback) {
        String value = optional(name);
        return value == null ? fallback : value;
    }

    /** Resolves a variable that holds an address or host name to an address of this machine. */
    String localAddress(String name, String fallback) {
        return resolve(name, string(name, fallback));
    }

    /** Like {@link #localAddress}, but accepts a name with several local addresses, and returns the first one. */
    String firstLocalAddress(String name, String fallback) {
        try {
            return LocalAddresses.ofThisMachine().findFirst(string(name, fallback));
        } catch (UnknownHostException e) {
            throw new ConfigException(name + ": " + e.getMessage(), /* isTransient= */ true);
        }
    }

    private static String resolve(String name, String host) {
        try {
            return LocalAddresses.ofThisMachine().find(host);
        } catch (UnknownHostException e) {
            throw new ConfigException(name + ": " + e.getMessage(), /* isTransient= */ true);
        }
    }

    /** Splits a value at commas and whitespace. {@code none} is the empty list. */
    List<String> list(String name, String fallback) {
        String value = string(name, fallback);
        return value.equals("none")
                ? List.of()
                : Stream.of(value.split("[,\\s]+"))
                        .filter(item -> !item.isEmpty())
                        .toList();
    }

    /** Parses a list of ports or address:port pairs, or {@code none}. A bare port binds to {@code LEVERET_BIND}. */
    List<InetSocketAddress> listeners(String name, int fallback) {
        List<InetSocketAddress> listeners = new ArrayList<>();
        for (String entry : list(name, String.valueOf(fallback))) {
            int colon = entry.lastIndexOf(':');
            int port = port(name, entry.substring(colon + 1));
            String address =
                    colon < 0 ? localAddress("LEVERET_BIND", "0.0.0.0") : resolve(name, entry.substring(0, colon));
            listeners.add(new InetSocketAddress(address, port));
        }
        // In Java a wildcard listener binds its port for both IPv4 and IPv6, so a second bind would fail.
        Map<Integer, InetSocketAddress> wildcards = new HashMap<>();
        listeners.stream()
                .filter(address ->
                        !address.isUnresolved() && address.getAddress().isAnyLocalAddress())
                .forEach(address -> wildcards.putIfAbsent(address.getPort(), address));
        return listeners.stream()
                .map(address -> wildcards.getOrDefault(address.getPort(), address))
                .distinct()
                .toList();
    }

    boolean flag(String name) {
        String value = string(name, "false");
        if (!value.equals("true") && !value.equals("false")) {
            throw new ConfigException(name + ": " + Values.invalid("value", value, "true or false"));
        }
        return value.equals("true");
    }

    Duration seconds(String name, int fallback) {
        return seconds(name, fallback, 1, MAX_SECONDS);
    }

    Duration seconds(String name, int fallback, int min, int max) {
        String text = string(name, String.valueOf(fallback));
        return Duration.ofSeconds(parse(name, () -> Values.number("number of seconds", text, min, max)));
    }

    /** Parses a timeout; zero disables it. Rejects small values, which were probably meant as seconds. */
    Duration millis(String name, long fallback, int min) {
        String text = optional(name);
        if (text == null || text.equals("0")) {
            return Duration.ofMillis(text == null ? fallback : 0);
        }
        return Duration.ofMillis(
                parse(name, () -> Values.number("number of milliseconds", text, min, 1000 * MAX_SECONDS)));
    }

    String secret() {
        String file = optional("LEVERET_SECRET_FILE");
        String secret = file == null ? optional("LEVERET_SECRET") : readSecretFile(file);
        if (secret == null || secret.length() < MIN_SECRET_LENGTH) {
            throw new ConfigException("the cluster's secret must have at least " + MIN_SECRET_LENGTH
                    + " characters: set LEVERET_SECRET_FILE or LEVERET_SECRET");
        }
        return secret;
    }

    private static String readSecretFile(String file) {
        try {
            return SecretFile.read(Path.of(file));
        } catch (IOException e) {
            throw new ConfigException("LEVERET_SECRET_FILE: " + Causes.cannotRead(file, e));
        }
    }

    /** Returns the static shovels, defined either inline or in a file. */
    List<ShovelDefinition> shovels() {
        String value = string("LEVERET_SHOVELS", "{}");
        try {
            return value.startsWith("{")
                    ? ShovelFile.read("the configuration", value)
                    : ShovelFile.read(Path.of(value).toAbsolutePath());
        } catch (ShovelFile.InvalidFileException e) {
            throw new ConfigException("LEVERET_SHOVELS: " + e.getMessage());
        }
    }

    /** @param name the setting's name, for error messages */
    static int port(String name, String text) {
        return parse(name, () -> Values.port(text));
    }

    private static int parse(String name, IntSupplier parser) {
        try {
            return parser.getAsInt();
        } catch (IllegalArgumentException e) {
            throw new ConfigException(name + ": " + e.getMessage());
        }
    }
}
