package io.leveret.admin.web;

import io.leveret.admin.cluster.BrokerRefusedException;
import java.util.function.Supplier;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** Runs what a form asks for, and leaves the result for the banner of the next page. */
public final class FormAction {
    private FormAction() {}

    /** Runs the action, which returns the sentence for its success. */
    public static void run(RedirectAttributes flash, Supplier<String> action) {
        try {
            flash.addFlashAttribute("done", action.get());
        } catch (BrokerRefusedException refused) {
            flash.addFlashAttribute("refused", sentence(refused.error().reason()));
        }
    }

    /** A node's reason as a sentence. A node's name at its beginning keeps its case. */
    public static String sentence(String reason) {
        String words = Refusals.inWords(reason);
        String text =
                words.matches("(?s)[a-z]+ .*") ? Character.toUpperCase(words.charAt(0)) + words.substring(1) : words;
        return text.endsWith(".") ? text : text + ".";
    }
}
