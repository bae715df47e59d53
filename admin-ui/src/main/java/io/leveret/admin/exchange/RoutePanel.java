package io.leveret.admin.exchange;

import io.leveret.admin.web.text.Paths;
import io.leveret.model.view.RouteExplanation;
import io.leveret.model.view.RouteStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The explanation of a route on the page of an exchange, with its steps as nested lists. */
public record RoutePanel(RouteExplanation explanation, List<Item> items) {
    /** A step with those that belong to it. The link is null if it names no existing queue or exchange. */
    public record Item(RouteStep step, @Nullable String link, List<Item> children) {
        /** Whether the message, or one copy of it, gets no further. */
        public boolean isDeadEnd() {
            return Set.of("missing", "cycle", "unroutable", "discarded", "pending")
                    .contains(step.kind());
        }
    }

    static RoutePanel of(String vhost, RouteExplanation explanation) {
        List<Item> roots = new ArrayList<>();
        for (RouteStep step : explanation.steps()) {
            List<Item> siblings = roots;
            for (int depth = 0; depth < step.depth(); depth++) {
                siblings = siblings.get(siblings.size() - 1).children;
            }
            siblings.add(new Item(step, link(vhost, step), new ArrayList<>()));
        }
        return new RoutePanel(explanation, roots);
    }

    private static @Nullable String link(String vhost, RouteStep step) {
        String name = step.displayName();
        // An alternate exchange may be missing. If it exists, its own step has the link.
        if (name == null || step.kind().equals("missing") || step.kind().equals("alternate")) {
            return null;
        }
        return step.queue() == null ? Paths.exchange(vhost, name) : Paths.queue(vhost, name);
    }
}
