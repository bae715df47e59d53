package io.leveret.node.control.definitions;

import io.leveret.model.RabbitMq;
import io.leveret.model.VhostName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.Creator;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueType;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.model.view.DefinitionsView;
import io.leveret.model.view.DefinitionsView.ExportedBinding;
import io.leveret.model.view.DefinitionsView.ExportedExchange;
import io.leveret.model.view.DefinitionsView.ExportedQueue;
import io.leveret.model.view.DefinitionsView.ExportedVhost;
import io.leveret.model.view.ParameterView;
import io.leveret.model.view.PolicyView;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.definitions.VhostSettings;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.resource.access.PermissionResource;
import io.leveret.node.control.resource.access.UserResource;
import io.leveret.node.control.resource.broker.ExchangeResource;
import io.leveret.node.control.resource.broker.OverviewResource;
import io.leveret.node.control.resource.broker.ParameterResource;
import io.leveret.node.control.resource.broker.PolicyResource;
import io.leveret.node.control.resource.broker.RuntimeParameters;
import io.leveret.node.control.resource.broker.VhostResource;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Exports a definitions file. Omits exclusive and internal queues, and each vhost's default objects. */
public final class DefinitionsExport {
    private DefinitionsExport() {}

    /** Serialises all definitions in the format that import_definitions reads. */
    public static byte[] toJson(DefinitionsImage image, String version) {
        return Json.toBytes(exportAll(image, version, false));
    }

    /** @param isStable whether to omit what changes without an operator: the version and {@link RuntimeObjects} */
    static DefinitionsView exportAll(DefinitionsImage image, String version, boolean isStable) {
        Collection<VhostName> vhosts = image.vhosts().keySet();
        return new DefinitionsView(
                RabbitMq.VERSION,
                RabbitMq.VERSION,
                OverviewResource.PRODUCT,
                isStable ? null : version,
                image.users().values().stream()
                        .map(user -> UserResource.view(user, image))
                        .toList(),
                image.vhosts().values().stream()
                        .map(vhost -> export(vhost, image.vhostSettings(vhost.name())))
                        .toList(),
                PermissionResource.listAll(image),
                PermissionResource.listAllTopics(image),
                parameters(image, vhosts),
                ParameterResource.globals(image),
                policies(image, vhosts),
                queues(image, vhosts, true, isStable),
                exchanges(image, vhosts, true, isStable),
                bindings(image, vhosts, true, isStable));
    }

    static DefinitionsView exportVhost(DefinitionsImage image, VhostName vhost, boolean isStable) {
        List<VhostName> vhosts = List.of(vhost);
        return new DefinitionsView(
                RabbitMq.VERSION,
                /* compatibleVersion= */ null,
                /* productName= */ null,
                /* productVersion= */ null,
                /* users= */ null,
                /* vhosts= */ null,
                /* permissions= */ null,
                /* topicPermissions= */ null,
                parameters(image, vhosts),
                /* globalParameters= */ null,
                policies(image, vhosts),
                queues(image, vhosts, false, isStable),
                exchanges(image, vhosts, false, isStable),
                bindings(image, vhosts, false, isStable));
    }

    private static List<ParameterView> parameters(DefinitionsImage image, Collection<VhostName> vhosts) {
        return vhosts.stream()
                .flatMap(vhost -> RuntimeParameters.list(image, vhost))
                .map(DefinitionsExport::export)
                .toList();
    }

    private static ExportedVhost export(VhostDefinition vhost, VhostSettings settings) {
        return new ExportedVhost(
                vhost.name().value(),
                vhost.description(),
                vhost.tags(),
                settings.defaultQueueType(),
                VhostResource.metadata(vhost, settings));
    }

    private static ParameterView export(ParameterDefinition parameter) {
        Creator author = parameter.creator();
        Creator.Grant grant = author == null ? null : author.grant();
        return new ParameterView(
                parameter.value(),
                parameter.vhost().value(),
                parameter.component(),
                parameter.name(),
                author == null ? null : author.toString(),
                author == null || grant == null
                        ? null
                        : new ParameterView.ExternalAuthor(
                                author.name().value(), grant.backend(), grant.tags(), grant.scopes()));
    }

