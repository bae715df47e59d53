package io.leveret.node.control.resource.broker;

import io.leveret.model.NodeName;
import io.leveret.model.PercentEncoding;
import io.leveret.model.VhostName;
import io.leveret.model.api.ConnectionOperations;
import io.leveret.model.api.PeerOperations;
import io.leveret.model.api.VhostOperations;
import io.leveret.model.control.QueueNames;
import io.leveret.model.view.ChannelView;
import io.leveret.model.view.ConnectionView;
import io.leveret.model.view.ConsumerView;
import io.leveret.model.view.ConsumerView.QueueReference;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.spi.ConnectionCloser;
import io.leveret.node.control.view.ClusterView;
import io.leveret.node.control.view.ClusterView.Selection;
import io.leveret.node.control.view.ConsumerViews;
import io.leveret.node.control.view.QueueViews;
import io.leveret.node.metrics.ConsumerReport;
import io.leveret.node.metrics.NodeReport;
import io.leveret.node.metrics.NodeReport.Part;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Routes for the connections, channels and consumers of all nodes. */
public final class ConnectionResource {
    private static final String CLOSING = "closing";
    private static final String DEFAULT_REASON = "Closed via management plugin";

    private final ResourceContext resources;
    private final Supplier<ConnectionCloser> closer;

    public ConnectionResource(ResourceContext resources, Supplier<ConnectionCloser> closer) {
        this.resources = resources;
        this.closer = closer;
    }

    public void addTo(Routes routes) {
        routes.add(
                        ConnectionOperations.LIST,
                        request -> HandlerResponse.ok(listWithSamples(request, this::connections)))
                .add(ConnectionOperations.GET, this::getConnection)
                .add(ConnectionOperations.CLOSE, this::close)
                .add(ConnectionOperations.CHANNELS_OF, this::channelsOfConnection)
                .add(VhostOperations.CONNECTIONS, this::connectionsOfVhost)
                .add(VhostOperations.CHANNELS, this::channelsOfVhost)
                .add(
                        ConnectionOperations.CHANNELS,
                        request -> HandlerResponse.ok(listWithSamples(request, this::channels)))
                .add(ConnectionOperations.CHANNEL, this::getChannel)
                .add(ConnectionOperations.CONSUMERS, request -> HandlerResponse.ok(consumers()))
                .add(ConnectionOperations.CONSUMERS_IN_VHOST, this::consumersOfVhost)
                .add(PeerOperations.CLOSE_CONNECTION, this::closeLocal);
    }

    /** Lists objects with their metric history, unless a first pass without history finds too many objects. */
    private static <T> List<T> listWithSamples(ControlRequest request, Function<Selection, List<T>> lister) {
        List<T> unsampled = lister.apply(Selection.ALL);
        Selection selection = Selection.ALL.withSamples(request, unsampled.size());
        return selection.windows().isEmpty() ? unsampled : lister.apply(selection);
    }

    private List<ConnectionView> connections(Selection selection) {
        return OverviewResource.flatten(
                resources.cluster().reports(Set.of(Part.CONNECTIONS), selection), NodeReport::connections);
    }

    private ConnectionView requireConnection(ControlRequest request) {
        String name = request.pathParam("name");
        return connections(Selection.ALL.withSamples(request)).stream()
                .filter(connection -> connection.name().equals(name))
                .findFirst()
                .orElseThrow(ControlApiException::notFound);
    }

    private HandlerResponse getConnection(ControlRequest request) {
        return HandlerResponse.ok(requireConnection(request));
    }

    private HandlerResponse connectionsOfVhost(ControlRequest request) {
        resources.requireVhost(request.vhost());
        return HandlerResponse.ok(listWithSamples(request, this::connections).stream()
                .filter(connection -> connection.vhost().equals(request.pathParam("vhost")))
                .toList());
    }

    private HandlerResponse close(ControlRequest request) {
        ConnectionView connection = requireConnection(request);
        if (connection.state().equals(CLOSING)) {
            // Already closing: the client has been sent a close reason, so there is nothing left to close.
            throw ControlApiException.notFound();
        }
        String reason = request.headers().getOrDefault("x-reason", DEFAULT_REASON);
        if (connection.node().equals(resources.store().localNode().value())) {
            closer.get().close(connection.name(), reason);
            return HandlerResponse.noContent();
        }
        return resources
                .cluster()
                .forward(
                        new NodeName(connection.node()),
                        "DELETE",
                        PeerOperations.CLOSE_CONNECTION.path(connection.name()) + "?reason="
                                + PercentEncoding.encode(reason),
                        new byte[0]);
    }

    private HandlerResponse closeLocal(ControlRequest request) {
        boolean isClosed =
                closer.get().close(request.pathParam("name"), request.query().getOrDefault("reason", DEFAULT_REASON));
        if (!isClosed) {
            throw ControlApiException.notFound();
        }
        return HandlerResponse.noContent();
    }

    private List<ChannelView> channels(Selection selection) {
        return OverviewResource.flatten(
                resources.cluster().reports(Set.of(Part.CHANNELS), selection), NodeReport::channels);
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

    private HandlerResponse getChannel(ControlRequest request) {
        String name = request.pathParam("name");
        ClusterView cluster = resources.cluster();
        List<NodeReport> reports =
                cluster.reports(Set.of(Part.CHANNELS, Part.DETAILS), Selection.ALL.withSamples(request));
        ChannelView channel = OverviewResource.flatten(reports, NodeReport::channels).stream()
                .filter(candidate -> candidate.name().equals(name))
                .findFirst()
                .orElseThrow(ControlApiException::notFound);
        Map<String, List<String>> queues = OverviewResource.flatten(reports, NodeReport::consumers).stream()
                .map(ConsumerReport::view)
                .filter(consumer -> consumer.channel().name().equals(name))
                .map(ConsumerView::queue)
                .distinct()
                .collect(Collectors.groupingBy(
                        QueueReference::vhost, Collectors.mapping(QueueReference::name, Collectors.toList())));
        List<NodeReport> leaders =
                queues.isEmpty() ? List.of() : QueueListResource.reports(cluster, new QueueNames(queues));
        return HandlerResponse.ok(withConsumers(
                channel,
                ConsumerViews.of(
                                reports,
                                new QueueViews(cluster, resources.store().cluster(), leaders))
                        .stream()
                        .filter(consumer -> consumer.channel().name().equals(name))
                        .toList()));
    }

    private HandlerResponse channelsOfConnection(ControlRequest request) {
        requireConnection(request);
        return HandlerResponse.ok(channels(Selection.ALL).stream()
                .filter(channel -> channel.connection().name().equals(request.pathParam("name")))
                .toList());
    }

    private HandlerResponse channelsOfVhost(ControlRequest request) {
        resources.requireVhost(request.vhost());
        return HandlerResponse.ok(listWithSamples(request, this::channels).stream()
                .filter(channel -> channel.vhost().equals(request.pathParam("vhost")))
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
        resources.requireVhost(vhost);
        return HandlerResponse.ok(consumers().stream()
                .filter(consumer -> consumer.queue().vhost().equals(vhost.value()))
                .toList());
    }
}
