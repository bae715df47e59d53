package io.leveret.ctl.command;

import io.leveret.ctl.client.UsageException;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** A regular expression from the command line, which may match any part of a name. An invalid one fails the command. */
public final class NamePattern implements Predicate<String> {
    private final String argument;
    private final Pattern pattern;

    /** Compiles the expression. {@code argument} names the option in error messages, such as {@code --queues}. */
    public NamePattern(String argument, String expression) {
        this.argument = argument;
        try {
            this.pattern = Pattern.compile(expression);
        } catch (PatternSyntaxException e) {
            throw UsageException.badArgument(argument + " is not a regular expression: " + e.getDescription());
        }
    }

    /** Matches a name. A regex engine failure fails the command, so that a backup never silently skips a queue. */
    @Override
    @SuppressWarnings("IllegalCatch") // some expressions compile, but throw when matched
    public boolean test(String name) {
        try {
            return pattern.matcher(name).find();
        } catch (RuntimeException | StackOverflowError e) {
            throw UsageException.badArgument(argument + " cannot be evaluated for '" + name + "'. Simplify it");
        }
    }
}
