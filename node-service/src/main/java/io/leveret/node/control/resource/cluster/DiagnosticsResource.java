package io.leveret.node.control.resource.cluster;

import io.leveret.model.Causes;
import io.leveret.model.Values;
import io.leveret.model.api.LocalOperations;
import io.leveret.model.settings.LocalHost;
import io.leveret.node.broker.event.BrokerEvents;
import io.leveret.node.broker.message.Message;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.view.JsonProperties;
import io.leveret.node.log.NodeLog;
import io.leveret.node.runtime.RecentItems;
import io.leveret.node.runtime.SettingsRedactor;
import io.leveret.node.runtime.ThreadSample;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Operator routes for the log, threads, settings and host. Most also work while the broker is stopped or starting. */
public final class DiagnosticsResource {
    private final Supplier<Map<String, String>> settings;
    private final Supplier<BrokerEvents> events;

    public DiagnosticsResource(Supplier<Map<String, String>> settings, Supplier<BrokerEvents> events) {
        this.settings = settings;
        this.events = events;
    }

    public void addTo(Routes routes) {
        routes.add(LocalOperations.LOG, request -> HandlerResponse.ok(slice(request, NodeLog.recentLines())))
                .add(LocalOperations.SET_LOG_LEVEL, DiagnosticsResource::setLevel)
                .add(LocalOperations.ROTATE_LOG, request -> rotate())
                .add(LocalOperations.EVENTS, this::events)
                .add(LocalOperations.SETTINGS, request -> HandlerResponse.ok(settings.get()))
                .add(LocalOperations.RUNTIME, request -> runtime())
                .add(LocalOperations.THREADS, request -> HandlerResponse.ok(ThreadSample.sampleAll()))
                .add(LocalOperations.INTERFACES, request -> interfaces())
                .add(LocalOperations.RESOLVER, request -> resolver());
    }

    private static <T> RecentItems.Slice<T> slice(ControlRequest request, RecentItems<T> recentItems) {
        return request.query().containsKey("from")
                ? recentItems.readFrom(numberParam(request, "from"))
                : recentItems.readLast(numberParam(request, "last"));
    }

    private static long numberParam(ControlRequest request, String name) {
        String digits = request.query().getOrDefault(name, "0");
        if (!digits.matches("[0-9]{1,18}")) {
            throw ControlApiException.badRequest(name + ": " + Values.invalid("number", digits, "0 or more"));
        }
        return Long.parseLong(digits);
    }

    private static HandlerResponse setLevel(ControlRequest request) {
        String level = request.requiredField("level").asString("");
        if (!NodeLog.setLevel(level)) {
            throw ControlApiException.badRequest(Values.invalid("log level", level, "debug, info, warn, error or off"));
        }
        return HandlerResponse.noContent();
    }

    private static HandlerResponse rotate() {
        try {
            return HandlerResponse.ok(Map.of("rotated", NodeLog.rotate()));
        } catch (IOException e) {
            throw ControlApiException.badRequest("cannot rotate the log: " + Causes.describe(e));
        }
    }

    private HandlerResponse events(ControlRequest request) {
        RecentItems.Slice<Message> slice = slice(request, events.get().watch());
        return HandlerResponse.ok(new RecentItems.Slice<>(
                slice.items().stream().map(DiagnosticsResource::toEventMap).toList(), slice.missed(), slice.next()));
    }

    private static Map<Object, Object> toEventMap(Message message) {
        Map<Object, Object> event =
                new LinkedHashMap<>(Map.of("event", message.routingKey().replace('.', '_')));
        if (JsonProperties.toMap(message.header()).get("headers") instanceof Map<?, ?> fields) {
            event.putAll(fields);
        }
        return event;
    }

    /** The process id, host, log location, JVM arguments and environment of this process. */
    record RuntimeInfo(long pid, String host, String log, List<String> arguments, Map<String, String> variables) {}

    private static HandlerResponse runtime() {
        return HandlerResponse.ok(new RuntimeInfo(
                ProcessHandle.current().pid(),
                LocalHost.lookUp().name(),
                NodeLog.location(),
                ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                        .map(SettingsRedactor::redactOption)
                        .toList(),
                SettingsRedactor.redactVariables(System.getenv())));
    }

    private static HandlerResponse interfaces() {
        Map<String, Map<String, Object>> byName = new TreeMap<>();
        try {
            for (NetworkInterface nic : NetworkInterface.networkInterfaces().toList()) {
                Map<String, Object> details = new LinkedHashMap<>();
                byte[] macAddress = nic.getHardwareAddress();
                if (macAddress != null) {
                    details.put("hwaddr", HexFormat.ofDelimiter(":").formatHex(macAddress));
                }
                details.put(
                        "addr",
                        nic.inetAddresses().map(InetAddress::getHostAddress).toList());
                details.put("mtu", nic.getMTU());
                details.put("flags", nic.isUp() ? "up" : "down");
                byName.put(nic.getName(), details);
            }
        } catch (SocketException e) {
            throw ControlApiException.unavailable("the network interfaces cannot be listed: " + e.getMessage());
        }
        return HandlerResponse.ok(byName);
    }

    /** Reports the system resolver's configuration, which is what the JVM uses for name lookups. */
    private static HandlerResponse resolver() {
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("lookup", readConfigValues("/etc/nsswitch.conf", "hosts:"));
        for (String key : List.of("nameserver", "search", "options")) {
            details.put(key, readConfigValues("/etc/resolv.conf", key));
        }
        details.put(
                "cache_seconds",
                Objects.requireNonNullElse(Security.getProperty("networkaddress.cache.ttl"), "default"));
        return HandlerResponse.ok(details);
    }

    private static List<String> readConfigValues(String file, String key) {
        try {
            return Files.readAllLines(Path.of(file)).stream()
                    .filter(line -> line.startsWith(key))
                    .map(line -> line.substring(key.length()).strip())
                    .toList();
        } catch (IOException e) {
            return List.of("(" + file + " cannot be read)");
        }
    }
}
