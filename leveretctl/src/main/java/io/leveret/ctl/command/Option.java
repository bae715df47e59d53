package io.leveret.ctl.command;

import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Model.OptionSpec;

/**
 * A command-line option. Its picocli {@link OptionSpec} is created only on demand, to keep startup fast.
 *
 * @param names the option's names, long form first
 * @param label the placeholder of its value, such as {@code <vhost>}; empty for a flag
 * @param hasEffect false for a rabbitmqctl option that is ignored with a warning
 */
public record Option(List<String> names, String label, String description, boolean hasEffect) {
    /** The option for commands that are scoped to a vhost. Other commands ignore it with a warning. */
    public static final Option VHOST =
            withValue("--vhost", "<vhost>", "The virtual host to use").withAlias("-p");

    public static Option flag(String name, String description) {
        return withValue(name, "", description);
    }

    public static Option withValue(String name, String label, String description) {
        return new Option(List.of(name), label, description, true);
    }

    /** Creates an option that has no effect, but that RabbitMQ scripts may pass. The label is empty for a flag. */
    public static Option ignored(String name, String label) {
        return new Option(List.of(name), label, "No effect; accepted for compatibility with RabbitMQ", false);
    }

    public Option withAlias(String alias) {
        return new Option(Stream.concat(names.stream(), Stream.of(alias)).toList(), label, description, hasEffect);
    }

    /** Returns the long name without dashes, which is the option's key in {@link Invocation}. */
    public String name() {
        return names.get(0).substring(2);
    }

    public boolean hasValue() {
        return !label.isEmpty();
    }

    String synopsis() {
        return "[" + names.get(0) + (hasValue() ? " " + label : "") + "]";
    }

    OptionSpec spec() {
        return OptionSpec.builder(names.toArray(String[]::new))
                .type(hasValue() ? String.class : boolean.class)
                .paramLabel(hasValue() ? label : "<" + name() + ">")
                .description(description)
                .build();
    }
}
