package io.leveret.ctl.verb.health;

import io.leveret.ctl.client.UsageException;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Option;
import java.util.Locale;
import tools.jackson.databind.JsonNode;

/** The unit selected by the {@code --unit} option of commands that print sizes. */
public record MemoryUnit(String name, double bytes) {
    public static final Option OPTION = Option.withValue("--unit", "<unit>", "bytes, kb, mb, gb (default) or tb");

    public static MemoryUnit of(Invocation call) {
        String name = call.options().getOrDefault("unit", "gb").toLowerCase(Locale.ROOT);
        return new MemoryUnit(
                name,
                switch (name) {
                    case "bytes" -> 1;
                    case "kb", "kilobytes" -> 1e3;
                    case "mb", "megabytes" -> 1e6;
                    case "gb", "gigabytes" -> 1e9;
                    case "tb", "terabytes" -> 1e12;
                    default -> throw UsageException.badArgument("--unit must be bytes, kb, mb, gb or tb");
                });
    }

    /** Formats a size in this unit, for example {@code 0.0644 gb}. */
    public String format(JsonNode size) {
        return String.format(Locale.ROOT, bytes == 1 ? "%.0f %s" : "%.4f %s", size.asDouble(0) / bytes, name);
    }
}
