package io.leveret.admin.web.form;

import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.BrokerUnavailableException;
import io.leveret.admin.web.text.ErrorMessages;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** Runs what a form asks for, and leaves the result for the banner of the next page. */
public final class FormAction {
    private FormAction() {}

    /** Runs the action, which returns the sentence for its success. */
    public static void run(RedirectAttributes flash, Supplier<String> action) {
        runSteps(flash, completedSteps -> action.get());
    }

    /** Runs an action of several changes. It adds a sentence to the list after each, so that a failure can name them. */
    public static void runSteps(RedirectAttributes flash, Function<List<String>, String> action) {
        List<String> completedSteps = new ArrayList<>();
        try {
            flash.addFlashAttribute("done", action.apply(completedSteps));
        } catch (BrokerRefusedException | BrokerUnavailableException e) {
            String reason = toSentence(String.valueOf(e.getMessage()));
            if (!completedSteps.isEmpty()) {
                flash.addFlashAttribute(
                        "unfinished", String.join(" ", completedSteps) + " The next step failed. " + reason);
            } else if (e instanceof BrokerRefusedException) {
                flash.addFlashAttribute("refused", reason);
            } else {
                throw e;
            }
        }
    }

    /** A node's reason as a sentence. A node's name at its beginning keeps its case. */
    public static String toSentence(String reason) {
        String message = ErrorMessages.inWords(reason);
        String text = message.matches("(?s)[a-z]+ .*")
                ? Character.toUpperCase(message.charAt(0)) + message.substring(1)
                : message;
        return text.endsWith(".") ? text : text + ".";
    }
}
