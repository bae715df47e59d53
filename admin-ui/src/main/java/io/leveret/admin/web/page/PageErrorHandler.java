package io.leveret.admin.web.page;

import io.leveret.admin.cluster.AuthBackendUnavailableException;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.BrokerUnavailableException;
import io.leveret.admin.cluster.UnknownOutcomeException;
import io.leveret.admin.security.RequestPaths;
import io.leveret.admin.sso.ProviderException;
import io.leveret.admin.web.text.ErrorMessages;
import jakarta.servlet.http.HttpServletRequest;
import java.util.LinkedHashMap;
import java.util.Map;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.servlet.ModelAndView;

/** Shows an error page when a page or a change fails, and the {@link Confirmation} that holds up a change. */
@ControllerAdvice(annotations = Page.class)
class PageErrorHandler {
    private final DeletionLog deletions;

    PageErrorHandler(DeletionLog deletions) {
        this.deletions = deletions;
    }

    @ExceptionHandler
    ModelAndView ask(Confirmation.ConfirmationRequiredException open, HttpServletRequest request) {
        Map<String, String> fields = new LinkedHashMap<>();
        request.getParameterMap().forEach((name, values) -> fields.put(name, values[0]));
        fields.remove("_csrf");
        return new ModelAndView(
                "question", Map.of("question", open.question(), "fields", fields, "action", RequestPaths.of(request)));
    }

    @ExceptionHandler
    ModelAndView unavailable(BrokerUnavailableException unavailable) {
        if (String.valueOf(unavailable.getMessage()).contains("has no majority")) {
            return page(
                    503,
                    "The cluster has no majority",
                    "Nothing was changed. Start the nodes that the overview shows as down, and try again.");
        }
        return page(
                503,
                "No node is available",
                "Nothing can be shown or changed, because " + unavailable.getMessage()
                        + ". Start the nodes, or check LEVERET_NODES and the secret of the admin.");
    }

    @ExceptionHandler
    ModelAndView backendUnavailable(AuthBackendUnavailableException unavailable) {
        return page(
                503,
                "Your rights cannot be checked now",
                "Nothing was changed, and you stay logged in. Reason: " + unavailable.getMessage());
    }

    @ExceptionHandler
    ModelAndView providerUnavailable(ProviderException unavailable) {
        return page(
                503,
                "Your login cannot be renewed now",
                "Nothing was changed, and you stay logged in. " + unavailable.getMessage());
    }

    @ExceptionHandler
    ModelAndView unknownOutcome(UnknownOutcomeException unknown) {
        return page(
                504,
                "It is not known whether the change was made",
                unknown.getMessage()
                        + ". Look at the object before you try again. The history lists this change with an unknown outcome.");
    }

    @ExceptionHandler
    ModelAndView refused(BrokerRefusedException refused) {
        NotFoundObject missing = refused.status() == 404 ? NotFoundObject.at(refused.path()) : null;
        if (missing != null) {
            return page(404, missing.title(), missing.explanation(deletions))
                    .addObject("list", missing.kind().list());
        }
        return page(
                refused.status(),
                "The cluster refused the request",
                ErrorMessages.inWords(refused.error().reason()));
    }

    @ExceptionHandler
    ModelAndView noAccess(NoAccessException no) {
        return page(403, "No access to this page", String.valueOf(no.getMessage()));
    }

    private static ModelAndView page(int status, String title, String text) {
        ModelAndView page = new ModelAndView("problem", Map.of("title", title, "text", text));
        page.setStatus(HttpStatus.valueOf(status));
        return page;
    }
}
