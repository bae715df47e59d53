package io.leveret.admin.web.form;

import io.leveret.admin.web.page.Page;
import java.util.List;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ModelAttribute;

/** Gives every page what the fragments of forms need. */
@ControllerAdvice(annotations = Page.class)
class FormDefaults {
    /** Spring does not call this when a redirect has brought a form along. */
    @ModelAttribute(SubmittedForm.ATTRIBUTE)
    SubmittedForm typed() {
        return SubmittedForm.NONE;
    }

    @ModelAttribute("messageProperties")
    List<FormMessage.Property> messageProperties() {
        return FormMessage.PROPERTIES;
    }
}
