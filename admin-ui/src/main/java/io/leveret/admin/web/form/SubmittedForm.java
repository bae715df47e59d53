package io.leveret.admin.web.form;

import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.web.text.ErrorMessages;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/**
 * What a user has typed into a form, for the page after the redirect. Templates know it as {@code typed}.
 *
 * @param name which form of the page it was
 * @param field the field that is wrong, or that the user fills in next; empty for none
 * @param fault why the form was refused; empty when it was not
 */
public record SubmittedForm(String name, Map<String, String> fields, String field, String fault) {
    static final String ATTRIBUTE = "typed";
    static final SubmittedForm NONE = of("", Map.of());

    /** The session holds the form until the next page, so values beyond so many characters in all are left out. */
    private static final int MAX_RETAINED_CHARS = 200_000;

    /** The form as it was sent. */
    public static SubmittedForm of(String name, Map<String, String> fields) {
        return new SubmittedForm(name, fields, "", "");
    }

    /** The form with a field that cannot be read. */
    public SubmittedForm withError(InvalidFormFieldException e) {
        return new SubmittedForm(name, fields, e.field(), String.valueOf(e.getMessage()));
    }

    /** The form with a fault that the cluster has found. */
    public SubmittedForm withError(BrokerRefusedException e) {
        return new SubmittedForm(
                name, fields, "", ErrorMessages.inWords(e.error().reason()));
    }

    /** Hands the form to the next page. */
    public void saveTo(RedirectAttributes flash) {
        Map<String, String> retained = new HashMap<>();
        int remainingChars = MAX_RETAINED_CHARS;
        for (Map.Entry<String, String> entry : fields.entrySet()) {
            int length = entry.getKey().length() + entry.getValue().length();
            if (length <= remainingChars) {
                retained.put(entry.getKey(), entry.getValue());
                remainingChars -= length;
            }
        }
        flash.addFlashAttribute(ATTRIBUTE, new SubmittedForm(name, retained, field, fault));
    }

    /** This form if it has that name, and otherwise one without values. */
    public SubmittedForm into(String formName) {
        return name.equals(formName) ? this : NONE;
    }

    /** The text of a field; empty when there is none. */
    public String value(String fieldName) {
        return fields.getOrDefault(fieldName, "");
    }

    /** The value of {@code aria-invalid} for a field. */
    public @Nullable String invalid(String fieldName) {
        return !fault.isEmpty() && field.equals(fieldName) ? "true" : null;
    }

    /** Whether the user fills in this field next. */
    public boolean hasFocus(String fieldName) {
        return fault.isEmpty() && field.equals(fieldName);
    }
}
