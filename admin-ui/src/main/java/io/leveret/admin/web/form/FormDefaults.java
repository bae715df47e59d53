package io.leveret.admin.web.form;

import io.leveret.admin.web.page.Page;
import java.util.List;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ModelAttribute;

/** Adds the model attributes that the form fragments need to every page. */
@ControllerAdvice(annotations = Page.class)
class FormDefaults {
    /** Supplies an empty form. Spring skips this method if a submitted form was passed as a flash attribute. */
    @ModelAttribute(SubmittedForm.ATTRIBUTE)
    SubmittedForm typed() {
        return SubmittedForm.NONE;
    }

    @ModelAttribute("messageProperties")
    List<FormMessage.Property> messageProperties() {
        return FormMessage.PROPERTIES;
    }
}
