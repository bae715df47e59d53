package io.leveret.node.server;

import io.leveret.model.api.Operation;
import io.leveret.node.control.ports.PortCheck;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.runtime.SystemClock;
import java.util.List;
import java.util.Set;

/** The routes of the control API, for tests in other packages. */
public final class ControlRoutes {
    private ControlRoutes() {}

    /** Method and path of each, such as {@code PUT queues/{vhost}/{name}}. */
    public static List<String> names() {
        return operations().stream().map(Operation::toString).toList();
    }

    public static Set<Operation<?>> operations() {
        return new ControlApi(() -> null)
                .routes(
                        new ResourceContext(null, null, null, null, null, null),
                        new PortCheck(null, null, null),
                        new SystemClock())
                .handlers()
                .keySet();
    }
}
