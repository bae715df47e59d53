package io.leveret.admin.node;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.BrokerUnavailableException;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiException;
import io.leveret.admin.web.api.ApiRequests;
import io.leveret.model.PercentEncoding;
import io.leveret.model.api.AuthOperations;
import io.leveret.model.api.HealthOperations;
import io.leveret.model.api.LocalOperations;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.view.AuthBackendView;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestParam;

/** Serves the health checks. They apply to the node in the {@code node} parameter, or by default the local node. */
@Api
class HealthApi {
    /** Response header that names the checked node. The body must stay identical to RabbitMQ's, for scripts. */
    private static final String NODE_HEADER = "Leveret-Node";

    private static final String QUORUM_LEADERS = "/health/checks/quorum-queues-without-elected-leaders";

    private final BrokerQueries queries;
    private final String localNode;

    HealthApi(BrokerQueries queries, @Value("${leveret.own-node:}") String localNode) {
        this.queries = queries;
        this.localNode = localNode;
    }

    @GetMapping({
        "/aliveness-test/{vhost}",
        "/healthchecks/node",
        "/health/checks/protocol-listener/{protocol}",
        "/health/checks/metadata-store/initialized",
        "/health/checks/metadata-store/initialized/with-data"
    })
    Object forward(
            @RequestParam(defaultValue = "") String node, HttpServletRequest request, HttpServletResponse response) {
        return check(node, response, ApiRequests.call(request));
    }

    @GetMapping("/healthchecks/node/{name}")
    Object nodeHealth(@PathVariable String name) {
        return queries.get(HealthOperations.NAMED_NODE.at(name));
    }

    @GetMapping("/health/checks/{check:" + HealthOperations.CHECKS + "}")
    Object health(
            @PathVariable String check, @RequestParam(defaultValue = "") String node, HttpServletResponse response) {
        Map<Object, Object> json = new LinkedHashMap<>(check(node, response, HealthOperations.CHECK.at(check)));
        // An arbitrary node was checked, so name it. The operator may be about to stop a different one.
        if (check.startsWith("node-is-") && node.isEmpty() && localNode.isEmpty()) {
            json.put("node", response.getHeader(NODE_HEADER));
        }
        return json;
    }

    /** Checks the authentication backends from one node or, by default, from all: each has its own connections. */
    @GetMapping("/health/checks/auth-backends")
    ResponseEntity<Object> authBackends(@RequestParam(defaultValue = "") String node, HttpServletResponse response) {
        List<AuthBackendView> backends = fetchBackends(node.isEmpty() ? localNode : node, response);
        String errors = backends.stream()
                .filter(backend -> backend.fault() != null)
                .map(backend -> (backend.backend() == null ? "" : backend.backend() + " on ") + backend.node() + ": "
                        + backend.fault())
                .collect(Collectors.joining("; "));
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("status", errors.isEmpty() ? "ok" : "failed");
        if (!errors.isEmpty()) {
            body.put("reason", errors);
        }
        body.put("backends", backends);
        return ResponseEntity.status(errors.isEmpty() ? 200 : 503).body(body);
    }

    private List<AuthBackendView> fetchBackends(String node, HttpServletResponse response) {
        if (node.isEmpty()) {
            return queries.find(AuthOperations.BACKENDS.at())
                    .orElseThrow(
                            () -> new ApiException(
                                    503,
                                    "unavailable",
                                    "the node that responded runs an earlier release, which cannot check the others. Name a node with ?node="));
        }
        try {
            return queries.getFrom(node, LocalOperations.AUTH_BACKENDS.at(), name -> setNodeHeader(name, response));
        } catch (BrokerRefusedException e) {
            // Nodes of earlier releases lack this endpoint, and support no external authentication backends.
            if (e.status() == 404) {
                return List.of();
            }
            throw e;
        }
    }

    @GetMapping("/health/checks/port-listener/{port}")
    Object portListener(
            @PathVariable String port,
            HttpServletRequest request,
            @RequestParam(defaultValue = "") String node,
            HttpServletResponse response) {
        if (!port.matches("[0-9]{1,5}")) {
            throw ApiException.badRequest("Invalid port");
        }
        int adminPort = request.getLocalPort();
        if (Integer.parseInt(port) == adminPort) {
            // The admin outlives its node's broker, but RabbitMQ's HTTP listener does not.
            check(node, response, HealthOperations.VHOSTS.at());
            return Map.of("status", "ok", "port", adminPort);
        }
        return check(node, response, HealthOperations.PORT.at(port));
    }

    @GetMapping({
        QUORUM_LEADERS + "/all-vhosts",
        QUORUM_LEADERS + "/all-vhosts/pattern/{pattern}",
        QUORUM_LEADERS + "/vhost/{vhost}",
        QUORUM_LEADERS + "/vhost/{vhost}/pattern/{pattern}"
    })
    Object quorumLeaders(
            @PathVariable(required = false) @Nullable String vhost,
            @PathVariable(required = false) @Nullable String pattern,
            @RequestParam(defaultValue = "") String node,
            HttpServletResponse response) {
        Call<?> call = HealthOperations.QUORUM_LEADERS.at().with("pattern", Objects.requireNonNullElse(pattern, ""));
        return check(node, response, vhost == null ? call : call.with("vhost", vhost));
    }

    @GetMapping("/health/checks/certificate-expiration/{within}/{unit}")
    Object certificateExpiration(
            @PathVariable String within,
            @PathVariable String unit,
            @RequestParam(defaultValue = "") String node,
            HttpServletResponse response) {
        if (!within.matches("[0-9]{1,5}")) {
            throw ApiException.badRequest("Invalid expiration value.");
        }
        if (!Set.of("days", "weeks", "months", "years").contains(unit)) {
            throw ApiException.badRequest("Time unit not recognised. Use: days, weeks, months, years.");
        }
        return check(node, response, HealthOperations.CERTIFICATES.at(within, unit));
    }

    /**
     * Runs a health check without failing over. A result from the wrong node could let a rolling restart stop the only
     * in-sync replica of a queue.
     */
    private Map<?, ?> check(String requestedNode, HttpServletResponse response, Call<?> call) {
        String node = requestedNode.isEmpty() ? localNode : requestedNode;
        return (Map<?, ?>) queries.getFrom(node, call, name -> setNodeHeader(name, response));
    }

    /** Adds the field {@code status}, which scripts expect of every failed check, to the usual error. */
    @ExceptionHandler
    ResponseEntity<Object> handleUnavailable(BrokerUnavailableException e) {
        return ResponseEntity.status(503)
                .contentType(MediaType.APPLICATION_JSON)
                .body(Map.of("status", "failed", "error", "unavailable", "reason", String.valueOf(e.getMessage())));
    }

    private static void setNodeHeader(String name, HttpServletResponse response) {
        response.setHeader(NODE_HEADER, PercentEncoding.encode(name).replace("%40", "@"));
    }
}
