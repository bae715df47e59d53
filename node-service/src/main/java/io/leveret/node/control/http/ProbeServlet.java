package io.leveret.node.control.http;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.function.BooleanSupplier;

/** Serves unauthenticated health probes, with the same paths and responses as the admin server's Spring Actuator. */
final class ProbeServlet extends HttpServlet {
    private static final long serialVersionUID = 1;

    private final transient BooleanSupplier readiness;

    ProbeServlet(BooleanSupplier readiness) {
        this.readiness = readiness;
    }

    @Override
    protected void doGet(HttpServletRequest request, HttpServletResponse response) throws IOException {
        switch (request.getRequestURI()) {
            case "/actuator/health/liveness" -> writeStatus(true, response);
            case "/actuator/health", "/actuator/health/readiness" -> writeStatus(readiness.getAsBoolean(), response);
            default -> response.setStatus(HttpServletResponse.SC_NOT_FOUND);
        }
    }

    private static void writeStatus(boolean isUp, HttpServletResponse response) throws IOException {
        response.setStatus(isUp ? HttpServletResponse.SC_OK : HttpServletResponse.SC_SERVICE_UNAVAILABLE);
        response.setContentType("application/json");
        response.getOutputStream().print(isUp ? "{\"status\":\"UP\"}" : "{\"status\":\"OUT_OF_SERVICE\"}");
    }
}
