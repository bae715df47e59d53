package io.leveret.admin.web.page;

import java.util.List;
import java.util.Map;

/**
 * A confirmation prompt for a destructive action, with one sentence per consequence. Confirming resubmits the form with
 * the field {@code confirmed}, so permissions are checked again and any instance can handle the request.
 *
 * @param details the affected objects or values; may be empty
 * @param button a label that states the action: "Delete policy, drop 4 mirrors"
 * @param back the page to return to if the user cancels
 */
public record Confirmation(String title, List<String> consequences, List<String> details, String button, String back) {

    /** Aborts a request before it has changed anything, so that the confirmation page is shown instead. */
    static final class ConfirmationRequiredException extends RuntimeException {
        private final transient Confirmation confirmation;

        private ConfirmationRequiredException(Confirmation confirmation) {
            super(confirmation.title(), null, false, false);
            this.confirmation = confirmation;
        }

        Confirmation confirmation() {
            return confirmation;
        }
    }

    public static Confirmation of(String title, String consequence, String button, String back) {
        return new Confirmation(title, List.of(consequence), List.of(), button, back);
    }

    /** Creates the prompt for removing a binding, used by both the exchange and queue pages. */
    public static Confirmation forUnbind(String source, String destination, String back) {
        return of(
                "Unbind " + destination + " from " + source + "?",
                "Messages that only this binding matches no longer reach " + destination
                        + ". They are dropped, unless the exchange has "
                        + "an alternate exchange or the publish is mandatory.",
                "Unbind",
                back);
    }

    /** Whether the form was submitted from a confirmation page. */
    public static boolean isConfirmed(Map<String, String> fields) {
        return "yes".equals(fields.get("confirmed"));
    }

    /** Throws to show this prompt, unless the user has already confirmed the form. */
    public void requireConfirmed(Map<String, String> fields) {
        if (!isConfirmed(fields)) {
            throw new ConfirmationRequiredException(this);
        }
    }
}
