package io.leveret.admin.web.form;

import io.leveret.admin.web.page.Page;
import java.util.List;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ModelAttribute;

/** Adds the model attributes that the form fragments need to every page. */
@ControllerAdvice(annotations = Page.class)
class FormDefaults {
    /** The default value. Spring does not call this if a redirect has supplied a submitted form. */
    @ModelAttribute(SubmittedForm.ATTRIBUTE)
    SubmittedForm typed() {
        return SubmittedForm.NONE;
    }

    @ModelAttribute("messageProperties")
    List<FormMessage.Property> messageProperties() {
        return FormMessage.PROPERTIES;
    }
}
