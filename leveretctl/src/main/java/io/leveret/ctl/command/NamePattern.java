package io.leveret.ctl.command;

import io.leveret.ctl.client.UsageException;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** A regular expression on the command line, which may match any part of a name. A fault in it ends the command. */
public final class NamePattern implements Predicate<String> {
    private final String argument;
    private final Pattern pattern;

    /** @param argument how an error calls it, such as {@code --queues} */
    public NamePattern(String argument, String expression) {
        this.argument = argument;
        try {
            this.pattern = Pattern.compile(expression);
        } catch (PatternSyntaxException e) {
            throw UsageException.badArgument(argument + " is not a regular expression: " + e.getDescription());
        }
    }

    /** A backup must not leave out a queue because the engine has failed, so that is an error. */
    @Override
    @SuppressWarnings("IllegalCatch") // the engine throws for some expressions that it has compiled
    public boolean test(String name) {
        try {
            return pattern.matcher(name).find();
        } catch (RuntimeException | StackOverflowError e) {
            throw UsageException.badArgument(argument + " cannot be evaluated for '" + name + "'. Simplify it");
        }
    }
}
