package io.leveret.admin.web.page;

import java.util.List;
import java.util.Map;

/**
 * What a user is asked before a form loses something. The answer sends the same form again, with the field {@code
 * confirmed}. So the rights are checked again, and any admin can take the answer.
 *
 * @param consequences one sentence each
 * @param details the objects or values that are concerned; may be empty
 * @param button says what happens: "Delete policy, drop 4 mirrors"
 * @param back the page for a user who declines
 */
public record Confirmation(String title, List<String> consequences, List<String> details, String button, String back) {

    /** Ends a request before it has changed anything. The user gets the question as a page. */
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

    /** A question with one consequence. */
    public static Confirmation of(String title, String consequence, String button, String back) {
        return new Confirmation(title, List.of(consequence), List.of(), button, back);
    }

    /** The question before a binding is removed, on the pages of both its ends. */
    public static Confirmation forUnbind(String source, String destination, String back) {
        return of(
                "Unbind " + destination + " from " + source + "?",
                "Messages that only this binding matches no longer reach " + destination
                        + ". They are dropped, unless the exchange has "
                        + "an alternate exchange or the publish is mandatory.",
                "Unbind",
                back);
    }

    /** Whether the form is the answer to a question. */
    public static boolean isConfirmed(Map<String, String> fields) {
        return "yes".equals(fields.get("confirmed"));
    }

    /** Returns only if the user has confirmed the form. */
    public void requireConfirmed(Map<String, String> fields) {
        if (!isConfirmed(fields)) {
            throw new ConfirmationRequiredException(this);
        }
    }
}
