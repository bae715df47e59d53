package io.leveret.model.control;

import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The response header that names the nodes whose share a total or list lacks. A complete response omits it. */
public final class MissingNodes {
    public static final String HEADER = "Leveret-Missing-Nodes";

    private MissingNodes() {}

    public static List<String> parse(@Nullable String header) {
        return header == null || header.isEmpty() ? List.of() : List.of(header.split(", ", -1));
    }

    /** Sorts and joins the names, and replaces characters that are not valid in a header. */
    public static String format(Collection<String> nodes) {
        return String.join(", ", new TreeSet<>(nodes)).replaceAll("[^ -~]", "?");
    }
}
