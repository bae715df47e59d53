package io.leveret.admin.node;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiProblem;
import io.leveret.model.PercentEncoding;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestParam;

/** The health checks. They are about the node in the parameter {@code node}, or else about the admin's own node, if it has one. */
@Api
class HealthApi {
    /** Scripts compare the body with RabbitMQ's, so the node is named in a header. */
    private static final String NODE_HEADER = "Leveret-Node";

    private final BrokerQueries queries;
    private final String ownNode;

    HealthApi(BrokerQueries queries, @Value("${leveret.own-node:}") String ownNode) {
        this.queries = queries;
        this.ownNode = ownNode;
    }

    @GetMapping("/aliveness-test/{vhost}")
    Object aliveness(
            @PathVariable String vhost, @RequestParam(defaultValue = "") String node, HttpServletResponse response) {
        return check(node, response, ControlPath.of("aliveness-test", vhost));
    }

    @GetMapping("/healthchecks/node")
    Object ownHealth(@RequestParam(defaultValue = "") String node, HttpServletResponse response) {
        return check(node, response, ControlPath.of("healthchecks", "node"));
    }

    @GetMapping("/healthchecks/node/{name}")
    Object nodeHealth(@PathVariable String name) {
        return queries.get(ControlPath.of("healthchecks", "node", name), Map.class);
    }

    @GetMapping("/health/checks/{check:" + Api.HEALTH_CHECKS + "}")
    Object health(
            @PathVariable String check, @RequestParam(defaultValue = "") String node, HttpServletResponse response) {
        Map<Object, Object> body =
                new LinkedHashMap<>(check(node, response, ControlPath.of("health", "checks", check)));
        // Whoever is about to stop a node must see that this "ok" may be about another one.
        if (check.startsWith("node-is-") && node.isEmpty() && ownNode.isEmpty()) {
            body.put("node", response.getHeader(NODE_HEADER));
        }
        return body;
    }

    @GetMapping("/health/checks/port-listener/{port}")
    Object portListener(
            @PathVariable String port,
            HttpServletRequest request,
            @RequestParam(defaultValue = "") String node,
            HttpServletResponse response) {
        if (!port.matches("[0-9]{1,5}")) {
            throw ApiProblem.badRequest("Invalid port");
        }
        int own = request.getLocalPort();
        if (Integer.parseInt(port) == own) {
            return Map.of("status", "ok", "port", own);
        }
        return check(node, response, ControlPath.of("health", "checks", "port-listener", port));
    }

    @GetMapping("/health/checks/protocol-listener/{protocol}")
    Object protocolListener(
            @PathVariable String protocol, @RequestParam(defaultValue = "") String node, HttpServletResponse response) {
        return check(node, response, ControlPath.of("health", "checks", "protocol-listener", protocol));
    }

    @GetMapping("/health/checks/certificate-expiration/{within}/{unit}")
    Object certificateExpiration(
            @PathVariable String within,
            @PathVariable String unit,
            @RequestParam(defaultValue = "") String node,
            HttpServletResponse response) {
        if (!within.matches("[0-9]{1,5}")) {
            throw ApiProblem.badRequest("Invalid expiration value.");
        }
        if (!Set.of("days", "weeks", "months", "years").contains(unit)) {
            throw ApiProblem.badRequest("Time unit not recognised. Use: days, weeks, months, years.");
        }
        return check(node, response, ControlPath.of("health", "checks", "certificate-expiration", within, unit));
    }

    /** Another node's answer would let a rolling restart stop the only complete replica. */
    private Map<?, ?> check(String asked, HttpServletResponse response, ControlPath path) {
        String node = asked.isEmpty() ? ownNode : asked;
        return queries.getFrom(
                node,
                path,
                Map.class,
                name -> response.setHeader(
                        NODE_HEADER, PercentEncoding.encode(name).replace("%40", "@")));
    }
}
