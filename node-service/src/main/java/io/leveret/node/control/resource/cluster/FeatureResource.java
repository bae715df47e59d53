package io.leveret.node.control.resource.cluster;

import io.leveret.model.api.ClusterOperations;
import io.leveret.model.view.FeatureView;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Routes for feature flags. */
public final class FeatureResource {
    /** RabbitMQ's feature flags, which are always reported as enabled because scripts check for them. */
    private static final List<FeatureView> RABBITMQ_FLAGS = List.of(
            feature("classic_mirrored_queue_version", "Support setting version for classic mirrored queues"),
            feature("classic_queue_type_delivery_support", "Bug fix for classic queue deliveries using mixed versions"),
            feature("direct_exchange_routing_v2", "v2 direct exchange routing implementation"),
            feature("feature_flags_v2", "Feature flags subsystem V2"),
            feature("listener_records_in_ets", "Store listener records outside the metadata store"),
            feature("message_containers", "Message containers"),
            feature("message_containers_deaths_v2", "Bug fix for dead letter cycle detection"),
            feature("quorum_queue_non_voters", "Allows new quorum queue members to be added as non voters initially"),
            feature("tracking_records_in_ets", "Store tracking records outside the metadata store"),
            feature("detailed_queues_endpoint", "Serve /api/queues/detailed"),
            feature("drop_unroutable_metric", "Count unroutable publishes to be dropped in stats"),
            feature("empty_basic_get_metric", "Count AMQP `basic.get` on empty queues in stats"),
            feature(
                    "implicit_default_bindings",
                    "Default bindings are now implicit, instead of being stored in the database"),
            feature("maintenance_mode_status", "Maintenance mode status"),
            feature("quorum_queue", "Support queues of type `quorum`"),
            feature("stream_queue", "Listed because NServiceBus requires it. Leveret has no streams"),
            feature("user_limits", "Configure connection and channel limits for a user"),
            feature("virtual_host_metadata", "Virtual host metadata (description, tags, etc)"));

    private final ResourceContext resources;

    public FeatureResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add(ClusterOperations.LIST_FEATURES, this::list).add(ClusterOperations.ENABLE_FEATURE, this::enable);
    }

    private static FeatureView feature(String name, String description) {
        return new FeatureView(name, description, "", "enabled", "stable", "rabbit");
    }

    private HandlerResponse list(ControlRequest request) {
        DefinitionsImage image = resources.cluster().image().definitions();
        List<FeatureView> features = new ArrayList<>(RABBITMQ_FLAGS);
        for (Feature feature : Feature.values()) {
            String state = image.isEnabled(feature) ? "enabled" : "disabled";
            features.add(new FeatureView(feature.flag(), feature.description(), "", state, "stable", "leveret"));
        }
        features.sort(Comparator.comparing(FeatureView::name));
        return HandlerResponse.ok(features);
    }

    private HandlerResponse enable(ControlRequest request) {
        String name = request.pathParam("name");
        for (Feature feature : Feature.values()) {
            if (feature.flag().equals(name)) {
                resources.requireFeature(feature);
                return HandlerResponse.noContent();
            }
        }
        if (RABBITMQ_FLAGS.stream().noneMatch(feature -> feature.name().equals(name))) {
            throw ControlApiException.badRequest("there is no feature flag '" + name + "'");
        }
        return HandlerResponse.noContent();
    }
}
