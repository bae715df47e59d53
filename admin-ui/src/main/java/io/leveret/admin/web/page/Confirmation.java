package io.leveret.admin.web.page;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A confirmation prompt for a destructive action, with one sentence per consequence. Confirming resubmits the form with
 * the field {@code confirmed}, so permissions are checked again and any instance can handle the request.
 *
 * @param details the affected objects or values; may be empty
 * @param button a label that states the action: "Delete policy, drop 4 mirrors"
 * @param back the page to return to if the user cancels
 * @param effects the node's preview; null if the action does not change definitions
 * @param nameToType the name that the user must type into the field {@code confirm}; null if a click is enough
 */
public record Confirmation(
        String title,
        List<String> consequences,
        List<String> details,
        String button,
        String back,
        @Nullable EffectList effects,
        @Nullable String nameToType) {
    /** The form field with the {@link EffectList#token()} of the effects that the user has seen. */
    public static final String AGREED = "agreed";

    public Confirmation(String title, List<String> consequences, List<String> details, String button, String back) {
        this(title, consequences, details, button, back, null, null);
    }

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

    /** Creates a prompt whose only consequences are the node's effects. */
    public static Confirmation of(String title, EffectList effects, String button, String back) {
        return new Confirmation(title, List.of(), List.of(), button, back, effects, null);
    }

    public Confirmation withEffects(EffectList newEffects) {
        return new Confirmation(title, consequences, details, button, back, newEffects, nameToType);
    }

    /** Returns a prompt that also has a field for this name. The caller checks what the user has typed. */
    public Confirmation withNameToType(String name) {
        return new Confirmation(title, consequences, details, button, back, effects, name);
    }

    /** Whether the form was submitted from a confirmation page. */
    public static boolean isConfirmed(Map<String, String> fields) {
        return "yes".equals(fields.get("confirmed"));
    }

    /** Whether a form belongs to a prompt {@link #withNameToType}. A script may send the name without being asked. */
    public static boolean needsPrompt(Map<String, String> fields) {
        return !fields.containsKey("confirm") || fields.containsKey(AGREED);
    }

    /**
     * Throws to show this prompt, unless the user has already confirmed the form and the effects have not grown since. A
     * script that confirms without having seen any effects is not asked.
     */
    public void requireConfirmed(Map<String, String> fields) {
        String agreed = fields.get(AGREED);
        if (!isConfirmed(fields) || (effects != null && agreed != null && !effects.isCoveredBy(agreed))) {
            throw new ConfirmationRequiredException(this);
        }
    }
}
