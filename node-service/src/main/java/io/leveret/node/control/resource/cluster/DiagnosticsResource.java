package io.leveret.node.control.resource.cluster;

import io.leveret.model.Causes;
import io.leveret.model.Values;
import io.leveret.model.settings.RabbitMqSettings;
import io.leveret.node.broker.message.Message;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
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

/**
 * The log, the threads, the settings and the machine of this process. Only for the operator. Most of it answers while the
 * broker is stopped or starting, when it is needed most.
 */
public final class DiagnosticsResource {
    private final ResourceContext resources;

    public DiagnosticsResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.addForOperator("GET", "node/log", request -> HandlerResponse.of(slice(request, NodeLog.lines())))
                .addForOperator("PUT", "node/log/level", DiagnosticsResource::setLevel)
                .addForOperator("POST", "node/log/rotate", request -> rotate())
                .addForOperator("GET", "node/events", this::events)
                .addForOperator(
                        "GET",
                        "node/settings",
                        request -> HandlerResponse.of(resources.scope().settings()))
                .addForOperator("GET", "node/runtime", request -> runtime())
                .addForOperator("GET", "node/threads", request -> HandlerResponse.of(ThreadSample.all()))
                .addForOperator("GET", "node/interfaces", request -> interfaces())
                .addForOperator("GET", "node/resolver", request -> resolver());
    }

    private static <T> RecentItems.Slice<T> slice(ControlRequest request, RecentItems<T> recent) {
        return request.query().containsKey("from")
                ? recent.from(number(request, "from"))
                : recent.last(number(request, "last"));
    }

    private static long number(ControlRequest request, String name) {
        String digits = request.query().getOrDefault(name, "0");
        if (!digits.matches("[0-9]{1,18}")) {
            throw ControlApiException.badRequest(name + ": " + Values.invalid("number", digits, "0 or more"));
        }
        return Long.parseLong(digits);
    }

    private static HandlerResponse setLevel(ControlRequest request) {
        String level = request.required("level").asString("");
        if (!NodeLog.setLevel(level)) {
            throw ControlApiException.badRequest(Values.invalid("log level", level, "debug, info, warn, error or off"));
        }
        return HandlerResponse.done();
    }

    private static HandlerResponse rotate() {
        try {
            return HandlerResponse.of(Map.of("rotated", NodeLog.rotate()));
        } catch (IOException e) {
            throw ControlApiException.badRequest("cannot rotate the log: " + Causes.describe(e));
        }
    }

    private HandlerResponse events(ControlRequest request) {
        RecentItems.Slice<Message> slice =
                slice(request, resources.scope().events().watch());
        return HandlerResponse.of(new RecentItems.Slice<>(
                slice.items().stream().map(DiagnosticsResource::event).toList(), slice.missed(), slice.next()));
    }

    private static Map<Object, Object> event(Message message) {
        Map<Object, Object> event =
                new LinkedHashMap<>(Map.of("event", message.routingKey().replace('.', '_')));
        if (JsonProperties.of(message.header()).get("headers") instanceof Map<?, ?> fields) {
            event.putAll(fields);
        }
        return event;
    }

    /** How this process was started. */
    record RuntimeInfo(long pid, String host, String log, List<String> arguments, Map<String, String> variables) {}

    private static HandlerResponse runtime() {
        return HandlerResponse.of(new RuntimeInfo(
                ProcessHandle.current().pid(),
                RabbitMqSettings.hostName(),
                NodeLog.location(),
                ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                        .map(SettingsRedactor::option)
                        .toList(),
                SettingsRedactor.variables(System.getenv())));
    }

    private static HandlerResponse interfaces() {
        Map<String, Map<String, Object>> byName = new TreeMap<>();
        try {
            for (NetworkInterface each : NetworkInterface.networkInterfaces().toList()) {
                Map<String, Object> facts = new LinkedHashMap<>();
                byte[] hardware = each.getHardwareAddress();
                if (hardware != null) {
                    facts.put("hwaddr", HexFormat.ofDelimiter(":").formatHex(hardware));
                }
                facts.put(
                        "addr",
                        each.inetAddresses().map(InetAddress::getHostAddress).toList());
                facts.put("mtu", each.getMTU());
                facts.put("flags", each.isUp() ? "up" : "down");
                byName.put(each.getName(), facts);
            }
        } catch (SocketException e) {
            throw ControlApiException.unavailable("the network interfaces cannot be listed: " + e.getMessage());
        }
        return HandlerResponse.of(byName);
    }

    /** Java asks the resolver of the system, so its files are the settings. */
    private static HandlerResponse resolver() {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("lookup", values("/etc/nsswitch.conf", "hosts:"));
        for (String key : List.of("nameserver", "search", "options")) {
            facts.put(key, values("/etc/resolv.conf", key));
        }
        facts.put(
                "cache_seconds",
                Objects.requireNonNullElse(Security.getProperty("networkaddress.cache.ttl"), "default"));
        return HandlerResponse.of(facts);
    }

    private static List<String> values(String file, String key) {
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
