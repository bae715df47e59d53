package io.leveret.admin.web.form;

import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.web.text.ErrorMessages;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.ui.Model;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/**
 * The input of a submitted form, preserved across the redirect. Templates access it as {@code typed}.
 *
 * @param name identifies the form on its page
 * @param field the field that is invalid or should get the focus; empty for none
 * @param fault the error message if the form was rejected; otherwise empty
 */
public record SubmittedForm(String name, Map<String, String> fields, String field, String fault) {
    static final String ATTRIBUTE = "typed";
    static final SubmittedForm NONE = of("", Map.of());

    /** Maximum total length of the fields that are preserved across a redirect. Fields beyond it are dropped. */
    private static final int MAX_RETAINED_CHARS = 200_000;

    public static SubmittedForm of(String name, Map<String, String> fields) {
        return new SubmittedForm(name, fields, "", "");
    }

    /** Returns a copy with the error of an invalid field. */
    public SubmittedForm withError(InvalidFormFieldException e) {
        return new SubmittedForm(name, fields, e.field(), String.valueOf(e.getMessage()));
    }

    /** Returns a copy with an error that the cluster reported. */
    public SubmittedForm withError(BrokerRefusedException e) {
        return new SubmittedForm(
                name, fields, "", ErrorMessages.inWords(e.error().reason()));
    }

    /** Stores the form as a flash attribute for the next page. */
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

    /** Shows the form on the page that is being rendered. */
    public void addTo(Model model) {
        model.addAttribute(ATTRIBUTE, this);
    }

    /** Returns this form if it has the given name, or else an empty form. */
    public SubmittedForm into(String formName) {
        return name.equals(formName) ? this : NONE;
    }

    /** Returns a field's value, or an empty string if it is absent. */
    public String value(String fieldName) {
        return fields.getOrDefault(fieldName, "");
    }

    /** The value of {@code aria-invalid} for a field. */
    public @Nullable String invalid(String fieldName) {
        return !fault.isEmpty() && field.equals(fieldName) ? "true" : null;
    }

    public boolean hasFocus(String fieldName) {
        return fault.isEmpty() && field.equals(fieldName);
    }
}
