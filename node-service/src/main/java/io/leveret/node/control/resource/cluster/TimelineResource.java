package io.leveret.node.control.resource.cluster;

import io.leveret.model.timeline.TimelinePage;
import io.leveret.model.view.TimelineView;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.timeline.Timeline;
import org.jspecify.annotations.Nullable;

/** The timeline, as a list for the CLI, and in pages for the nodes and admins that keep a copy. */
public final class TimelineResource {
    private final ResourceContext resources;

    public TimelineResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.addForOperator("GET", "timeline", this::newest)
                .add("GET", "node/timeline", this::page)
                .addForOperator("POST", "node/timeline", this::take);
    }

    private Timeline timeline() {
        return resources.scope().timeline();
    }

    private HandlerResponse newest(ControlRequest request) {
        int last = TimelineView.last(request.query().getOrDefault("last", ""));
        String kind = request.query().getOrDefault("kind", "");
        return HandlerResponse.of(timeline().newestFirst().stream()
                .filter(each -> kind.isEmpty() || kind.equals(each.action().kind()))
                .limit(last)
                .map(each -> TimelineView.of(
                        each,
                        parsed(each.result().before()),
                        parsed(each.result().after())))
                .toList());
    }

    private static @Nullable Object parsed(@Nullable String json) {
        return json == null ? null : Json.MAPPER.readTree(json);
    }

    private HandlerResponse page(ControlRequest request) {
        return HandlerResponse.of(timeline().after(request.query().getOrDefault("after", "")));
    }

    private HandlerResponse take(ControlRequest request) {
        timeline().take(request.json(TimelinePage.class));
        return HandlerResponse.done();
    }
}
