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
import java.util.List;
import java.util.Map;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.servlet.DispatcherServlet;
import org.springframework.web.servlet.ModelAndView;

/** Renders an error page when a request fails, and the {@link Confirmation} page when one is required. */
@ControllerAdvice(annotations = Page.class)
@Order(0)
class PageErrorHandler {
    private final DeletionLog deletions;

    PageErrorHandler(DeletionLog deletions) {
        this.deletions = deletions;
    }

    @ExceptionHandler
    ModelAndView showConfirmation(Confirmation.ConfirmationRequiredException e, HttpServletRequest request) {
        Map<String, String> fields = new LinkedHashMap<>();
        request.getParameterMap().forEach((name, values) -> fields.put(name, values[0]));
        boolean isRepeated = Confirmation.isConfirmed(fields);
        List.of("_csrf", "confirmed", "confirm", Confirmation.AGREED).forEach(fields::remove);
        return new ModelAndView("question")
                .addObject("question", e.confirmation())
                .addObject("fields", fields)
                .addObject("isRepeated", isRepeated)
                .addObject("action", RequestPaths.of(request));
    }

    @ExceptionHandler
    ModelAndView handleUnavailable(BrokerUnavailableException e) {
        if (String.valueOf(e.getMessage()).contains("has no majority")) {
            return errorPage(
                    503,
                    "The cluster has no majority",
                    "Nothing was changed. Start the nodes that the overview shows as down, and try again.");
        }
        return errorPage(
                503,
                "No node is available",
                "Nothing can be shown or changed, because " + e.getMessage()
                        + ". Start the nodes, or check LEVERET_NODES and the secret of the admin.");
    }

    @ExceptionHandler
    ModelAndView handleBackendUnavailable(AuthBackendUnavailableException e) {
        return errorPage(
                503,
                "Cannot check your permissions now",
                "Nothing was changed, and you stay logged in. Reason: " + e.getMessage());
    }

    @ExceptionHandler
    ModelAndView handleProviderUnavailable(ProviderException e) {
        return errorPage(
                503,
                "Your login cannot be renewed now",
                "Nothing was changed, and you stay logged in. " + e.getMessage());
    }

    @ExceptionHandler
    ModelAndView handleUnknownOutcome(UnknownOutcomeException e) {
        return errorPage(
                504,
                "It is not known whether the change was made",
                e.getMessage()
                        + ". Check the object before you try again. The timeline lists this change with an unknown outcome.");
    }

    @ExceptionHandler
    ModelAndView handleRefusal(BrokerRefusedException e) {
        NotFoundObject missing = e.status() == 404 ? NotFoundObject.fromPath(e.path()) : null;
        if (missing != null) {
            return errorPage(404, missing.title(), missing.explanation(deletions))
                    .addObject("list", missing.kind().list());
        }
        return errorPage(
                e.status(),
                "The cluster refused the request",
                ErrorMessages.inWords(e.error().reason()));
    }

    @ExceptionHandler
    ModelAndView handleNoAccess(NoAccessException e) {
        return errorPage(403, "No access to this page", String.valueOf(e.getMessage()));
    }

    private static ModelAndView errorPage(int status, String title, String text) {
        ModelAndView page = new ModelAndView("problem", Map.of("title", title, "text", text));
        page.setStatus(HttpStatus.valueOf(status));
        // This page replaces the one that would have shown the result of the last form.
        if (RequestContextHolder.currentRequestAttributes()
                        .getAttribute(DispatcherServlet.INPUT_FLASH_MAP_ATTRIBUTE, RequestAttributes.SCOPE_REQUEST)
                instanceof Map<?, ?> flash) {
            List.of("done", "doneKind", "doneEffects", "refused", "unfinished")
                    .forEach(name -> page.addObject(name, flash.get(name)));
        }
        return page;
    }
}
