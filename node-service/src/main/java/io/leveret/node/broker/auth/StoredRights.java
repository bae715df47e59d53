package io.leveret.node.broker.auth;

import io.leveret.model.definition.Creator;
import java.util.List;
import java.util.Objects;

/**
 * The rights in the grant of an external author. A backend answers apart for a queue and an exchange of one name, so a stored
 * scope may begin with its kind. Pure.
 */
public final class StoredRights implements Rights {
    private final String backend;
    private final List<Scope> ofQueues;
    private final List<Scope> ofExchanges;

    StoredRights(Creator.Grant grant) {
        backend = grant.backend();
        ofQueues = scopes(grant, Question.Kind.QUEUE);
        ofExchanges = scopes(grant, Question.Kind.EXCHANGE);
    }

    /** The text of a scope that holds only for questions of this kind. Topics belong to exchanges. */
    public static String onlyFor(Question.Kind kind, Scope scope) {
        return prefix(kind) + scope;
    }

    private static String prefix(Question.Kind kind) {
        return kind == Question.Kind.QUEUE ? "queue " : "exchange ";
    }

    private static List<Scope> scopes(Creator.Grant grant, Question.Kind kind) {
        return grant.scopes().stream()
                .map(each -> Scope.parse(each.replaceFirst("^" + prefix(kind), "")))
                .filter(Objects::nonNull)
                .toList();
    }

    @Override
    public Boolean known(Question question) {
        return Scope.allow(question.kind() == Question.Kind.QUEUE ? ofQueues : ofExchanges, question);
    }

    @Override
    public String missing(Question refused) {
        return "this is not among the rights that '" + backend + "' gave when the parameter was saved";
    }
}
