package io.leveret.node.control;

import io.leveret.node.control.ports.PortCheck;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.runtime.SystemClock;
import java.util.List;

/** The routes of the control API, for tests in other packages. */
public final class ControlRoutes {
    private ControlRoutes() {}

    /** Method and path of each, such as {@code PUT queues/{vhost}/{queue}}. */
    @SuppressWarnings("NullAway") // no route is called
    public static List<String> names() {
        return ControlApi.routes(
                        new ResourceContext(null, null, null), new PortCheck(null, null, null), new SystemClock())
                .names();
    }
}
