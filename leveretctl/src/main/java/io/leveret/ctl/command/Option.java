package io.leveret.ctl.command;

import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Model.OptionSpec;

/**
 * An option of a verb. It becomes picocli's {@link OptionSpec} only when its verb is called, because every start
 * declares all verbs.
 *
 * @param spellings the long one first
 * @param label the placeholder of its value, such as {@code <vhost>}; empty for a flag
 * @param hasEffect false for an option of rabbitmqctl that is accepted with a warning
 */
public record Option(List<String> spellings, String label, String description, boolean hasEffect) {
    /** For a verb that is scoped to a vhost. The other verbs accept it with a warning. */
    public static final Option VHOST =
            withValue("--vhost", "<vhost>", "The virtual host to use").withAlias("-p");

    /** An option without a value. */
    public static Option flag(String spelling, String description) {
        return withValue(spelling, "", description);
    }

    /** An option with a value. */
    public static Option withValue(String spelling, String label, String description) {
        return new Option(List.of(spelling), label, description, true);
    }

    /** An option that scripts for RabbitMQ may pass. @param label empty for a flag */
    public static Option ignored(String spelling, String label) {
        return new Option(List.of(spelling), label, "No effect; accepted for compatibility with RabbitMQ", false);
    }

    /** The same option with one more spelling. */
    public Option withAlias(String spelling) {
        return new Option(
                Stream.concat(spellings.stream(), Stream.of(spelling)).toList(), label, description, hasEffect);
    }

    /** The long spelling without its dashes. {@link Invocation} knows the option by this name. */
    public String name() {
        return spellings.get(0).substring(2);
    }

    public boolean hasValue() {
        return !label.isEmpty();
    }

    String synopsis() {
        return "[" + spellings.get(0) + (hasValue() ? " " + label : "") + "]";
    }

    OptionSpec spec() {
        return OptionSpec.builder(spellings.toArray(String[]::new))
                .type(hasValue() ? String.class : boolean.class)
                .paramLabel(hasValue() ? label : "<" + name() + ">")
                .description(description)
                .build();
    }
}
