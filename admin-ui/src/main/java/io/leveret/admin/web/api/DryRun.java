package io.leveret.admin.web.api;

import io.leveret.model.api.Operation;
import io.leveret.model.api.Query;
import jakarta.servlet.http.HttpServletRequest;
import java.util.stream.Stream;

/** Handles the {@code dry-run} parameter. A request with this parameter never changes anything. */
public final class DryRun {
    private DryRun() {}

    public static boolean isRequested(HttpServletRequest request) {
        return Stream.of("dry-run", "dry_run")
                .map(request::getParameter)
                .anyMatch(value -> value != null && !value.equals("false"));
    }

    static void rejectIfUnsupported(HttpServletRequest request, Operation<?> operation) {
        if (!operation.method().equals("GET") && !operation.query().contains(Query.DRY_RUN) && isRequested(request)) {
            throw ApiException.badRequest("only policies, definitions and moves have a dry run; nothing was changed");
        }
    }
}
