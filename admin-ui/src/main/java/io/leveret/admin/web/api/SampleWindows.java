package io.leveret.admin.web.api;

import io.leveret.model.api.Operation.Call;
import io.leveret.model.view.Window;
import jakarta.servlet.http.HttpServletRequest;
import java.util.stream.Stream;

/** Handles the request parameters that select historical samples, such as {@code lengths_age=60&lengths_incr=5}. */
public final class SampleWindows {
    private SampleWindows() {}

    public static boolean isRequested(HttpServletRequest request) {
        return Stream.of(Window.Figures.values()).anyMatch(group -> request.getParameter(group.age()) != null);
    }

    /** Adds the request's parameters for historical samples to a control API request. The node validates them. */
    public static <T> Call<T> of(HttpServletRequest request, Call<T> call) {
        Call<T> result = call;
        for (Window.Figures group : Window.Figures.values()) {
            String age = request.getParameter(group.age());
            String interval = request.getParameter(group.interval());
            if (age != null && interval != null) {
                result = result.with(group.age(), age).with(group.interval(), interval);
            }
        }
        return result;
    }
}
