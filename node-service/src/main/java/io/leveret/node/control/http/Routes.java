package io.leveret.node.control.http;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Maps HTTP methods and paths to handlers. Built once, and then safe to read from any thread. */
public final class Routes {

    private final List<Route> routes = new ArrayList<>();

    /** Handles a request. It may block, because it does not run on an event loop. */
    @FunctionalInterface
    public interface Handler {
        HandlerResponse handle(ControlRequest request);
    }

    /** The handler for a path, with the values of the path's variables. */
    public record Match(Handler handler, Map<String, String> pathParams) {}

    private record Route(String method, List<String> pattern, Handler handler) {
        String name() {
            return method + " " + String.join("/", pattern);
        }

        @Nullable
        Map<String, String> matchPath(List<String> path) {
            if (path.size() != pattern.size()) {
                return null;
            }
            Map<String, String> pathParams = new HashMap<>();
            for (int i = 0; i < path.size(); i++) {
                String segment = pattern.get(i);
                if (segment.startsWith("{")) {
                    pathParams.put(segment.substring(1, segment.length() - 1), path.get(i));
                } else if (!segment.equals(path.get(i))) {
                    return null;
                }
            }
            return pathParams;
        }
    }

    /** Adds a route with a path such as {@code queues/{vhost}/{queue}}. If two routes match, the first added wins. */
    public Routes add(String method, String path, Handler handler) {
        routes.add(new Route(method, List.of(path.split("/")), handler));
        return this;
    }

    /** Adds a route that only the operator's CLI may call. Requests on behalf of a user are refused. */
    public Routes addForOperator(String method, String path, Handler handler) {
        return add(method, path, request -> {
            if (request.login() != null) {
                throw ControlApiException.accessRefused();
            }
            return handler.handle(request);
        });
    }

    /** Returns a copy with each handler wrapped. The wrapper also receives the route's {@linkplain #names name}. */
    public Routes wrapHandlers(BiFunction<String, Handler, Handler> wrapper) {
        Routes wrapped = new Routes();
        routes.forEach(route -> wrapped.routes.add(
                new Route(route.method(), route.pattern(), wrapper.apply(route.name(), route.handler()))));
        return wrapped;
    }

    /** Returns the method and path of every route, such as {@code PUT queues/{vhost}/{queue}}. */
    public List<String> names() {
        return routes.stream().map(Route::name).toList();
    }

    /** Finds the handler for the decoded path segments, or rejects the request with 404 or 405. */
    public Match find(String method, List<String> path) {
        boolean pathExists = false;
        for (Route route : routes) {
            Map<String, String> pathParams = route.matchPath(path);
            if (pathParams != null && route.method().equals(method)) {
                return new Match(route.handler(), pathParams);
            }
            pathExists |= pathParams != null;
        }
        throw pathExists
                ? new ControlApiException(405, "method_not_allowed", "Method Not Allowed")
                : ControlApiException.notFound();
    }
}