    private static List<PolicyView> policies(DefinitionsImage image, Collection<VhostName> vhosts) {
        return vhosts.stream()
                .flatMap(vhost -> image.policies(vhost).values().stream())
                .map(PolicyResource::view)
                .toList();
    }

    private static @Nullable String vhostOrNull(VhostName vhost, boolean withVhost) {
        return withVhost ? vhost.value() : null;
    }

    private static List<ExportedQueue> queues(
            DefinitionsImage image, Collection<VhostName> vhosts, boolean withVhost, boolean isStable) {
        return vhosts.stream()
                .flatMap(vhost -> image.queues(vhost).values().stream())
                .filter(queue -> !queue.isExclusive() && !(isStable && RuntimeObjects.includes(queue)))
                .map(queue -> new ExportedQueue(
                        queue.name().value(),
                        vhostOrNull(queue.name().vhost(), withVhost),
                        queue.isDurable(),
                        queue.isAutoDelete(),
                        arguments(image, queue)))
                .toList();
    }

    /**
     * Returns the arguments to export for a queue. If the vhost has a default queue type, the queue's type is made
     * explicit, because an import would otherwise change the type of a queue that predates that default.
     */
    private static Map<String, Object> arguments(DefinitionsImage image, QueueDefinition queue) {
        Map<String, Object> arguments = new LinkedHashMap<>(queue.arguments());
        arguments.remove(DelayQueue.MARKER_ARGUMENT); // clients could set this argument in release 0.3.0
        if (queue.isDurable()
                && !queue.isAutoDelete()
                && image.vhostSettings(queue.name().vhost()).defaultQueueType() != null) {
            arguments.putIfAbsent(QueueType.ARGUMENT, QueueType.CLASSIC.keyword());
        }
        return arguments;
    }

    static boolean isExported(String exchange) {
        return !exchange.isEmpty() && !exchange.startsWith("amq.");
    }

    private static List<ExportedExchange> exchanges(
            DefinitionsImage image, Collection<VhostName> vhosts, boolean withVhost, boolean isStable) {
        return vhosts.stream()
                .flatMap(vhost -> image.exchanges(vhost).values().stream())
                .filter(exchange ->
                        isExported(exchange.name().value()) && !(isStable && RuntimeObjects.includes(exchange)))
                .map(exchange -> new ExportedExchange(
                        exchange.name().value(),
                        vhostOrNull(exchange.name().vhost(), withVhost),
                        exchange.type(),
                        exchange.isDurable(),
                        exchange.isAutoDelete(),
                        exchange.isInternal(),
                        exchange.arguments()))
                .toList();
    }

    private static List<ExportedBinding> bindings(
            DefinitionsImage image, Collection<VhostName> vhosts, boolean withVhost, boolean isStable) {
        return vhosts.stream()
                .flatMap(vhost -> image.exchanges(vhost).values().stream())
                .flatMap(exchange -> image.bindingsFrom(exchange.name()).stream())
                .filter(binding ->
                        !targetsOmittedQueue(image, binding) && !(isStable && RuntimeObjects.includes(binding, image)))
                .map(binding -> new ExportedBinding(
                        binding.source().value(),
                        vhostOrNull(binding.vhost(), withVhost),
                        binding.destination().name(),
                        ExchangeResource.view(binding).destinationType(),
                        binding.bindingKey(),
                        binding.arguments()))
                .toList();
    }

    private static boolean targetsOmittedQueue(DefinitionsImage image, BindingDefinition binding) {
        if (binding.destination().kind() != BindingDefinition.Kind.QUEUE) {
            return false;
        }
        QueueDefinition queue =
                image.queues(binding.vhost()).get(binding.destination().name());
        return queue == null || queue.isExclusive();
    }
}
