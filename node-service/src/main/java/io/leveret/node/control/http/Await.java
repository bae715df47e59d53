package io.leveret.node.control.http;

import io.leveret.model.Causes;
import io.leveret.node.broker.auth.AccessRefusedException;
import io.leveret.node.broker.auth.LoginsOverloadedException;
import io.leveret.node.broker.definitions.DefinitionsUnavailableException;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.queue.QueueFullException;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.runtime.Interruption;
import io.leveret.node.runtime.Pause;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Blocks an HTTP server thread until a {@code CompletionStage} completes, and maps failures to HTTP errors. */
public final class Await {
    private static final long TIMEOUT_SECONDS = 25;

    private Await() {}

    /** Waits for the stage and returns its value. For changes that may be refused, use {@link #outcome} instead. */
    public static <T> T result(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw toApiException(e.getCause() == null ? e : e.getCause());
        } catch (TimeoutException e) {
            throw ControlApiException.unknownOutcome(Causes.timedOut("request", Duration.ofSeconds(TIMEOUT_SECONDS)));
        } catch (InterruptedException e) {
            Interruption.restore();
            throw ControlApiException.unknownOutcome("this node is stopping");
        }
    }

    /** Waits for a value that the request can do without. Returns null if the stage fails or takes too long. */
    public static <T> @Nullable T resultOrNull(CompletionStage<T> stage, Duration timeout) {
        try {
            return stage.toCompletableFuture().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return null;
        } catch (InterruptedException e) {
            Interruption.restore();
            return null;
        }
    }

    /** Waits for the outcome of a change, and throws if the change was refused. */
    public static Outcome outcome(CompletionStage<Outcome> stage) {
        return throwIfRefused(result(stage));
    }

    /** Sleeps. If interrupted by node shutdown, fails the HTTP request with 503. */
    public static void sleepMillis(long millis) {
        try {
            Pause.sleepMillis(millis);
        } catch (InterruptedException e) {
            Interruption.restore();
            throw ControlApiException.unavailable("this node is stopping");
        }
    }

    public static Outcome throwIfRefused(Outcome outcome) {
        if (outcome.isRefused()) {
            throw toApiException(outcome.requireRefusal());
        }
        return outcome;
    }

    private static ControlApiException toApiException(Outcome.Refusal refusal) {
        return switch (refusal.kind()) {
            case NOT_FOUND -> ControlApiException.notFound();
            case ACCESS_REFUSED -> ControlApiException.accessRefused();
            case STALE, UNAVAILABLE -> ControlApiException.unavailable(refusal.reason());
            case PRECONDITION_FAILED, RESOURCE_LOCKED -> ControlApiException.badRequest(refusal.reason());
        };
    }

    private static RuntimeException toApiException(Throwable failure) {
        if (failure instanceof BrokerException exception) {
            return toApiException(exception);
        }
        if (failure instanceof AccessRefusedException exception) {
            return ControlApiException.of(exception);
        }
        if (failure instanceof DefinitionsUnavailableException) {
            return ControlApiException.unknownOutcome(String.valueOf(failure.getMessage()));
        }
        if (failure instanceof QueueUnavailableException || failure instanceof QueueFullException) {
            return ControlApiException.badRequest(String.valueOf(failure.getMessage()));
        }
        if (failure instanceof LoginsOverloadedException) {
            return ControlApiException.unavailable(String.valueOf(failure.getMessage()));
        }
        if (failure instanceof ConnectException) {
            return ControlApiException.unavailable(Causes.describe(failure));
        }
        if (failure instanceof IOException) {
            return ControlApiException.unknownOutcome(Causes.describe(failure));
        }
        return failure instanceof RuntimeException runtime ? runtime : new IllegalStateException(failure);
    }

    private static ControlApiException toApiException(BrokerException exception) {
        String reason = String.valueOf(exception.getMessage());
        return switch (exception.kind()) {
            case NOT_FOUND -> new ControlApiException(404, "not_found", reason);
            case ACCESS_REFUSED -> ControlApiException.accessRefused();
            case RESOURCE_ERROR -> ControlApiException.unavailable(reason);
            case INTERNAL_ERROR -> ControlApiException.unknownOutcome(reason);
            default -> ControlApiException.badRequest(reason);
        };
    }
}
