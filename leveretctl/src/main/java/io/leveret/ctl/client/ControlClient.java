package io.leveret.ctl.client;

import io.leveret.model.Causes;
import io.leveret.model.MemberAddress;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.api.ProcessOperations;
import io.leveret.model.control.ControlRequest;
import io.leveret.model.control.ControlResponse;
import io.leveret.model.control.ControlSignature;
import io.leveret.model.control.ControlVersion;
import io.leveret.model.control.MissingNodes;
import io.leveret.model.control.SignedClient;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;

/** Sends requests to the control API of one node. The cluster's secret signs every request and is never sent. */
public final class ControlClient {
    public static final Json JSON = new Json();
    /** The error reason that a node returns if its process is running but its broker is stopped. */
    private static final String BROKER_STOPPED_REASON = "the broker on this node is stopped";

    /** Whether the port has yet to be verified: see {@link #locateOnHost}. */
    private enum Lookup {
        NONE,
        OPTIONAL,
        REQUIRED
    }

    private volatile NodeAddress address;
    private volatile Lookup pendingLookup = Lookup.NONE;
    private final Supplier<String> secret;
    private final boolean requireTls;
    private final int timeoutMillis;
    private final NamesToEscape namesToEscape;
    private final Set<String> missingNodes = new ConcurrentSkipListSet<>();
    private @Nullable SignedClient signedClient;

    /** Creates a client. The secret is read lazily, as some commands send no request. A timeout of 0 is infinite. */
    public ControlClient(
            NodeAddress address,
            Supplier<String> secret,
            boolean requireTls,
            int timeoutMillis,
            NamesToEscape namesToEscape) {
        this.namesToEscape = namesToEscape;
        this.address = address;
        this.secret = secret;
        this.requireTls = requireTls;
        this.timeoutMillis = timeoutMillis;
    }

    public ControlClient withoutTimeout() {
        ControlClient unlimited = new ControlClient(address, secret, requireTls, 0, namesToEscape);
        unlimited.pendingLookup = pendingLookup;
        return unlimited;
    }

    /** Returns a client for another node of the cluster. */
    public ControlClient forNode(NodeAddress other) {
        return new ControlClient(other, secret, requireTls, timeoutMillis, namesToEscape);
    }

    /**
     * Returns a client that first checks which node responds, and turns to the named one if that is another member on
     * the same host. Only one node of a host has the default port, and a command for any other must not run there.
     *
     * @param isRequired whether to fail if the responder does not know that node, instead of using the responder
     */
    public ControlClient locateOnHost(boolean isRequired) {
        ControlClient located = forNode(address);
        located.pendingLookup = isRequired ? Lookup.REQUIRED : Lookup.OPTIONAL;
        return located;
    }

    /** Runs before each request until it has succeeded, so that its failure is the failure of that request. */
    private synchronized void completeLookup() {
        if (pendingLookup == Lookup.NONE) {
            return;
        }
        HostMembers found = fetchHostMembers();
        if (found.responder().isEmpty() && pendingLookup == Lookup.REQUIRED) {
            throw wrongNode("does not report its name, so it may not be");
        }
        if (!found.responder().equals(node()) && found.responder().endsWith("@" + address.host())) {
            Integer port = found.controlPorts().get(node());
            if (port != null) {
                address = new NodeAddress(node(), address.host(), port);
            } else if (pendingLookup == Lookup.REQUIRED) {
                throw wrongNode("is " + found.responder() + ", not");
            }
        }
        pendingLookup = Lookup.NONE;
    }

    /** The name of the responding node, which is empty if unknown, and the ports of its cluster by node name. */
    private record HostMembers(String responder, Map<String, Integer> controlPorts) {}

    private HostMembers fetchHostMembers() {
        Map<String, Integer> ports = new HashMap<>();
        Response cluster = requestDirectly(ProcessOperations.DISCOVER.at());
        if (cluster.isOk()) {
            cluster.body().path("members").forEach(text -> {
                MemberAddress member = MemberAddress.parse(text.asString(""));
                ports.put(member.name().value(), member.controlPort());
            });
            return new HostMembers(cluster.body().path("node").asString(""), ports);
        }
        // A node refuses discovery while it belongs to no cluster, as after a reset, and briefly during a start.
        JsonNode known = requestDirectly(ProcessOperations.MEMBERS.at()).body();
        for (JsonNode member : known.path("others")) {
            String control = member.path("control").asString("");
            if (!control.isEmpty()) {
                ports.put(
                        member.path("name").asString(""),
                        Integer.valueOf(control.substring(control.lastIndexOf(':') + 1)));
            }
        }
        return new HostMembers(known.path("self").path("name").asString(""), ports);
    }

    private CtlException wrongNode(String problem) {
        return CtlException.error(
                CtlException.UNAVAILABLE,
                "the node at " + address.host() + ":" + address.port() + " " + problem + " " + node()
                        + ". Correct the name, or set LEVERET_CONTROL to the node's host and control port");
    }

    /** Returns the nodes whose share any response so far has lacked. */
    public List<String> missingNodes() {
        return List.copyOf(missingNodes);
    }

    public NamesToEscape namesToEscape() {
        return namesToEscape;
    }

    /** A node's response, with the node's control API version and the request path. */
    public record Response(int status, JsonNode body, int version, String path) {
        public boolean isOk() {
            return status < 300;
        }

