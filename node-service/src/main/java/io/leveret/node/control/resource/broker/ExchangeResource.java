package io.leveret.node.control.resource.broker;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.ShortString;
import io.leveret.model.VhostName;
import io.leveret.model.api.BindingOperations;
import io.leveret.model.api.DeletionOperations;
import io.leveret.model.api.ExchangeOperations;
import io.leveret.model.api.QueueOperations;
import io.leveret.model.control.BindingPage;
import io.leveret.model.control.QueueNames;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.BindingDefinition.Destination;
import io.leveret.model.definition.BindingDefinition.Kind;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.view.BindingView;
import io.leveret.model.view.ExchangeView;
import io.leveret.node.broker.auth.AccessRefusedException;
import io.leveret.node.broker.auth.PermissionChecker;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.DelayQueue;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.definitions.PolicyMatcherCache;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.view.ClusterView.Selection;
import io.leveret.node.control.view.ExchangeStats;
import io.leveret.node.metrics.NodeReport;
import io.leveret.node.metrics.NodeReport.Part;
import io.leveret.node.metrics.QueueReport;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Routes for exchanges and bindings. */
public final class ExchangeResource {
    private static final String DEFAULT_EXCHANGE_ALIAS = "amq.default";
    private static final String NO_OWNER = "";

    private final ResourceContext resources;

