package io.leveret.admin.web.api;

import io.leveret.admin.cluster.AuthBackendUnavailableException;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.BrokerUnavailableException;
import io.leveret.admin.cluster.UnknownOutcomeException;
import io.leveret.admin.security.RequestBodyLimiter;
import io.leveret.admin.web.text.Json;
import io.leveret.model.control.ApiError;
import org.apache.tomcat.util.http.InvalidParameterException;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.http.converter.HttpMessageNotReadableException;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.method.annotation.MethodArgumentTypeMismatchException;
import org.springframework.web.multipart.MaxUploadSizeExceededException;
import org.springframework.web.multipart.MultipartException;

/**
 * Turns every exception of the HTTP API into a status and {@code {"error":…,"reason":…}}. {@code PageErrorHandler} serves
 * pages.
 */
@RestControllerAdvice(annotations = Api.class)
@Order(Ordered.HIGHEST_PRECEDENCE)
class ApiErrorHandler {
    @ExceptionHandler
    ResponseEntity<Object> refusedHere(ApiException problem) {
        ResponseEntity.BodyBuilder answer =
                ResponseEntity.status(problem.status()).contentType(MediaType.APPLICATION_JSON);
        problem.headers().forEach((name, value) -> answer.header(name, value));
        return answer.body(problem.body());
    }

    @ExceptionHandler
    ResponseEntity<Object> refusedByNode(BrokerRefusedException refused) {
        return ResponseEntity.status(refused.status())
                .contentType(MediaType.APPLICATION_JSON)
                .body(refused.body().isBlank() ? refused.error() : Json.parse(refused.body()));
    }

    @ExceptionHandler
    ResponseEntity<Object> unavailable(BrokerUnavailableException unavailable) {
        return error(503, "unavailable", String.valueOf(unavailable.getMessage()));
    }

    @ExceptionHandler
    ResponseEntity<Object> backendUnavailable(AuthBackendUnavailableException unavailable) {
        return error(503, AuthBackendUnavailableException.ERROR, String.valueOf(unavailable.getMessage()));
    }

    @ExceptionHandler
    ResponseEntity<Object> unknownOutcome(UnknownOutcomeException unknown) {
        return error(504, "unknown_outcome", String.valueOf(unknown.getMessage()));
    }

    @ExceptionHandler
    ResponseEntity<Object> noMemory(RequestBodyLimiter.RefusedException refused) {
        String error = refused.status() == 413 ? "payload_too_large" : "unavailable";
        return error(refused.status(), error, String.valueOf(refused.getMessage()));
    }

    @ExceptionHandler
    ResponseEntity<Object> unreadableForm(MultipartException unreadable) {
        if (unreadable.getCause() instanceof RequestBodyLimiter.RefusedException refused) {
            return noMemory(refused);
        }
        if (unreadable instanceof MaxUploadSizeExceededException) {
            return error(413, "payload_too_large", "the file is too large");
        }
        Throwable cause = unreadable.getMostSpecificCause();
        return error(400, "bad_request", "the form cannot be read: " + cause.getMessage());
    }

    @ExceptionHandler
    ResponseEntity<Object> unreadableQuery(InvalidParameterException unreadable) {
        return error(400, "bad_request", "the query cannot be read: " + unreadable.getMessage());
    }

    @ExceptionHandler
    ResponseEntity<Object> wrongParameter(MethodArgumentTypeMismatchException wrong) {
        return error(400, "bad_request", "invalid value '" + wrong.getValue() + "' for parameter " + wrong.getName());
    }

    @ExceptionHandler
    ResponseEntity<Object> unreadableBody(HttpMessageNotReadableException unreadable) {
        Throwable cause = unreadable.getMostSpecificCause();
        return error(400, "bad_request", "the body cannot be read: " + cause.getMessage());
    }

    private static ResponseEntity<Object> error(int status, String error, String reason) {
        return ResponseEntity.status(status)
                .contentType(MediaType.APPLICATION_JSON)
                .body(new ApiError(error, reason));
    }
}
