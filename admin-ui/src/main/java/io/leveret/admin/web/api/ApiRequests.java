package io.leveret.admin.web.api;

import io.leveret.model.api.Operation;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.api.Operations;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.springframework.web.servlet.HandlerMapping;

/** Finds the declared operation of an HTTP API request, once Spring has selected a handler. Thread-safe. */
public final class ApiRequests {
    private static final Map<String, Operation<?>> BY_MAPPING = Operations.all().stream()
            .filter(Operation::isExposed)
            .collect(Collectors.toMap(
                    operation -> operation.method() + " " + pattern(operation), operation -> operation));

    private ApiRequests() {}

    static String pattern(Operation<?> operation) {
        return "/api/" + operation.template().pattern();
    }

    /** Fails for a controller method without a declaration, which would have no required tag. */
    static Operation<?> operation(HttpServletRequest request) {
        String mapping = (request.getMethod().equals("HEAD") ? "GET" : request.getMethod()) + " "
                + request.getAttribute(HandlerMapping.BEST_MATCHING_PATTERN_ATTRIBUTE);
        return Objects.requireNonNull(BY_MAPPING.get(mapping), () -> "no exposed operation declares " + mapping);
    }

    /** Returns the control API request with the same method and path, but without a query or body. */
    @SuppressWarnings("unchecked")
    public static Call<?> call(HttpServletRequest request) {
        return operation(request)
                .at((Map<String, String>) request.getAttribute(HandlerMapping.URI_TEMPLATE_VARIABLES_ATTRIBUTE));
    }
}
