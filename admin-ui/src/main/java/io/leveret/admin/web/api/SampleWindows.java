package io.leveret.admin.web.api;

import io.leveret.admin.cluster.ControlPath;
import io.leveret.model.view.Window;
import jakarta.servlet.http.HttpServletRequest;
import java.util.stream.Stream;

/** The parameters of a request that ask for earlier values, such as {@code lengths_age=60&lengths_incr=5}. */
public final class SampleWindows {
    private SampleWindows() {}

    public static boolean areAskedBy(HttpServletRequest request) {
        return Stream.of(Window.Figures.values()).anyMatch(figures -> request.getParameter(figures.age()) != null);
    }

    /** The path with those parameters of the request. The node checks them. */
    public static ControlPath of(HttpServletRequest request, ControlPath path) {
        ControlPath asked = path;
        for (Window.Figures figures : Window.Figures.values()) {
            String age = request.getParameter(figures.age());
            String interval = request.getParameter(figures.interval());
            if (age != null && interval != null) {
                asked = asked.with(figures.age(), age).with(figures.interval(), interval);
            }
        }
        return asked;
    }
}
