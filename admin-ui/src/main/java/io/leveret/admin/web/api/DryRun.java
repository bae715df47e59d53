package io.leveret.admin.web.api;

import jakarta.servlet.http.HttpServletRequest;
import java.util.stream.Stream;
import org.springframework.http.HttpMethod;
import org.springframework.web.method.HandlerMethod;

/** Handles the {@code dry-run} parameter. A request with this parameter never changes anything. */
public final class DryRun {
    private DryRun() {}

    public static boolean isRequested(HttpServletRequest request) {
        return Stream.of("dry-run", "dry_run")
                .map(request::getParameter)
                .anyMatch(value -> value != null && !value.equals("false"));
    }

    static void rejectIfUnsupported(HttpServletRequest request, HandlerMethod handler) {
        boolean isQuery = HttpMethod.GET.matches(request.getMethod()) || HttpMethod.HEAD.matches(request.getMethod());
        if (!isQuery && !handler.hasMethodAnnotation(SupportsDryRun.class) && isRequested(request)) {
            throw ApiException.badRequest("only policies, definitions and moves have a dry run; nothing was changed");
        }
    }
}