    public ExchangeResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add(ExchangeOperations.LIST, this::listAll)
                .add(ExchangeOperations.LIST_IN_VHOST, this::listInVhost)
                .add(ExchangeOperations.GET, this::get)
                .add(ExchangeOperations.DECLARE, this::declare)
                .add(ExchangeOperations.DELETE, this::delete)
                .add(DeletionOperations.EXCHANGE, this::previewDeletion)
                .add(ExchangeOperations.BINDINGS_FROM, this::bindingsFrom)
                .add(ExchangeOperations.BINDINGS_PAGE, this::bindingsPage)
                .add(ExchangeOperations.BINDINGS_TO, this::bindingsToExchange)
                .add(QueueOperations.BINDINGS, this::bindingsToQueue)
                .add(BindingOperations.LIST, this::allBindings)
                .add(BindingOperations.LIST_IN_VHOST, this::bindingsOfVhost)
                .add(
                        BindingOperations.LIST_BETWEEN,
                        request -> HandlerResponse.ok(bindingsBetween(request, binding -> true)))
                .add(BindingOperations.BIND, this::bind)
                .add(BindingOperations.GET, request -> HandlerResponse.ok(requireBinding(request)))
                .add(BindingOperations.UNBIND, this::unbind)
                .add(DeletionOperations.BINDING, this::previewUnbinding);
    }

    private static ExchangeName name(VhostName vhost, String segment) {
        try {
            return new ExchangeName(vhost, segment.equals(DEFAULT_EXCHANGE_ALIAS) ? "" : segment);
        } catch (IllegalArgumentException e) {
            throw ControlApiException.badRequest(
                    "exchange should be less than 255 bytes, actually was " + segment.length());
        }
    }

    static ExchangeName name(ControlRequest request) {
        return name(request.vhost(), request.pathParam("name"));
    }

    private HandlerResponse listAll(ControlRequest request) {
        ClusterImage image = resources.cluster().image();
        return list(request, image, image.definitions().vhosts().keySet());
    }

    private HandlerResponse list(ControlRequest request, ClusterImage image, Collection<VhostName> vhosts) {
        List<ExchangeDefinition> exchanges = vhosts.stream()
                .flatMap(vhost -> image.definitions().exchanges(vhost).values().stream())
                .toList();
        PolicyMatcherCache matchers = new PolicyMatcherCache();
        ExchangeStats stats =
                collectStats(request, Set.of(Part.EXCHANGES), Selection.ALL.withSamples(request, exchanges.size()));
        Map<QueueName, Long> delayed = delayQueueLengths(request, exchanges);
        return HandlerResponse.ok(exchanges.stream()
                .map(exchange -> view(
                        exchange, matchers.forExchange(image.definitions(), exchange.name()), stats, delayed, false))
                .toList());
    }

    /** Returns the number of messages waiting in each delayed-message exchange's internal queue, where known. */
    private Map<QueueName, Long> delayQueueLengths(ControlRequest request, List<ExchangeDefinition> exchanges) {
        Map<String, List<String>> names = exchanges.stream()
                .filter(DelayQueue::isNeededBy)
                .map(exchange -> DelayQueue.nameFor(exchange.name()))
                .collect(Collectors.groupingBy(
                        queue -> queue.vhost().value(), Collectors.mapping(QueueName::value, Collectors.toList())));
        Map<QueueName, Long> lengths = new HashMap<>();
        if (!names.isEmpty() && !request.flag("disable_stats")) {
            List<NodeReport> reports = QueueListResource.reports(resources.cluster(), new QueueNames(names));
            for (QueueReport report : OverviewResource.flatten(reports, NodeReport::queues)) {
                Long messages = report.figures().messages();
                if (messages != null) {
                    lengths.put(QueueName.of(report.vhost(), report.name()), messages);
                }
            }
        }
        return lengths;
    }

    private ExchangeStats collectStats(ControlRequest request, Set<Part> parts, Selection selection) {
        return new ExchangeStats(
                request.flag("disable_stats") ? List.of() : resources.cluster().reports(parts, selection));
    }

    private HandlerResponse listInVhost(ControlRequest request) {
        return list(request, resources.requireVhost(request.vhost()), List.of(request.vhost()));
    }

    private static ExchangeView view(
            ExchangeDefinition exchange,
            EffectivePolicy policy,
            ExchangeStats stats,
            Map<QueueName, Long> delayed,
            boolean isDetailed) {
        String name = exchange.name().value();
        boolean isPredeclared = name.isEmpty() || name.startsWith("amq.");
        return new ExchangeView(
                name,
                exchange.name().vhost().value(),
                exchange.type(),
                exchange.isDurable(),
                exchange.isAutoDelete(),
                exchange.isInternal(),
                exchange.arguments(),
                isPredeclared ? "rmq-internal" : null,
                policy.policy(),
                stats.stats(exchange.name()),
                isDetailed ? stats.incoming(exchange.name()) : null,
                DelayQueue.isNeededBy(exchange) ? delayed.get(DelayQueue.nameFor(exchange.name())) : null,
                policy.inherited().isEmpty() ? null : policy.inherited());
    }

    private HandlerResponse get(ControlRequest request) {
        ClusterImage image = resources.cluster().image();
        ExchangeDefinition exchange = image.definitions().exchange(name(request));
        if (exchange == null) {
            throw ControlApiException.notFound();
        }
        ExchangeStats stats = collectStats(
                request, Set.of(Part.EXCHANGES, Part.CHANNELS, Part.DETAILS), Selection.ALL.withSamples(request));
        return HandlerResponse.ok(view(
                exchange,
                new PolicyMatcherCache().forExchange(image.definitions(), exchange.name()),
                stats,
                delayQueueLengths(request, List.of(exchange)),
                true));
    }

    private HandlerResponse declare(ControlRequest request) {
        ExchangeName name = name(request);
        JsonNode body = request.json();
        var vhost = resources.vhost(request, name.vhost());
        Map<String, Object> arguments = Json.toMap(body.path("arguments"));
        AccessRefusedException refusalIfNew = resources.permissions(request).checkDeclareExchange(name, arguments);
        boolean exists = resources.store().image().exchange(name) != null;
        Await.result(vhost.declareExchange(
                new ExchangeDefinition(
                        name,
                        body.path("type").asString("direct"),
                        QueueResource.flag(body, "durable"),
                        QueueResource.flag(body, "auto_delete"),
                        QueueResource.flag(body, "internal"),
                        arguments),
                refusalIfNew));
        return HandlerResponse.createdOrNoContent(!exists);
    }

    private ExchangeName requireDeletable(ControlRequest request) {
        ExchangeName name = name(request);
        resources.requireVhost(name.vhost());
        resources.permissions(request).checkDeleteExchange(name);
        if (resources.cluster().image().definitions().exchange(name) == null) {
            throw ControlApiException.notFound();
        }
        return name;
    }

    private HandlerResponse previewDeletion(ControlRequest request) {
        return ClusterFacts.previewDeletion(
                resources, request, new DefinitionChange.DeleteExchange(requireDeletable(request), false));
    }

    private HandlerResponse delete(ControlRequest request) {
        ExchangeName name = requireDeletable(request);
        AtomicReference<HandlerResponse> response = new AtomicReference<>(HandlerResponse.noContent());
        Await.result(resources
                .vhost(name.vhost())
                .asUser(
                        request.author(),
                        removal -> response.set(HandlerResponse.noContent()
                                .withAuditNote(removal.dropped().text())))
                .deleteExchange(name.value(), request.flag("if-unused")));
        return Objects.requireNonNull(response.get());
    }

    // ---- bindings

    private HandlerResponse bindingsFrom(ControlRequest request) {
        ExchangeName source = name(request);
        ClusterImage image = resources.requireVhost(source.vhost());
        return HandlerResponse.ok(views(
                image.definitions(), source.vhost(), binding -> binding.source().equals(source)));
    }

    private HandlerResponse bindingsPage(ControlRequest request) {
        ExchangeName source = name(request);
        DefinitionsImage image = resources.requireVhost(source.vhost()).definitions();
        String text = request.query().getOrDefault("text", "");
        if (source.value().isEmpty()) {
            return HandlerResponse.ok(BindingPage.of(
                    image.queues(source.vhost()).keySet(),
                    queue -> queue.contains(text),
                    request.page(),
                    queue -> view(implicitBinding(source.vhost(), queue))));
        }
        return HandlerResponse.ok(BindingPage.of(
                image.bindingsFrom(source),
                binding -> binding.destination().name().contains(text)
                        || binding.bindingKey().contains(text),
                request.page(),
                ExchangeResource::view));
    }

    private HandlerResponse bindingsToExchange(ControlRequest request) {
        ExchangeName destination = name(request);
        ClusterImage image = resources.requireVhost(destination.vhost());
        return HandlerResponse.ok(image.definitions().bindingsTo(destination).stream()
                .map(ExchangeResource::view)
                .toList());
    }

    private HandlerResponse bindingsToQueue(ControlRequest request) {
        QueueName queue = QueueResource.name(request);
        ClusterImage image = resources.requireVhost(queue.vhost());
        if (image.definitions().queue(queue) == null) {
            return HandlerResponse.ok(List.of());
        }
        List<BindingView> bindings = new ArrayList<>();
        if (!QueueKind.of(queue).isInternal()) {
            bindings.add(view(implicitBinding(queue.vhost(), queue.value())));
        }
        image.definitions().bindingsTo(queue).forEach(binding -> bindings.add(view(binding)));
        return HandlerResponse.ok(bindings);
    }

    private HandlerResponse allBindings(ControlRequest request) {
        DefinitionsImage image = resources.cluster().image().definitions();
        List<BindingView> bindings = new ArrayList<>();
        image.vhosts().keySet().forEach(vhost -> bindings.addAll(views(image, vhost, binding -> true)));
        return HandlerResponse.ok(bindings);
    }

    private HandlerResponse bindingsOfVhost(ControlRequest request) {
        DefinitionsImage image = resources.requireVhost(request.vhost()).definitions();
        return HandlerResponse.ok(views(image, request.vhost(), binding -> true));
    }

    /** Returns the implicit binding of a queue to the default exchange. */
    private static BindingDefinition implicitBinding(VhostName vhost, String queue) {
        return new BindingDefinition(new ExchangeName(vhost, ""), new Destination(Kind.QUEUE, queue), queue, Map.of());
    }

    private static List<BindingView> views(
            DefinitionsImage image, VhostName vhost, Predicate<BindingDefinition> filter) {
        List<BindingView> bindings = new ArrayList<>();
        image.queues(vhost).keySet().stream()
                .map(queue -> implicitBinding(vhost, queue))
                .filter(filter)
                .forEach(binding -> bindings.add(view(binding)));
        image.exchanges(vhost)
                .values()
                .forEach(exchange -> image.bindingsFrom(exchange.name()).stream()
                        .filter(filter)
                        .forEach(binding -> bindings.add(view(binding))));
        return bindings;
    }

    public static BindingView view(BindingDefinition binding) {
        return new BindingView(
                binding.source().value(),
                binding.vhost().value(),
                binding.destination().name(),
                binding.destination().kind() == Kind.QUEUE ? BindingView.TO_QUEUE : BindingView.TO_EXCHANGE,
                binding.bindingKey(),
                binding.arguments(),
                BindingView.propertiesKey(binding.bindingKey(), binding.arguments()));
    }

    private List<BindingView> bindingsBetween(ControlRequest request, Predicate<BindingView> filter) {
        VhostName vhost = request.vhost();
        DefinitionsImage image = resources.requireVhost(vhost).definitions();
        ExchangeName source = source(request);
        Destination destination = destination(request);
        return views(
                        image,
                        vhost,
                        binding -> binding.source().equals(source)
                                && binding.destination().equals(destination))
                .stream()
                .filter(filter)
                .toList();
    }

    private static ExchangeName source(ControlRequest request) {
        return name(request.vhost(), request.pathParam("source"));
    }

    private static Kind kind(ControlRequest request) {
        return request.pathParam("kind").equals("q") ? Kind.QUEUE : Kind.EXCHANGE;
    }

    private static Destination destination(ControlRequest request) {
        String segment = request.pathParam("destination");
        return new Destination(
                kind(request), kind(request) == Kind.EXCHANGE && segment.equals(DEFAULT_EXCHANGE_ALIAS) ? "" : segment);
    }

    private BindingView requireBinding(ControlRequest request) {
        return bindingsBetween(request, view -> view.isNamedBy(request.pathParam("key"))).stream()
                .findFirst()
                .orElseThrow(ControlApiException::notFound);
    }

    private void checkAccess(ControlRequest request, String bindingKey) {
        PermissionChecker permissions = resources.permissions(request);
        VhostName vhost = request.vhost();
        ExchangeName source = source(request);
        if (kind(request) == Kind.QUEUE) {
            permissions.checkBind(new QueueName(vhost, request.pathParam("destination")), source, bindingKey);
        } else {
            permissions.checkBind(name(vhost, request.pathParam("destination")), source, bindingKey);
        }
    }

    private HandlerResponse bind(ControlRequest request) {
        JsonNode body = request.json();
        String key = ShortString.checked("routing_key", asString(body.path("routing_key")));
        checkAccess(request, key);
        Map<String, Object> arguments = Json.toMap(body.path("arguments"));
        String source = source(request).value();
        String destination = destination(request).name();
        var vhost = resources.vhost(request, request.vhost());
        boolean exists = resources
                .store()
                .image()
                .hasBinding(new BindingDefinition(source(request), destination(request), key, arguments));
        Await.result(
                kind(request) == Kind.QUEUE
                        ? vhost.bindQueue(destination, source, key, arguments, NO_OWNER)
                        : vhost.bindExchange(destination, source, key, arguments));
        // RabbitMQ form-encodes the Location header, so a space becomes "+" rather than "%20".
        String location = URLEncoder.encode(destination, StandardCharsets.UTF_8) + "/"
                + URLEncoder.encode(BindingView.propertiesKey(key, arguments), StandardCharsets.UTF_8)
                        .replace("%7E", "~");
        return new HandlerResponse(201, null, Map.of("Location", location)).asNoOpIf(exists);
    }

    private static String asString(@Nullable JsonNode value) {
        return value == null || value.isMissingNode() || value.isNull()
                ? ""
                : value.isString() ? value.stringValue() : value.toString();
    }

    private HandlerResponse previewUnbinding(ControlRequest request) {
        BindingView binding = requireBinding(request);
        checkAccess(request, binding.routingKey());
        return ClusterFacts.previewDeletion(
                resources,
                request,
                new DefinitionChange.Unbind(new BindingDefinition(
                        source(request), destination(request), binding.routingKey(), binding.arguments())));
    }

    private HandlerResponse unbind(ControlRequest request) {
        BindingView binding = requireBinding(request);
        checkAccess(request, binding.routingKey());
        var vhost = resources.vhost(request, request.vhost());
        Await.result(
                kind(request) == Kind.QUEUE
                        ? vhost.unbindQueue(
                                binding.destination(),
                                binding.source(),
                                binding.routingKey(),
                                binding.arguments(),
                                NO_OWNER)
                        : vhost.unbindExchange(
                                binding.destination(), binding.source(), binding.routingKey(), binding.arguments()));
        return HandlerResponse.noContent();
    }
}
