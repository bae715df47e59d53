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

/** Commands that test, suspend and resume a node's listeners, and show its TLS certificates and capabilities. */
final class ListenerVerbs {
    private static final int CONNECT_TIMEOUT_MILLIS = 5_000;
    private static final String ALL_CERTIFICATES_PATH = "/health/checks/certificate-expiration/1000/years";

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
                                Option.withValue(
                                        "--within", "<period>", "The number of units to look ahead (default: 4)"),
                                Option.withValue("--unit", "<unit>", "days, weeks (default), months or years")),
                Verb.of(
                                "check_port_connectivity",
                                Group.MONITORING,
                                "Health check that connects to every port of the node",
                                ListenerVerbs::checkConnectivity)
                        .withOptions(Option.withValue(
                                        "--address",
                                        "<address>",
                                        "The host to connect to for listeners on all interfaces")
                                .withAlias("-a")),
                Verb.of(
                                "cipher_suites",
                                Group.MONITORING,
                                "Lists cipher suites for TLS",
                                invocation ->
                                        printTlsParameters(invocation, "cipher suites", SSLParameters::getCipherSuites))
                        .withOptions(Option.ignored("--all", ""), Option.ignored("--format", "<format>")),
                Verb.of(
                        "tls_versions",
                        Group.MONITORING,
                        "Lists TLS versions",
                        invocation -> printTlsParameters(invocation, "TLS versions", ListenerVerbs::versions)),
                Verb.of(
                        "suspend_listeners",
                        Group.OPERATIONS,
                        "Suspends the AMQP listeners. Existing connections stay open",
                        invocation ->
                                changeListenerState(invocation, "suspend", "no longer accept client connections!")),
                Verb.of(
                        "resume_listeners",
                        Group.OPERATIONS,
                        "Resumes the AMQP listeners",
                        invocation -> changeListenerState(invocation, "resume", "now accept client connections")));
    }

    private static void changeListenerState(Invocation invocation, String action, String effect) {
        invocation.call("POST", "/node/listeners/" + action, null);
        invocation.printInfo("Will " + action + " client connection listeners on node " + invocation.node()
                + ". The node will " + effect);
    }

    private static void checkConnectivity(Invocation invocation) {
        List<JsonNode> listeners = HealthVerbs.fetchListeners(invocation);
        invocation.printInfo("Testing TCP connections to all active listeners on node " + invocation.node() + " ...");
        String host = invocation
                .options()
                .getOrDefault("address", invocation.client().address().host());
        List<JsonNode> failed =
                listeners.stream().filter(element -> !canConnect(host, element)).toList();
        if (!failed.isEmpty()) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "Connection to ports of the following listeners on node " + invocation.node() + " failed: \n"
                            + failed.stream()
                                    .map(element -> ListenerFormatter.text("Interface", element))
                                    .collect(Collectors.joining("\n")));
        }
        var json = ValueFormatter.newObject().put("node", invocation.node()).put("result", "ok");
        var list = json.putArray("listeners");
        listeners.forEach(element -> list.add(ListenerFormatter.json(element)));
        String ports = listeners.stream()
                .map(element -> ValueFormatter.toPlainText(element.path("port")))
                .collect(Collectors.joining(", "));
        invocation.printResult(
                "Successfully connected to ports " + ports + " on node " + invocation.node() + ".", json);
    }

    /** Connects to the listener's own address, or to the given host if it listens on all interfaces. */
    private static boolean canConnect(String host, JsonNode listener) {
        String bindAddress = listener.path("ip_address").asString("");
        boolean isWildcard = bindAddress.isEmpty() || bindAddress.equals("::") || bindAddress.equals("0.0.0.0");
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(
                            isWildcard ? host : bindAddress,
                            listener.path("port").asInt(0)),
                    CONNECT_TIMEOUT_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static List<JsonNode> fetchExpiringCertificates(Invocation invocation, String path) {
        NodeResponse response = invocation.request("GET", path, null);
        if (response.status() != 503 || !response.body().has("expired")) {
            ControlClient.requireOk(response);
        }
        return new ArrayList<>(response.body().path("expired").values());
    }

    private static String formatCertificate(JsonNode certificate) {
        return "Interface: " + certificate.path("interface").asString("") + ", port: "
                + ValueFormatter.toPlainText(certificate.path("port"))
                + ", file: " + certificate.path("certfile").asString("") + ", expires on: "
                + certificate.path("certfile_expires_on").asString("");
    }

    private static void certificates(Invocation invocation) {
        List<JsonNode> certificates = fetchExpiringCertificates(invocation, ALL_CERTIFICATES_PATH);
        invocation.printInfo("Certificates of node " + invocation.node() + " ...");
        if (invocation.isJson()) {
            var json = ValueFormatter.NODE_FACTORY.arrayNode();
            certificates.forEach(json::add);
            invocation.print(json);
            return;
        }
        invocation.print(
                certificates.isEmpty()
                        ? "(none)"
                        : certificates.stream()
                                .map(ListenerVerbs::formatCertificate)
                                .collect(Collectors.joining("\n")));
    }

    private static void checkExpiration(Invocation invocation) {
        String within = invocation.options().getOrDefault("within", "4");
        String unit = invocation.options().getOrDefault("unit", "weeks");
        if (!within.matches("[0-9]{1,5}")
                || !List.of("days", "weeks", "months", "years").contains(unit.toLowerCase(Locale.ROOT))) {
            throw UsageException.badArgument("--within must be a number, and --unit one of days, weeks, months, years");
        }
        List<JsonNode> expiring = fetchExpiringCertificates(
                invocation,
                PercentEncoding.path(
                        "health", "checks", "certificate-expiration", within, unit.toLowerCase(Locale.ROOT)));
        invocation.printInfo("Checking certificate expiration on node " + invocation.node() + " ...");
        String period = within + " " + (within.equals("1") ? unit.substring(0, unit.length() - 1) : unit);
        if (!expiring.isEmpty()) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "These certificates expire within " + period + ":\n"
                            + expiring.stream()
                                    .map(ListenerVerbs::formatCertificate)
                                    .collect(Collectors.joining("\n")));
        }
        invocation.printResult(
                "No certificates are expiring within " + period + ".",
                ValueFormatter.newObject().put("result", "ok"));
    }

    /** Extracts a list from the local JVM's TLS defaults, which the nodes share. */
    @FunctionalInterface
    private interface TlsParameterExtractor {
        String[] extract(SSLParameters parameters);
    }

    private static String[] versions(SSLParameters parameters) {
        return Arrays.stream(parameters.getProtocols())
                .filter(name -> name.startsWith("TLS"))
                .map(name -> name.toLowerCase(Locale.ROOT))
                .sorted(Comparator.reverseOrder())
                .toArray(String[]::new);
    }

    private static void printTlsParameters(Invocation invocation, String label, TlsParameterExtractor extractor) {
        List<String> names;
        try {
            names = List.of(extractor.extract(SSLContext.getDefault().getDefaultSSLParameters()));
        } catch (NoSuchAlgorithmException e) {
            throw CtlException.error(CtlException.SOFTWARE, "This Java has no TLS: " + e.getMessage());
        }
        invocation.printInfo("Listing all " + label + " supported by the runtime...");
        if (invocation.isJson()) {
            String key = label.substring(label.indexOf(' ') + 1);
            invocation.print(ValueFormatter.newObject().set(key, ValueFormatter.toNode(names)));
            return;
        }
        names.forEach(invocation::print);
    }
}
