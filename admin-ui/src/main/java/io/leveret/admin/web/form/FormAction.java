package io.leveret.admin.web.form;

import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.BrokerUnavailableException;
import io.leveret.admin.web.text.ErrorMessages;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** Runs a form's action, and stores the result as a flash attribute for the next page's banner. */
public final class FormAction {
    private FormAction() {}

    /** Runs an action that returns its success message. */
    public static void run(RedirectAttributes flash, Supplier<String> action) {
        runSteps(flash, completed -> action.get());
    }

    /** Runs a multi-step action. The action adds a message to the list per completed step, to be shown on failure. */
    public static void runSteps(RedirectAttributes flash, Function<List<String>, String> action) {
        List<String> completed = new ArrayList<>();
        try {
            flash.addFlashAttribute("done", action.apply(completed));
        } catch (BrokerRefusedException | BrokerUnavailableException e) {
            String reason = toSentence(String.valueOf(e.getMessage()));
            if (!completed.isEmpty()) {
                flash.addFlashAttribute("unfinished", String.join(" ", completed) + " The next step failed. " + reason);
            } else if (e instanceof BrokerRefusedException) {
                flash.addFlashAttribute("refused", reason);
            } else {
                throw e;
            }
        }
    }

    /** Formats a node's error reason as a sentence. A leading node name is not capitalised. */
    public static String toSentence(String reason) {
        String message = ErrorMessages.inWords(reason);
        String text = message.matches("(?s)[a-z]+ .*")
                ? Character.toUpperCase(message.charAt(0)) + message.substring(1)
                : message;
        return text.endsWith(".") ? text : text + ".";
    }
}
