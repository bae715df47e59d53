package io.leveret.admin.web.api;

import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/** Filters lists by the user's access to vhosts. */
public final class VhostFilter {
    private VhostFilter() {}

    public static <T> List<T> filter(List<T> elements, Function<T, String> vhostOf, Predicate<String> maySee) {
        return elements.stream()
                .filter(element -> maySee.test(vhostOf.apply(element)))
                .toList();
    }
}
