package io.leveret.node.config;

import io.leveret.model.Causes;
import io.leveret.model.Values;
import io.leveret.node.bridge.shovel.ShovelDefinition;
import io.leveret.node.bridge.shovel.ShovelFile;
import io.leveret.node.runtime.LocalAddresses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Typed access to environment variables. A blank value counts as none. Each method throws a {@link ConfigException}
 * when the value is not of its type or range.
 */
public record EnvironmentSettings(Map<String, String> environment) {

    private static final int SECONDS_MAX = 3_600;

    private static final int SECRET_LENGTH_MIN = 16;

    @Nullable
    String given(String name) {
        String value = environment.get(name);
        return value == null || value.isBlank() ? null : value.strip();
    }

    String text(String name, String fallback) {
        String value = given(name);
        return value == null ? fallback : value;
    }

    /** An address of this machine. The variable holds the address or a host name. */
    String ownAddress(String name, String fallback) {
        return own(name, text(name, fallback));
    }

    /** As {@link #ownAddress}, but the name may have several addresses here. */
    String firstOwnAddress(String name, String fallback) {
        try {
            return LocalAddresses.ofThisMachine().findFirst(text(name, fallback));
        } catch (UnknownHostException e) {
            throw new ConfigException(name + ": " + e.getMessage());
        }
    }

    private static String own(String name, String host) {
        try {
            return LocalAddresses.ofThisMachine().find(host);
        } catch (UnknownHostException e) {
            throw new ConfigException(name + ": " + e.getMessage());
        }
    }

    /** The words of a list with commas or spaces between them; {@code none} is a list without any. */
    List<String> words(String name, String fallback) {
        String value = text(name, fallback);
        return value.equals("none")
                ? List.of()
                : Stream.of(value.split("[,\\s]+"))
                        .filter(each -> !each.isEmpty())
                        .toList();
    }

    /**
     * The addresses to listen on: ports, or addresses with a port, with commas between them; {@code none} for none. A port
     * alone is one on {@code LEVERET_BIND}.
     */
    List<InetSocketAddress> listeners(String name, int fallback) {
        List<InetSocketAddress> listeners = new ArrayList<>();
        for (String each : words(name, String.valueOf(fallback))) {
            int colon = each.lastIndexOf(':');
            int port = port(name, each.substring(colon + 1));
            String address = colon < 0 ? ownAddress("LEVERET_BIND", "0.0.0.0") : own(name, each.substring(0, colon));
            listeners.add(new InetSocketAddress(address, port));
        }
        // In Java a listener on all addresses takes its port for IPv4 and IPv6, so a second one could not have it.
        Map<Integer, InetSocketAddress> onAll = new HashMap<>();
        listeners.stream()
                .filter(each -> !each.isUnresolved() && each.getAddress().isAnyLocalAddress())
                .forEach(each -> onAll.putIfAbsent(each.getPort(), each));
        return listeners.stream()
                .map(each -> onAll.getOrDefault(each.getPort(), each))
                .distinct()
                .toList();
    }

    boolean flag(String name) {
        String value = text(name, "false");
        if (!value.equals("true") && !value.equals("false")) {
            throw new ConfigException(name + ": " + Values.invalid("value", value, "true or false"));
        }
        return value.equals("true");
    }

    Duration seconds(String name, int fallback) {
        return seconds(name, fallback, 1, SECONDS_MAX);
    }

    Duration seconds(String name, int fallback, int least, int most) {
        String text = text(name, String.valueOf(fallback));
        return Duration.ofSeconds(parsed(name, () -> Values.number("number of seconds", text, least, most)));
    }

    /** Zero turns a timer off. A small number was probably meant as seconds, and is refused. */
    Duration millis(String name, long fallback, int least) {
        String text = given(name);
        if (text == null || text.equals("0")) {
            return Duration.ofMillis(text == null ? fallback : 0);
        }
        return Duration.ofMillis(
                parsed(name, () -> Values.number("number of milliseconds", text, least, 1000 * SECONDS_MAX)));
    }

    String secret() {
        String file = given("LEVERET_SECRET_FILE");
        String secret = file == null ? given("LEVERET_SECRET") : read(file);
        if (secret == null || secret.length() < SECRET_LENGTH_MIN) {
            throw new ConfigException("the cluster's secret must have at least " + SECRET_LENGTH_MIN
                    + " characters: set LEVERET_SECRET_FILE or LEVERET_SECRET");
        }
        return secret;
    }

    private static String read(String file) {
        try {
            return Files.readString(Path.of(file)).strip();
        } catch (IOException e) {
            throw new ConfigException("LEVERET_SECRET_FILE: " + Causes.cannotRead(file, e));
        }
    }

    /** The static shovels. */
    List<ShovelDefinition> shovels() {
        String value = text("LEVERET_SHOVELS", "{}");
        try {
            return value.startsWith("{")
                    ? ShovelFile.read("the configuration", value)
                    : ShovelFile.read(Path.of(value).toAbsolutePath());
        } catch (ShovelFile.InvalidFileException e) {
            throw new ConfigException("LEVERET_SHOVELS: " + e.getMessage());
        }
    }

    /** @param where names the setting in the exception */
    static int port(String where, String text) {
        return parsed(where, () -> Values.port(text));
    }

    private static int parsed(String where, IntSupplier parser) {
        try {
            return parser.getAsInt();
        } catch (IllegalArgumentException e) {
            throw new ConfigException(where + ": " + e.getMessage());
        }
    }
}
