package io.leveret.node.control.resource.access;

import io.leveret.model.Causes;
import io.leveret.model.VhostName;
import io.leveret.model.definition.PermissionDefinition;
import io.leveret.model.view.LoginExplanation;
import io.leveret.model.view.LoginExplanation.Access;
import io.leveret.node.broker.auth.AccessCheck;
import io.leveret.node.broker.auth.Authenticator;
import io.leveret.node.broker.auth.Authorizer;
import io.leveret.node.broker.auth.BackendUnavailableException;
import io.leveret.node.broker.auth.Login;
import io.leveret.node.broker.auth.LoginChain;
import io.leveret.node.broker.auth.LoginResult;
import io.leveret.node.broker.auth.Permission;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Implements {@code explain_login}, which shows how each auth backend handles a login. Blocks on the backends. */
record LoginExplainer(MetadataStore store, Authenticator authenticator, Map<String, String> query) {
    private static final String ALLOWED = "allowed";
    private static final String REFUSED = "refused";
    private static final String UNAVAILABLE = "unavailable";

    LoginExplanation explain(LoginChain.Attempt attempt) {
        LoginChain.Verdict verdict = Await.result(authenticator.explain(attempt));
        Login login = verdict.login();
        return new LoginExplanation(
                store.localNode().value(),
                verdict.steps().stream().map(LoginExplainer::view).toList(),
                login == null ? null : explainUser(login));
    }

    private static LoginExplanation.Step view(LoginChain.Step step) {
        List<String> notes = new ArrayList<>(step.notes());
        String outcome = "accepted";
        if (step.result() instanceof LoginResult.Refused refused) {
            notes.add(refused.reason());
            outcome = step.outage() == null ? REFUSED : UNAVAILABLE;
        }
        return new LoginExplanation.Step(
                step.backend(), step.isAuthentication() ? "authentication" : "authorisation", outcome, notes);
    }

    private LoginExplanation.User explainUser(Login login) {
        List<Access> results = new ArrayList<>();
        for (AccessCheck check : accessChecks(login)) {
            Access result = explainAccess(login, check);
            results.add(result);
            // Stop once the vhost is refused, or if the backend is down and each further check would time out.
            if (result.outcome().equals(UNAVAILABLE)
                    || (query.containsKey("vhost")
                            && check.kind() == AccessCheck.Kind.VHOST
                            && result.outcome().equals(REFUSED))) {
                break;
            }
        }
        return new LoginExplanation.User(
                login.user().value(),
                login.link().toString(),
                authenticator.checkerFor(login).tags(),
                login.expires() ? Long.valueOf(login.account().expiresAtMillis()) : null,
                results);
    }

    private List<AccessCheck> accessChecks(Login login) {
        String vhostName = query.get("vhost");
        if (vhostName == null) {
            return store.image().vhosts().keySet().stream()
                    .map(vhost -> AccessCheck.vhost(vhost, login.peerHost()))
                    .toList();
        }
        VhostName vhost = new VhostName(vhostName);
        if (store.image().vhost(vhost) == null) {
            throw ControlApiException.badRequest("vhost '" + vhost + "' does not exist");
        }
        List<AccessCheck> checks = new ArrayList<>(List.of(AccessCheck.vhost(vhost, login.peerHost())));
        String key = query.get("routing-key");
        for (AccessCheck.Kind kind : List.of(AccessCheck.Kind.QUEUE, AccessCheck.Kind.EXCHANGE)) {
            String name = query.get(kind.lowerCaseName());
            if (name != null) {
                for (Permission permission : Permission.values()) {
                    checks.add(AccessCheck.resource(kind, vhost, name, permission));
                    if (kind == AccessCheck.Kind.EXCHANGE && key != null && permission != Permission.CONFIGURE) {
                        checks.add(AccessCheck.topic(vhost, name, permission, key));
                    }
                }
            }
        }
        return checks;
    }

    private Access explainAccess(Login login, AccessCheck check) {
        List<String> notes = new CopyOnWriteArrayList<>();
        String outcome =
                Await.result(authenticator.explain(login, check, notes::add).handle((isAllowed, failure) -> {
                    if (failure == null) {
                        return isAllowed ? ALLOWED : REFUSED;
                    }
                    notes.add(((BackendUnavailableException) Causes.unwrap(failure)).reason());
                    return UNAVAILABLE;
                }));
        Authorizer authorizer = authenticator.authorizerFor(login);
        String hint = outcome.equals(REFUSED) ? authorizer.refusalHint(check) : null;
        if (hint != null) {
            notes.add(hint);
        } else if (outcome.equals(ALLOWED) && check.kind() == AccessCheck.Kind.VHOST) {
            authorizer.scopesIn(check.vhost()).forEach(scope -> notes.add(scope.toString()));
            notes.addAll(patterns(
                    login.hasInternalPermissions() ? store.image().permission(login.user(), check.vhost()) : null));
        }
        return new Access(describe(check), outcome, notes);
    }

    private static List<String> patterns(@Nullable PermissionDefinition permission) {
        return permission == null
                ? List.of()
                : List.of("configure '" + permission.configure() + "', write '" + permission.write() + "', read '"
                        + permission.read() + "'");
    }

    private static String describe(AccessCheck check) {
        String permission = check.permission().lowerCaseName();
        return switch (check.kind()) {
            case VHOST -> "vhost '" + check.vhost() + "'";
            case QUEUE, EXCHANGE -> permission + " " + check.kind().lowerCaseName() + " '" + check.name() + "'";
            case TOPIC -> permission + " topic '" + check.routingKey() + "' in exchange '" + check.name() + "'";
        };
    }
}
