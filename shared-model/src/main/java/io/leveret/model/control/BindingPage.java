package io.leveret.model.control;

import io.leveret.model.view.BindingView;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/** A page of an exchange's bindings. Pages start at 1. {@code matching} counts the bindings that pass the filter. */
public record BindingPage(List<BindingView> bindings, int total, int matching, int page) {
    public static final int SIZE = 100;

    /** Returns the requested page, or the last one if out of range. Only that page's elements are converted. */
    public static <T> BindingPage of(
            Collection<T> all, Predicate<T> filter, int page, Function<T, BindingView> toView) {
        List<T> matching = all.stream().filter(filter).toList();
        int pageNumber = Math.max(1, Math.min(page, (matching.size() + SIZE - 1) / SIZE));
        List<T> rows = matching.subList((pageNumber - 1) * SIZE, Math.min(matching.size(), pageNumber * SIZE));
        return new BindingPage(rows.stream().map(toView).toList(), all.size(), matching.size(), pageNumber);
    }
}
