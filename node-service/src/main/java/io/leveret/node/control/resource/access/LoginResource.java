package io.leveret.node.control.resource.access;

import io.leveret.model.NodeName;
import io.leveret.model.api.AuthOperations;
import io.leveret.model.api.LocalOperations;
import io.leveret.model.api.Operation;
import io.leveret.model.view.LoginAttemptsView;
import io.leveret.node.broker.auth.Authenticator;
import io.leveret.node.broker.auth.LoginAttempts;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** Routes for each node's login attempt counters. */
public final class LoginResource {
    private final ResourceContext resources;
    private final Supplier<Authenticator> authenticator;

    public LoginResource(ResourceContext resources, Supplier<Authenticator> authenticator) {
        this.resources = resources;
        this.authenticator = authenticator;
    }

    public void addTo(Routes routes) {
        routes.add(
                        AuthOperations.ATTEMPTS,
                        request -> dispatch(request, AuthOperations.ATTEMPTS, lister(LoginAttempts::protocols)))
                .add(
                        AuthOperations.SOURCES,
                        request -> dispatch(request, AuthOperations.SOURCES, lister(LoginAttempts::sources)))
                .add(
                        AuthOperations.RESET_ATTEMPTS,
                        request -> dispatch(request, AuthOperations.RESET_ATTEMPTS, LoginResource::reset))
                .add(LocalOperations.TRACK_LOGINS, request -> trackSources(true))
                .add(LocalOperations.UNTRACK_LOGINS, request -> trackSources(false));
    }

    private HandlerResponse trackSources(boolean isEnabled) {
        authenticator.get().attempts().setTrackSources(isEnabled);
        return HandlerResponse.noContent();
    }

    private static Function<LoginAttempts, HandlerResponse> lister(
            Function<LoginAttempts, List<LoginAttempts.Row>> rows) {
        return attempts -> HandlerResponse.ok(
                rows.apply(attempts).stream().map(LoginResource::view).toList());
    }

    private static HandlerResponse reset(LoginAttempts attempts) {
        attempts.reset();
        return HandlerResponse.noContent();
    }

    /** Handles the request locally, or forwards it to the node named in the path. */
    private HandlerResponse dispatch(
            ControlRequest request, Operation<?> operation, Function<LoginAttempts, HandlerResponse> handler) {
        NodeName node = new NodeName(request.pathParam("node"));
        if (node.equals(resources.store().localNode())) {
            return handler.apply(authenticator.get().attempts());
        }
        if (!resources.store().cluster().isLive(node)) {
            throw ControlApiException.notFound();
        }
        return resources.cluster().forward(node, operation.method(), operation.path(node.value()), new byte[0]);
    }

    private static LoginAttemptsView view(LoginAttempts.Row row) {
        return new LoginAttemptsView(
                row.address(),
                row.user(),
                row.protocol(),
                row.succeeded() + row.failed(),
                row.failed(),
                row.succeeded());
    }
}