        public boolean isMissing() {
            return status == 404;
        }

        /** Returns the body on success, and throws otherwise. */
        public JsonNode bodyOrThrow() {
            if (isOk()) {
                return body;
            }
            if (!isMissing()) {
                throw CtlException.error(CtlException.UNAVAILABLE, reason());
            }
            String missing = NotFoundMessages.describe(path, body.path("reason").asString(""));
            if (version < ControlVersion.CURRENT) {
                missing += "\nThe node runs an earlier release, which may lack this command.";
            }
            // Keep "not_found" on its own line, because rabbitmqctl prints only that, and scripts match it.
            throw CtlException.error(CtlException.UNAVAILABLE, "not_found\n" + missing);
        }

        /** Returns the body on success. Throws the given exception on 404, and the standard one on other errors. */
        public JsonNode bodyOrThrow(CtlException ifMissing) {
            requireFound(ifMissing);
            return bodyOrThrow();
        }

        /** Like {@link #bodyOrThrow(CtlException)}, with the exit status {@link CtlException#UNAVAILABLE}. */
        public JsonNode bodyOrThrow(String ifMissing) {
            return bodyOrThrow(CtlException.error(CtlException.UNAVAILABLE, ifMissing));
        }

        /** Returns the body on success, and null on 404. Throws on other errors. */
        public @Nullable JsonNode bodyOrNull() {
            return isMissing() ? null : bodyOrThrow();
        }

        /** Returns the body on success, and an empty array on 404. Throws on other errors. */
        public JsonNode bodyOrEmpty() {
            return isMissing() ? JsonNodeFactory.instance.arrayNode() : bodyOrThrow();
        }

        /** Throws the given exception on 404, and accepts any other status. */
        public void requireFound(CtlException ifMissing) {
            if (isMissing()) {
                throw ifMissing;
            }
        }

        /** Accepts success or 404, since deleting an object that does not exist is not an error. */
        public void requireOkOrMissing() {
            bodyOrNull();
        }

        public String reason() {
            JsonNode reason = body.path("reason");
            if (reason.isArray()) {
                return reason.values().stream().map(term -> term.asString("")).collect(Collectors.joining(" "));
            }
            return reason.asString("HTTP " + status);
        }

        String error() {
            return body.path("error").asString("");
        }
    }

    /** Returns the node's full name. */
    public String node() {
        return address.node();
    }

    public NodeAddress address() {
        return address;
    }

    /** Fetches the state of the node's process, such as {@code starting}. */
    public String state() {
        return request(ProcessOperations.STATE.at()).body().path("state").asString("");
    }

    /** Whether the broker is running. Returns false if the node is unreachable. */
    public boolean isRunning() {
        try {
            return state().equals("running");
        } catch (NodeUnreachableException e) {
            return false;
        }
    }

    /** Sends a request and returns the body. Throws if the response is not successful. */
    public JsonNode send(Call<?> request) {
        return request(request).bodyOrThrow();
    }

    /** Sends a request and returns the response, whatever its status. */
    public Response request(Call<?> request) {
        completeLookup();
        return requestDirectly(request);
    }

    private Response requestDirectly(Call<?> request) {
        Response response;
        try {
            response = exchange(request);
        } catch (SocketTimeoutException e) {
            throw new CtlException(
                    CtlException.TIMED_OUT,
                    "Error: operation on node " + node() + " timed out. Timeout value used: " + timeoutMillis);
        } catch (IOException e) {
            throw new NodeUnreachableException(address, Causes.describe(e));
        }
        namesToEscape.addFrom(response.body, "");
        if (response.status == 503 && response.reason().equals(BROKER_STOPPED_REASON)) {
            throw new UsageException("Error: this command requires the 'rabbit' app to be running on the target node. "
                    + "Start it with '%s start_app'.");
        }
        if (response.status == 401 && response.error().equals(ControlSignature.REFUSED)) {
            throw new NodeUnreachableException(address, response.reason());
        }
        return response;
    }

    private Response exchange(Call<?> call) throws IOException {
        byte[] body = call.body() == null ? new byte[0] : JSON.writeValueAsBytes(call.body());
        Duration timeout = Duration.ofMillis(timeoutMillis);
        ControlRequest request = ControlRequest.of(
                        address.authority(), call.operation().method(), call.target(), body, timeout)
                .withHeaders(call.headers());
        ControlResponse raw = signedClient().send(request, UrlTransport::send);
        missingNodes.addAll(MissingNodes.parse(raw.header(MissingNodes.HEADER)));
        int version = ControlVersion.of(raw.header(ControlVersion.HEADER));
        return new Response(raw.status(), parseOrMissing(raw.body()), version, call.path());
    }

    private synchronized SignedClient signedClient() {
        if (signedClient == null) {
            signedClient = new SignedClient(
                    new ControlSignature(secret.get()),
                    System::currentTimeMillis,
                    new SecureRandom()::nextBytes,
                    requireTls);
        }
        return signedClient;
    }

    private static JsonNode parseOrMissing(byte[] bytes) {
        try {
            return bytes.length == 0 ? MissingNode.getInstance() : JSON.readTree(bytes);
        } catch (JacksonException e) {
            return MissingNode.getInstance();
        }
    }
}
