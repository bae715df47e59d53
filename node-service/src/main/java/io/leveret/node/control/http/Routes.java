package io.leveret.node.control.http;

import io.leveret.model.api.Operation;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/** Binds operations to handlers. Built once, and then safe to read from any thread. */
public final class Routes {

    private final Map<Operation<?>, Handler> handlers = new LinkedHashMap<>();

    /** Handles a request. It may block, because it does not run on an event loop. */
    @FunctionalInterface
    public interface Handler {
        HandlerResponse handle(ControlRequest request);
    }

    /** The handler for a path, with the values of the path's variables. */
    public record Match(Handler handler, Map<String, String> pathParams) {}

    /** Binds an operation. If two match a request, the first added wins. */
    public Routes add(Operation<?> operation, Handler handler) {
        handlers.put(operation, request -> {
            if (operation.isOperatorOnly() && request.login() != null) {
                throw ControlApiException.accessRefused();
            }
            return handler.handle(request);
        });
        return this;
    }

    /** Returns a copy with each handler wrapped. */
    public Routes wrapHandlers(BiFunction<Operation<?>, Handler, Handler> wrapper) {
        Routes wrapped = new Routes();
        handlers.forEach((operation, handler) -> wrapped.handlers.put(operation, wrapper.apply(operation, handler)));
        return wrapped;
    }

    public Map<Operation<?>, Handler> handlers() {
        return Collections.unmodifiableMap(handlers);
    }

    /** Finds the handler for the decoded path segments, or rejects the request with 404 or 405. */
    public Match find(String method, List<String> path) {
        boolean pathExists = false;
        for (Map.Entry<Operation<?>, Handler> route : handlers.entrySet()) {
            Map<String, String> pathParams = route.getKey().template().match(path);
            if (pathParams != null && route.getKey().method().equals(method)) {
                return new Match(route.getValue(), pathParams);
            }
            pathExists |= pathParams != null;
        }
        throw pathExists
                ? new ControlApiException(405, "method_not_allowed", "Method Not Allowed")
                : ControlApiException.notFound();
    }
}
