package io.leveret.admin.web.api;

import io.leveret.admin.cluster.ControlPath;
import io.leveret.model.view.Window;
import jakarta.servlet.http.HttpServletRequest;
import java.util.stream.Stream;

/** The parameters of a request that ask for earlier values, such as {@code lengths_age=60&lengths_incr=5}. */
public final class SampleWindows {
    private SampleWindows() {}

    public static boolean isRequested(HttpServletRequest request) {
        return Stream.of(Window.Figures.values())
                .anyMatch(metricGroup -> request.getParameter(metricGroup.age()) != null);
    }

    /** The path with those parameters of the request. The node checks them. */
    public static ControlPath of(HttpServletRequest request, ControlPath path) {
        ControlPath result = path;
        for (Window.Figures metricGroup : Window.Figures.values()) {
            String age = request.getParameter(metricGroup.age());
            String interval = request.getParameter(metricGroup.interval());
            if (age != null && interval != null) {
                result = result.with(metricGroup.age(), age).with(metricGroup.interval(), interval);
            }
        }
        return result;
    }
}
