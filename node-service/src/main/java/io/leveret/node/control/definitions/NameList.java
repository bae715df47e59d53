package io.leveret.node.control.definitions;

import java.util.List;
import java.util.stream.Collectors;

/** Formats the names in a note, whose length must not grow with the number of objects. */
final class NameList {
    private static final int MAX_NAMES = 10;

    private NameList() {}

    /** Returns the first names in quotes, and the number of the others. */
    static String of(List<String> names) {
        return names.stream().limit(MAX_NAMES).map(name -> "'" + name + "'").collect(Collectors.joining(", "))
                + (names.size() > MAX_NAMES ? " and " + (names.size() - MAX_NAMES) + " more" : "");
    }
}
