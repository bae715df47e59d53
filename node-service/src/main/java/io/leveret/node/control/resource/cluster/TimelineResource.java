package io.leveret.node.control.resource.cluster;

import io.leveret.model.api.ClusterOperations;
import io.leveret.model.api.PeerOperations;
import io.leveret.model.timeline.TimelinePage;
import io.leveret.model.view.TimelineView;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.timeline.Timeline;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serves the timeline (audit and event log): as a list for the CLI, and in pages for replication to other servers. */
public final class TimelineResource {
    private final Supplier<Timeline> timeline;

    public TimelineResource(Supplier<Timeline> timeline) {
        this.timeline = timeline;
    }

    public void addTo(Routes routes) {
        routes.add(ClusterOperations.TIMELINE, this::listNewest)
                .add(PeerOperations.TIMELINE, this::page)
                .add(PeerOperations.PUSH_TIMELINE, this::importPage);
    }

    private HandlerResponse listNewest(ControlRequest request) {
        return HandlerResponse.ok(timeline.get().list(request.query()).rows().stream()
                .map(row -> TimelineView.of(
                        row,
                        parseJson(row.entry().result().before()),
                        parseJson(row.entry().result().after())))
                .toList());
    }

    private static @Nullable Object parseJson(@Nullable String json) {
        return json == null ? null : Json.MAPPER.readTree(json);
    }

    private HandlerResponse page(ControlRequest request) {
        return HandlerResponse.ok(timeline.get().pageAfter(request.query().getOrDefault("after", "")));
    }

    private HandlerResponse importPage(ControlRequest request) {
        timeline.get().merge(request.json(TimelinePage.class));
        return HandlerResponse.noContent();
    }
}
