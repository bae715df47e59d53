package io.leveret.ctl.verb;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.ControlClient.NodeResponse;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.client.UsageException;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import io.leveret.model.PercentEncoding;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import tools.jackson.databind.JsonNode;

/** Commands that try, close and open the ports of a node, and show what it has for TLS. */
final class ListenerVerbs {
    private static final int CONNECT_MILLIS = 5_000;
    private static final String EVER = "/health/checks/certificate-expiration/1000/years";

    private ListenerVerbs() {}

    static List<Verb> all() {
        return List.of(
                Verb.of(
                        "certificates",
                        Group.MONITORING,
                        "Displays the certificates of all TLS listeners",
                        ListenerVerbs::certificates),
                Verb.of(
                                "check_certificate_expiration",
                                Group.MONITORING,
                                "Health check of the certificates' expiration dates",
                                ListenerVerbs::checkExpiration)
                        .withOptions(
                                Option.value("--within", "<period>", "The number of units to look ahead (default: 4)"),
                                Option.value("--unit", "<unit>", "days, weeks (default), months or years")),
                Verb.of(
                                "check_port_connectivity",
                                Group.MONITORING,
                                "Health check that connects to every port of the node",
                                ListenerVerbs::connect)
                        .withOptions(Option.value(
                                        "--address",
                                        "<address>",
                                        "The host to connect to for listeners on all interfaces")
                                .or("-a")),
                Verb.of(
                                "cipher_suites",
                                Group.MONITORING,
                                "Lists cipher suites for TLS",
                                call -> parameters(call, "cipher suites", SSLParameters::getCipherSuites))
                        .withOptions(Option.ignored("--all", ""), Option.ignored("--format", "<format>")),
                Verb.of(
                        "tls_versions",
                        Group.MONITORING,
                        "Lists TLS versions",
                        call -> parameters(call, "TLS versions", ListenerVerbs::versions)),
                Verb.of(
                        "suspend_listeners",
                        Group.OPERATIONS,
                        "Suspends the AMQP listeners. Existing connections stay open",
                        call -> change(call, "suspend", "no longer accept client connections!")),
                Verb.of(
                        "resume_listeners",
                        Group.OPERATIONS,
                        "Resumes the AMQP listeners",
                        call -> change(call, "resume", "now accept client connections")));
    }

    private static void change(Invocation call, String action, String effect) {
        ControlClient.accepted(call.client().ask("POST", "/node/listeners/" + action, null));
        call.say(
                "Will " + action + " client connection listeners on node " + call.node() + ". The node will " + effect);
    }

    private static void connect(Invocation call) {
        List<JsonNode> listeners = HealthVerbs.ownListeners(call);
        call.say("Testing TCP connections to all active listeners on node " + call.node() + " ...");
        String host =
                call.options().getOrDefault("address", call.client().address().host());
        List<JsonNode> failed =
                listeners.stream().filter(each -> !answers(host, each)).toList();
        if (!failed.isEmpty()) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "Connection to ports of the following listeners on node " + call.node() + " failed: \n"
                            + failed.stream()
                                    .map(each -> ListenerFormatter.text("Interface", each))
                                    .collect(Collectors.joining("\n")));
        }
        var json = ValueFormatter.NODES.objectNode().put("node", call.node()).put("result", "ok");
        var list = json.putArray("listeners");
        listeners.forEach(each -> list.add(ListenerFormatter.json(each)));
        String ports = listeners.stream()
                .map(each -> ValueFormatter.plain(each.path("port")))
                .collect(Collectors.joining(", "));
        call.tell("Successfully connected to ports " + ports + " on node " + call.node() + ".", json);
    }

    /** A listener on all interfaces is tried at the host of the node, any other one at its own address. */
    private static boolean answers(String host, JsonNode listener) {
        String own = listener.path("ip_address").asString("");
        boolean isEverywhere = own.isEmpty() || own.equals("::") || own.equals("0.0.0.0");
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(
                            isEverywhere ? host : own, listener.path("port").asInt(0)),
                    CONNECT_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static List<JsonNode> expiring(Invocation call, String path) {
        NodeResponse answer = call.client().ask("GET", path, null);
        if (answer.status() != 503 || !answer.body().has("expired")) {
            ControlClient.accepted(answer);
        }
        return new ArrayList<>(answer.body().path("expired").values());
    }

    private static String line(JsonNode certificate) {
        return "Interface: " + certificate.path("interface").asString("") + ", port: "
                + ValueFormatter.plain(certificate.path("port"))
                + ", file: " + certificate.path("certfile").asString("") + ", expires on: "
                + certificate.path("certfile_expires_on").asString("");
    }

    private static void certificates(Invocation call) {
        List<JsonNode> all = expiring(call, EVER);
        call.say("Certificates of node " + call.node() + " ...");
        if (call.isJson()) {
            var json = ValueFormatter.NODES.arrayNode();
            all.forEach(json::add);
            call.print(json);
            return;
        }
        call.print(
                all.isEmpty() ? "(none)" : all.stream().map(ListenerVerbs::line).collect(Collectors.joining("\n")));
    }

    private static void checkExpiration(Invocation call) {
        String within = call.options().getOrDefault("within", "4");
        String unit = call.options().getOrDefault("unit", "weeks");
        if (!within.matches("[0-9]{1,5}")
                || !List.of("days", "weeks", "months", "years").contains(unit.toLowerCase(Locale.ROOT))) {
            throw UsageException.badArgument("--within must be a number, and --unit one of days, weeks, months, years");
        }
        List<JsonNode> expiring = expiring(
                call,
                PercentEncoding.path(
                        "health", "checks", "certificate-expiration", within, unit.toLowerCase(Locale.ROOT)));
        call.say("Checking certificate expiration on node " + call.node() + " ...");
        String period = within + " " + (within.equals("1") ? unit.substring(0, unit.length() - 1) : unit);
        if (!expiring.isEmpty()) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "These certificates expire within " + period + ":\n"
                            + expiring.stream().map(ListenerVerbs::line).collect(Collectors.joining("\n")));
        }
        call.tell(
                "No certificates are expiring within " + period + ".",
                ValueFormatter.NODES.objectNode().put("result", "ok"));
    }

    /** Reads a list from the TLS settings of this Java, which nodes have, too. */
    @FunctionalInterface
    private interface TlsParameterExtractor {
        String[] of(SSLParameters parameters);
    }

    private static String[] versions(SSLParameters parameters) {
        return Arrays.stream(parameters.getProtocols())
                .filter(name -> name.startsWith("TLS"))
                .map(name -> name.toLowerCase(Locale.ROOT))
                .sorted(Comparator.reverseOrder())
                .toArray(String[]::new);
    }

    private static void parameters(Invocation call, String what, TlsParameterExtractor part) {
        List<String> names;
        try {
            names = List.of(part.of(SSLContext.getDefault().getDefaultSSLParameters()));
        } catch (NoSuchAlgorithmException e) {
            throw CtlException.error(CtlException.SOFTWARE, "This Java has no TLS: " + e.getMessage());
        }
        call.say("Listing all " + what + " supported by the runtime...");
        if (call.isJson()) {
            String key = what.substring(what.indexOf(' ') + 1);
            call.print(ValueFormatter.NODES.objectNode().set(key, ValueFormatter.of(names)));
            return;
        }
        names.forEach(call::print);
    }
}
