package io.leveret.node.control.resource.broker;

import io.leveret.model.NodeName;
import io.leveret.model.PercentEncoding;
import io.leveret.model.VhostName;
import io.leveret.model.view.ChannelView;
import io.leveret.model.view.ConnectionView;
import io.leveret.model.view.ConsumerView;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.spi.ControlContext;
import io.leveret.node.control.view.ClusterView;
import io.leveret.node.control.view.ClusterView.Selection;
import io.leveret.node.control.view.ConsumerViews;
import io.leveret.node.control.view.QueueViews;
import io.leveret.node.metrics.NodeReport;
import io.leveret.node.metrics.NodeReport.Part;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The connections, channels and consumers of all nodes. */
public final class ConnectionResource {
    private static final String CLOSING = "closing";
    private static final String DEFAULT_REASON = "Closed via management plugin";

    private final ResourceContext resources;

    public ConnectionResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add("GET", "connections", request -> HandlerResponse.of(sampled(request, this::connections)))
                .add("GET", "connections/{connection}", this::connection)
                .add("DELETE", "connections/{connection}", this::close)
                .add("GET", "connections/{connection}/channels", this::channelsOfConnection)
                .add("GET", "vhosts/{vhost}/connections", this::connectionsOfVhost)
                .add("GET", "vhosts/{vhost}/channels", this::channelsOfVhost)
                .add(
                        "GET",
                        "channels",
                        request -> HandlerResponse.of(sampled(request, selection -> channels(false, selection))))
                .add("GET", "channels/{channel}", this::channel)
                .add("GET", "consumers", request -> HandlerResponse.of(consumers()))
                .add("GET", "consumers/{vhost}", this::consumersOfVhost)
                .add("DELETE", "node/connections/{connection}", this::closeHere);
    }

    /** Only the plain list tells whether samples would make it too large. */
    private static <T> List<T> sampled(ControlRequest request, Function<Selection, List<T>> list) {
        List<T> plain = list.apply(Selection.ALL);
        Selection selection = Selection.ALL.withSamples(request, plain.size());
        return selection.windows().isEmpty() ? plain : list.apply(selection);
    }

    private List<ConnectionView> connections(Selection selection) {
        return OverviewResource.all(
                resources.cluster().reports(Set.of(Part.CONNECTIONS), selection), NodeReport::connections);
    }

    private ConnectionView find(ControlRequest request) {
        String name = request.part("connection");
        return connections(Selection.ALL.withSamples(request)).stream()
                .filter(connection -> connection.name().equals(name))
                .findFirst()
                .orElseThrow(ControlApiException::notFound);
    }

    private HandlerResponse connection(ControlRequest request) {
        return HandlerResponse.of(find(request));
    }

    private HandlerResponse connectionsOfVhost(ControlRequest request) {
        resources.imageWith(request.vhost());
        return HandlerResponse.of(connections(Selection.ALL).stream()
                .filter(connection -> connection.vhost().equals(request.part("vhost")))
                .toList());
    }

    private HandlerResponse close(ControlRequest request) {
        ConnectionView connection = find(request);
        if (connection.state().equals(CLOSING)) {
            // The client has already received the reason.
            throw ControlApiException.notFound();
        }
        String reason = request.headers().getOrDefault("x-reason", DEFAULT_REASON);
        ControlContext scope = resources.scope();
        if (connection.node().equals(scope.store().localNode().value())) {
            scope.connections().close(connection.name(), reason);
            return HandlerResponse.done();
        }
        return resources
                .cluster()
                .forward(
                        new NodeName(connection.node()),
                        "DELETE",
                        PercentEncoding.path("node", "connections", connection.name()) + "?reason="
                                + PercentEncoding.encode(reason),
                        new byte[0]);
    }

    private HandlerResponse closeHere(ControlRequest request) {
        boolean isClosed = resources
                .scope()
                .connections()
                .close(request.part("connection"), request.query().getOrDefault("reason", DEFAULT_REASON));
        if (!isClosed) {
            throw ControlApiException.notFound();
        }
        return HandlerResponse.done();
    }

    private List<ChannelView> channels(boolean withConsumers, Selection selection) {
        List<NodeReport> reports = resources
                .cluster()
                .reports(withConsumers ? Set.of(Part.CHANNELS, Part.DETAILS) : Set.of(Part.CHANNELS), selection);
        List<ChannelView> list = OverviewResource.all(reports, NodeReport::channels);
        if (!withConsumers) {
            return list;
        }
        Map<String, List<ConsumerView>> consumers = ConsumerViews.of(
                        reports,
                        new QueueViews(
                                resources.cluster(), resources.scope().store().cluster(), List.of()))
                .stream()
                .collect(Collectors.groupingBy(consumer -> consumer.channel().name()));
        return list.stream()
                .map(channel -> withConsumers(channel, consumers.getOrDefault(channel.name(), List.of())))
                .toList();
    }

    private static ChannelView withConsumers(ChannelView channel, List<ConsumerView> consumers) {
        return new ChannelView(
                channel.name(),
                channel.number(),
                channel.node(),
                channel.vhost(),
                channel.user(),
                channel.openedBy(),
                channel.state(),
                channel.isConfirm(),
                channel.isTransactional(),
                channel.prefetch(),
                channel.globalPrefetch(),
                channel.consumers(),
                channel.unacked(),
                channel.unconfirmed(),
                channel.uncommitted(),
                channel.acksUncommitted(),
                channel.connection(),
                channel.idleSince(),
                channel.pendingRaftCommands(),
                channel.messageStats(),
                consumers,
                channel.publishes());
    }

    private HandlerResponse channel(ControlRequest request) {
        return HandlerResponse.of(channels(true, Selection.ALL.withSamples(request)).stream()
                .filter(channel -> channel.name().equals(request.part("channel")))
                .findFirst()
                .orElseThrow(ControlApiException::notFound));
    }

    private HandlerResponse channelsOfConnection(ControlRequest request) {
        find(request);
        return HandlerResponse.of(channels(false, Selection.ALL).stream()
                .filter(channel -> channel.connection().name().equals(request.part("connection")))
                .toList());
    }

    private HandlerResponse channelsOfVhost(ControlRequest request) {
        resources.imageWith(request.vhost());
        return HandlerResponse.of(channels(false, Selection.ALL).stream()
                .filter(channel -> channel.vhost().equals(request.part("vhost")))
                .toList());
    }

    private List<ConsumerView> consumers() {
        ClusterView cluster = resources.cluster();
        ClusterImage image = cluster.image();
        List<NodeReport> reports = cluster.reports(Set.of(Part.CHANNELS, Part.QUEUES), Selection.ALL);
        return ConsumerViews.of(reports, new QueueViews(cluster, image, reports));
    }

    private HandlerResponse consumersOfVhost(ControlRequest request) {
        VhostName vhost = request.vhost();
        resources.imageWith(vhost);
        return HandlerResponse.of(consumers().stream()
                .filter(consumer -> consumer.queue().vhost().equals(vhost.value()))
                .toList());
    }
}
