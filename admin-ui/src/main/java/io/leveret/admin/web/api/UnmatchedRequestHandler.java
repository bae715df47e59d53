package io.leveret.admin.web.api;

import io.leveret.admin.security.RequestPaths;
import io.leveret.model.control.ApiError;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.HttpMediaTypeNotAcceptableException;
import org.springframework.web.HttpRequestMethodNotSupportedException;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.servlet.resource.NoResourceFoundException;

/** Responds with 404, 405 or 406 to /api requests that no handler accepts. Pages keep Spring's default handling. */
@RestControllerAdvice
@Order(Ordered.HIGHEST_PRECEDENCE)
class UnmatchedRequestHandler {
    private static final String API = "/api";
    /** The order of methods in the {@code Allow} header. */
    private static final List<String> METHODS = List.of("HEAD", "GET", "POST", "PUT", "DELETE", "OPTIONS");

    @ExceptionHandler
    ResponseEntity<Object> handleUnknownPath(NoResourceFoundException e, HttpServletRequest request)
            throws NoResourceFoundException {
        if (!isApi(request)) {
            throw e;
        }
        return ResponseEntity.status(404)
                .contentType(MediaType.APPLICATION_JSON)
                .body(new ApiError("Object Not Found", "Not Found"));
    }

    @ExceptionHandler
    ResponseEntity<Object> handleUnsupportedMethod(HttpRequestMethodNotSupportedException e, HttpServletRequest request)
            throws HttpRequestMethodNotSupportedException {
        if (!isApi(request)) {
            throw e;
        }
        String[] supported = e.getSupportedMethods();
        List<String> supportedMethods = supported == null ? List.of() : List.of(supported);
        List<String> allowed = METHODS.stream()
                .filter(method -> method.equals("OPTIONS")
                        || supportedMethods.contains(method)
                        || (method.equals("HEAD") && supportedMethods.contains("GET")))
                .toList();
        return ResponseEntity.status(405)
                .header(HttpHeaders.ALLOW, String.join(", ", allowed))
                .build();
    }

    @ExceptionHandler
    ResponseEntity<Object> handleNotAcceptable(HttpMediaTypeNotAcceptableException e, HttpServletRequest request)
            throws HttpMediaTypeNotAcceptableException {
        if (!isApi(request)) {
            throw e;
        }
        return ResponseEntity.status(406).build();
    }

    static boolean isApi(HttpServletRequest request) {
        String path = RequestPaths.of(request);
        return path.equals(API) || path.startsWith(API + "/");
    }
}
