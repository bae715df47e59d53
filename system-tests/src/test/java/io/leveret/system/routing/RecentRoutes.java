package io.leveret.system.routing;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** The routes that subscribers have most recently started to bind. A stale node lacks these, so publishers prefer them. Thread-safe. */
final class RecentRoutes {
    private static final int MAX_ROUTES = 12;

    private final List<Route> routes = new ArrayList<>(List.of(new Route(Exchange.TRANSIENT_FANOUT, "")));

    synchronized void add(Route route) {
        routes.add(route);
        if (routes.size() > MAX_ROUTES) {
            routes.remove(0);
        }
    }

    synchronized Route pick(Random random) {
        return routes.get(random.nextInt(routes.size()));
    }
}
