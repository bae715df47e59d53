package io.leveret.node.control.resource.access;

import io.leveret.model.Causes;
import io.leveret.model.VhostName;
import io.leveret.model.definition.PermissionDefinition;
import io.leveret.model.view.LoginExplanation;
import io.leveret.model.view.LoginExplanation.Access;
import io.leveret.node.broker.auth.AccessCheck;
import io.leveret.node.broker.auth.Authorizer;
import io.leveret.node.broker.auth.BackendUnavailableException;
import io.leveret.node.broker.auth.Login;
import io.leveret.node.broker.auth.LoginChain;
import io.leveret.node.broker.auth.LoginResult;
import io.leveret.node.broker.auth.Permission;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.spi.ControlContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Answers {@code explain_login}. Blocks while the backends answer. */
record LoginExplainer(ControlContext scope, Map<String, String> query) {
    private static final String ALLOWED = "allowed";
    private static final String REFUSED = "refused";
    private static final String UNAVAILABLE = "unavailable";

    LoginExplanation explain(LoginChain.Attempt attempt) {
        LoginChain.Verdict verdict = Await.result(scope.authenticator().explain(attempt));
        Login login = verdict.login();
        return new LoginExplanation(
                scope.store().localNode().value(),
                verdict.steps().stream().map(LoginExplainer::view).toList(),
                login == null ? null : user(login));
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

    private LoginExplanation.User user(Login login) {
        List<Access> access = new ArrayList<>();
        for (AccessCheck each : questions(login)) {
            Access answer = access(login, each);
            access.add(answer);
            // An outage would cost a timeout for each further question.
            if (answer.outcome().equals(UNAVAILABLE)
                    || (query.containsKey("vhost")
                            && each.kind() == AccessCheck.Kind.VHOST
                            && answer.outcome().equals(REFUSED))) {
                break;
            }
        }
        return new LoginExplanation.User(
                login.user().value(),
                login.link().toString(),
                scope.authenticator().rightsOf(login).tags(),
                login.expires() ? Long.valueOf(login.account().expiresAtMillis()) : null,
                access);
    }

    private List<AccessCheck> questions(Login login) {
        String named = query.get("vhost");
        if (named == null) {
            return scope.store().image().vhosts().keySet().stream()
                    .map(each -> AccessCheck.vhost(each, login.peerHost()))
                    .toList();
        }
        VhostName vhost = new VhostName(named);
        if (scope.store().image().vhost(vhost) == null) {
            throw ControlApiException.badRequest("vhost '" + vhost + "' does not exist");
        }
        List<AccessCheck> questions = new ArrayList<>(List.of(AccessCheck.vhost(vhost, login.peerHost())));
        String key = query.get("routing-key");
        for (AccessCheck.Kind kind : List.of(AccessCheck.Kind.QUEUE, AccessCheck.Kind.EXCHANGE)) {
            String name = query.get(kind.word());
            if (name != null) {
                for (Permission each : Permission.values()) {
                    questions.add(AccessCheck.resource(kind, vhost, name, each));
                    if (kind == AccessCheck.Kind.EXCHANGE && key != null && each != Permission.CONFIGURE) {
                        questions.add(AccessCheck.topic(vhost, name, each, key));
                    }
                }
            }
        }
        return questions;
    }

    private Access access(Login login, AccessCheck question) {
        List<String> notes = new CopyOnWriteArrayList<>();
        String outcome = Await.result(scope.authenticator()
                .explain(login, question, notes::add)
                .handle((isAllowed, thrown) -> {
                    if (thrown == null) {
                        return isAllowed ? ALLOWED : REFUSED;
                    }
                    notes.add(((BackendUnavailableException) Causes.unwrap(thrown)).reason());
                    return UNAVAILABLE;
                }));
        Authorizer rights = scope.authenticator().backendRights(login);
        String missing = outcome.equals(REFUSED) ? rights.missing(question) : null;
        if (missing != null) {
            notes.add(missing);
        } else if (outcome.equals(ALLOWED) && question.kind() == AccessCheck.Kind.VHOST) {
            rights.scopesIn(question.vhost()).forEach(each -> notes.add(each.toString()));
            notes.addAll(patterns(
                    login.hasInternalRights()
                            ? scope.store().image().permission(login.user(), question.vhost())
                            : null));
        }
        return new Access(subject(question), outcome, notes);
    }

    private static List<String> patterns(@Nullable PermissionDefinition permission) {
        return permission == null
                ? List.of()
                : List.of("configure '" + permission.configure() + "', write '" + permission.write() + "', read '"
                        + permission.read() + "'");
    }

    private static String subject(AccessCheck question) {
        String permission = question.permission().word();
        return switch (question.kind()) {
            case VHOST -> "vhost '" + question.vhost() + "'";
            case QUEUE, EXCHANGE -> permission + " " + question.kind().word() + " '" + question.name() + "'";
            case TOPIC -> permission + " topic '" + question.routingKey() + "' in exchange '" + question.name() + "'";
        };
    }
}
