package io.leveret.node.broker.vhost;

import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.DefinitionsUnavailableException;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.Outcome.RefusalKind;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.broker.vhost.BrokerException.Kind;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** Submits definition changes, and translates refusals and failures into {@link BrokerException}s. */
final class DefinitionSubmitter {
    private final Definitions definitions;
    private final String author;

    /** Changes are attributed to {@code author}: see {@link Definitions#submit(DefinitionChange, String)}. */
    DefinitionSubmitter(Definitions definitions, String author) {
        this.definitions = definitions;
        this.author = author;
    }

    String author() {
        return author;
    }

    /** Submits a change and returns its outcome. If it is refused, the stage fails with a {@link BrokerException}. */
    CompletionStage<Outcome> submit(DefinitionChange change) {
        return definitions
                .submit(change, author)
                .thenApply(outcome -> {
                    if (outcome.isRefused()) {
                        throw toException(outcome.requireRefusal());
                    }
                    return outcome;
                })
                .exceptionallyCompose(error -> failed(translate(error)));
    }

    /** Waits until all nodes have this node's definitions. An object that exists locally may not have reached them. */
    CompletionStage<Void> awaitPropagation() {
        return translateFailure(definitions.whenPropagated());
    }

    static CompletionStage<Void> whenCurrent(Definitions definitions) {
        return translateFailure(definitions.whenCurrent());
    }

    /** Discards the stage's result, and translates its failure with {@link #translate}. */
    static CompletionStage<Void> translateFailure(CompletionStage<?> stage) {
        return stage.<Void>thenApply(result -> null).exceptionallyCompose(error -> failed(translate(error)));
    }

    static BrokerException toException(Outcome.Refusal refusal) {
        return new BrokerException(toKind(refusal.kind()), refusal.reason());
    }

    private static Kind toKind(RefusalKind kind) {
        return switch (kind) {
            case NOT_FOUND -> Kind.NOT_FOUND;
            case PRECONDITION_FAILED -> Kind.PRECONDITION_FAILED;
            case ACCESS_REFUSED -> Kind.ACCESS_REFUSED;
            case RESOURCE_LOCKED -> Kind.RESOURCE_LOCKED;
            case STALE -> Kind.INTERNAL_ERROR;
            case UNAVAILABLE -> Kind.RESOURCE_ERROR;
        };
    }

    /** Translates an expected exception into the error for the client. Other exceptions are only unwrapped. */
    static Throwable translate(Throwable error) {
        Throwable cause = error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
        if (cause instanceof QueueUnavailableException) {
            return new BrokerException(Kind.NOT_FOUND, String.valueOf(cause.getMessage()));
        }
        if (cause instanceof DefinitionsUnavailableException) {
            return new BrokerException(Kind.INTERNAL_ERROR, String.valueOf(cause.getMessage()));
        }
        return cause;
    }

    static <T> CompletionStage<T> failed(Throwable error) {
        return CompletableFuture.failedFuture(error);
    }

    static <T> CompletionStage<T> refused(Kind kind, String reason) {
        return failed(new BrokerException(kind, reason));
    }

    static boolean isNotFound(Throwable error) {
        return translate(error) instanceof BrokerException refusal && refusal.kind() == Kind.NOT_FOUND;
    }
}
