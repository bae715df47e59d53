package io.leveret.admin.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.leveret.admin.web.text.Json;
import io.leveret.model.Causes;
import io.leveret.model.api.HealthOperations;
import io.leveret.model.api.Operation;
import jakarta.servlet.ServletException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import org.apache.catalina.Service;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.apache.coyote.http11.Http11NioProtocol;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.tomcat.TomcatWebServer;
import org.springframework.boot.web.server.context.WebServerInitializedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.stereotype.Component;

/**
 * An optional port without TLS that serves only the checks of {@link PublicHealthApi}, for probes that cannot use
 * HTTPS. Its requests never reach the web application, so it accepts no credentials. Thread-safe.
 */
@Component
final class HealthPort {
    private static final Logger LOG = LoggerFactory.getLogger(HealthPort.class);
    private static final int MAX_CONNECTIONS = 200;
    private static final int MAX_THREADS = 10;
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final List<String> METHODS = List.of("GET", "HEAD");
    private static final List<Operation<?>> CHECKS = List.of(
            HealthOperations.IN_SERVICE,
            HealthOperations.CONNECTION_LIMIT,
            HealthOperations.READY,
            HealthOperations.CLUSTER_SIZE);
    private static final ResponseEntity<Object> NOT_FOUND = ResponseEntity.status(404)
            .body(Map.of(
                    "error", "not_found",
                    "reason", "this port serves only the health checks that need no login. Use the HTTPS port"));

    private final PublicHealthApi checks;
    private final String port;
    private final String address;
    private final String pathPrefix;

    HealthPort(
            PublicHealthApi checks,
            @Value("${LEVERET_ADMIN_HEALTH_PORT:}") String port,
            @Value("${LEVERET_ADMIN_HEALTH_BIND:${LEVERET_ADMIN_BIND:}}") String address,
            @Value("${server.servlet.context-path:}") String pathPrefix) {
        this.checks = checks;
        this.port = port.strip();
        this.address = address.strip();
        this.pathPrefix = pathPrefix;
    }

    @EventListener
    void onServerStarted(WebServerInitializedEvent event) {
        if (!port.isEmpty() && event.getWebServer() instanceof TomcatWebServer server) {
            open(server.getTomcat().getService());
        }
    }

    /** A failure is only logged, because the admin is useful without this port. */
    void open(Service service) {
        Http11NioProtocol protocol = new Http11NioProtocol();
        protocol.setMaxConnections(MAX_CONNECTIONS);
        protocol.setMaxThreads(MAX_THREADS);
        protocol.setMinSpareThreads(1);
        protocol.setConnectionTimeout(TIMEOUT_MILLIS);
        protocol.setMaxKeepAliveRequests(1);
        Connector connector = new Connector(protocol);
        connector.setPort(Integer.parseInt(port));
        connector.setThrowOnFailure(true);
        service.getContainer().getPipeline().addValve(new CheckValve(connector));
        try {
            if (!address.isEmpty()) {
                protocol.setAddress(InetAddress.getByName(address));
            }
            service.addConnector(connector);
            LOG.info("Serving health checks without TLS on port {}", port);
        } catch (UnknownHostException | IllegalArgumentException e) {
            service.removeConnector(connector);
            LOG.warn(
                    "Cannot open port {} for health checks: {}",
                    port,
                    Causes.describe(NestedExceptionUtils.getMostSpecificCause(e)));
        }
    }

    private ResponseEntity<Object> respondTo(Request request) {
        if (!METHODS.contains(request.getMethod()) || request.getQueryString() != null) {
            return NOT_FOUND;
        }
        return CHECKS.stream()
                .filter(check -> (pathPrefix + "/api" + check.path()).equals(request.getRequestURI()))
                .findFirst()
                .map(checks::run)
                .orElse(NOT_FOUND);
    }

    /** Responds to every request of one connector, and passes on those of the others. */
    private final class CheckValve extends ValveBase {
        private final Connector connector;

        CheckValve(Connector connector) {
            super(true);
            this.connector = connector;
        }

        @Override
        public void invoke(Request request, Response response) throws IOException, ServletException {
            if (!connector.equals(request.getConnector())) {
                getNext().invoke(request, response);
                return;
            }
            ResponseEntity<Object> result = respondTo(request);
            response.setStatus(result.getStatusCode().value());
            response.setContentType(MediaType.APPLICATION_JSON_VALUE);
            response.getOutputStream().write(Json.serialize(result.getBody()).getBytes(UTF_8));
        }
    }
}
