package io.leveret.admin.web.api;

import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/** Filters lists by the user's access to vhosts. */
public final class VhostFilter {
    private VhostFilter() {}

    /** The elements whose vhost the user may see. */
    public static <T> List<T> in(List<T> all, Function<T, String> vhost, Predicate<String> maySee) {
        return all.stream().filter(one -> maySee.test(vhost.apply(one))).toList();
    }
}
