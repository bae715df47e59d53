package io.leveret.admin.web.api;

import io.leveret.admin.cluster.AuthBackendUnavailableException;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.BrokerUnavailableException;
import io.leveret.admin.cluster.UnknownOutcomeException;
import io.leveret.admin.security.RequestBodyLimiter;
import io.leveret.admin.web.text.Json;
import io.leveret.model.control.ApiError;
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

/** Maps HTTP API exceptions to a status and a JSON error with a reason. See {@code PageErrorHandler} for pages. */
@RestControllerAdvice(annotations = Api.class)
@Order(Ordered.HIGHEST_PRECEDENCE)
class ApiErrorHandler {
    @ExceptionHandler
    ResponseEntity<Object> handleApiException(ApiException e) {
        ResponseEntity.BodyBuilder response = ResponseEntity.status(e.status()).contentType(MediaType.APPLICATION_JSON);
        e.headers().forEach((name, value) -> response.header(name, value));
        return response.body(e.body());
    }

    @ExceptionHandler
    ResponseEntity<Object> handleNodeRefusal(BrokerRefusedException e) {
        return ResponseEntity.status(e.status())
                .contentType(MediaType.APPLICATION_JSON)
                .body(e.body().isBlank() ? e.error() : Json.parse(e.body()));
    }

    @ExceptionHandler
    ResponseEntity<Object> handleUnavailable(BrokerUnavailableException e) {
        return errorResponse(503, "unavailable", String.valueOf(e.getMessage()));
    }

    @ExceptionHandler
    ResponseEntity<Object> handleBackendUnavailable(AuthBackendUnavailableException e) {
        return errorResponse(503, AuthBackendUnavailableException.ERROR, String.valueOf(e.getMessage()));
    }

    @ExceptionHandler
    ResponseEntity<Object> handleUnknownOutcome(UnknownOutcomeException e) {
        return errorResponse(504, "unknown_outcome", String.valueOf(e.getMessage()));
    }

    @ExceptionHandler
    ResponseEntity<Object> handleBodyRefused(RequestBodyLimiter.RefusedException e) {
        String error = e.status() == 413 ? "payload_too_large" : "unavailable";
        return errorResponse(e.status(), error, String.valueOf(e.getMessage()));
    }

    @ExceptionHandler
    ResponseEntity<Object> handleUnreadableForm(MultipartException e) {
        if (e.getCause() instanceof RequestBodyLimiter.RefusedException refusal) {
            return handleBodyRefused(refusal);
        }
        if (e instanceof MaxUploadSizeExceededException) {
            return errorResponse(413, "payload_too_large", "the file is too large");
        }
        Throwable cause = e.getMostSpecificCause();
        return errorResponse(400, "bad_request", "the form cannot be read: " + cause.getMessage());
    }

    @ExceptionHandler
    ResponseEntity<Object> handleInvalidParameter(MethodArgumentTypeMismatchException e) {
        return errorResponse(400, "bad_request", "invalid value '" + e.getValue() + "' for parameter " + e.getName());
    }

    @ExceptionHandler
    ResponseEntity<Object> handleUnreadableBody(HttpMessageNotReadableException e) {
        Throwable cause = e.getMostSpecificCause();
        return errorResponse(400, "bad_request", "the body cannot be read: " + cause.getMessage());
    }

    static ResponseEntity<Object> errorResponse(int status, String error, String reason) {
        return ResponseEntity.status(status)
                .contentType(MediaType.APPLICATION_JSON)
                .body(new ApiError(error, reason));
    }
}
