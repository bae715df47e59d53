package io.leveret.admin.web.api;

import jakarta.servlet.http.HttpServletRequest;
import org.apache.tomcat.util.http.InvalidParameterException;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;

/**
 * Responds with 400 to an /api request whose query cannot be decoded, even before a handler has been selected. It comes
 * last, because it would otherwise match the causes of exceptions that have their own handlers.
 */
@RestControllerAdvice
@Order(Ordered.LOWEST_PRECEDENCE)
class UnreadableQueryHandler {
    @ExceptionHandler
    ResponseEntity<Object> handle(InvalidParameterException e, HttpServletRequest request) {
        if (!UnmatchedRequestHandler.isApi(request)) {
            throw e;
        }
        return ApiErrorHandler.errorResponse(400, "bad_request", "the query cannot be read: " + e.getMessage());
    }
}
