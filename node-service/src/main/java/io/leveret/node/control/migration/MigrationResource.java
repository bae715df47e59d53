package io.leveret.node.control.migration;

import io.leveret.model.QueueName;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.BoundedPattern;
import io.leveret.model.definition.Creator;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.UserDefinition;
import io.leveret.model.view.MigrationFinding;
import io.leveret.model.view.MigrationReport;
import io.leveret.model.view.MigrationView;
import io.leveret.node.bridge.migration.ExternalUserCheck;
import io.leveret.node.bridge.migration.MigrationException;
import io.leveret.node.bridge.migration.MigrationPlanner;
import io.leveret.node.bridge.migration.MigrationReview;
import io.leveret.node.bridge.migration.SourceClusterApi;
import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.bridge.plan.BrokerAddress.InvalidAddressException;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Migration;
import io.leveret.node.cluster.metadata.Feature;
import io.leveret.node.control.definitions.DefinitionsFile;
import io.leveret.node.control.definitions.DefinitionsImport;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.view.ClusterView;
import io.leveret.node.metrics.NodeReport;
import io.leveret.node.metrics.NodeReport.Part;
import io.leveret.node.runtime.Interruption;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Pause;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** Moves a running RabbitMQ cluster to this one: {@code leveretctl migrate}. */
public final class MigrationResource {
    private static final String PARAMETERS = "parameters";
    private static final String TEST_BODY = "a test of the migration";
    private static final long TEST_NANOS_MAX = TimeUnit.SECONDS.toNanos(15);
    private static final long TEST_PAUSE_MILLIS = 100;
    private static final Map<String, Object> TEST_EXPIRES = Map.of("x-expires", TimeUnit.MINUTES.toMillis(1));

    private final ResourceContext resources;
    private final NodeClock clock;

    public MigrationResource(ResourceContext resources, NodeClock clock) {
        this.resources = resources;
        this.clock = clock;
    }

    public void addTo(Routes routes) {
        MigrationStatus status = new MigrationStatus(resources);
        MigrationDrainCheck proof = new MigrationDrainCheck(resources, status, clock);
        status.addTo(routes);
        proof.addTo(routes);
        routes.add("POST", "migration/check", this::check)
                .add("POST", "migration", this::start)
                .add("GET", "migration", request -> HandlerResponse.of(status.view(underWay(), false)))
                .add("POST", "migration/drain", this::drain)
                .add("POST", "migration/back", this::back)
                .add("DELETE", "migration", request -> finish(request, status, proof));
    }

    /** What the other cluster has. Queues and listeners are missing nodes if it was not asked. */
    private record SourceSnapshot(
            JsonNode definitions, JsonNode queues, JsonNode listeners, List<MigrationFinding> logins) {
        static SourceSnapshot in(JsonNode file) {
            return new SourceSnapshot(file, MissingNode.getInstance(), MissingNode.getInstance(), List.of());
        }
    }

    private SourceSnapshot ask(SourceClusterApi other) throws MigrationException {
        JsonNode definitions = other.get("/api/definitions");
        return new SourceSnapshot(
                definitions,
                other.get("/api/queues"),
                other.get("/api/overview").path("listeners"),
                ExternalUserCheck.findings(
                        definitions,
                        other.get("/api/connections?columns=user"),
                        other.get("/api/nodes?columns=enabled_plugins"),
                        resources.scope().authenticator().chain()));
    }

    private HandlerResponse check(ControlRequest request) {
        JsonNode file = request.json().path("definitions");
        if (file.isObject()) {
            return HandlerResponse.of(report(SourceSnapshot.in(file), image(), Map.of(), null));
        }
        try {
            return HandlerResponse.of(report(ask(new SourceClusterApi(source(request))), image(), Map.of(), null));
        } catch (MigrationException e) {
            throw ControlApiException.badRequest(String.valueOf(e.getMessage()));
        }
    }

    private static String source(ControlRequest request) {
        return request.required("from").asString("");
    }

    private DefinitionsImage image() {
        return resources.cluster().image().definitions();
    }

    /**
     * @param image the definitions of this cluster before the migration
     * @param faults of an import that was made, besides those that its plan shows
     */
    private MigrationReport report(
            SourceSnapshot found, DefinitionsImage image, Map<JsonNode, String> faults, @Nullable String test) {
        DefinitionsImport planned = plan(found.definitions);
        Map<JsonNode, String> known = planned.leftOut();
        known.putAll(faults);
        List<MigrationFinding> findings = new ArrayList<>(found.logins);
        findings.addAll(new MigrationReview(
                        found.definitions,
                        found.queues,
                        (kind, object) -> known.get(object),
                        planned.policyDifferences(found.queues)::get,
                        name -> image.user(new UserName(name)) != null)
                .findings(found.listeners));
        return new MigrationReport(
                findings,
                sum(found.queues, "messages"),
                sum(found.queues, "message_bytes"),
                leastDiskFree(),
                test,
                null,
                null);
    }

    private DefinitionsImport plan(JsonNode file) {
        return DefinitionsImport.plan(resources.scope(), DefinitionsFile.of(file), null);
    }

    /** Null if a queue lacks the figure, as all do when statistics are off. */
    private static @Nullable Long sum(JsonNode queues, String member) {
        List<JsonNode> figures =
                queues.values().stream().map(each -> each.path(member)).toList();
        return queues.isArray() && figures.stream().allMatch(JsonNode::isNumber)
                ? Long.valueOf(figures.stream().mapToLong(JsonNode::asLong).sum())
                : null;
    }

    private @Nullable Long leastDiskFree() {
        return resources.cluster().reports(Set.of(Part.NODE), ClusterView.Selection.ALL).stream()
                .map(NodeReport::figures)
                .filter(Objects::nonNull)
                .map(figures -> figures.diskFree())
                .filter(Objects::nonNull)
                .min(Long::compare)
                .orElse(null);
    }

    private @Nullable Migration current() {
        return image().internal().migration();
    }

    private Migration underWay() {
        Migration migration = current();
        if (migration == null) {
            throw new ControlApiException(404, "not_found", "no migration is under way");
        }
        return migration;
    }

    /** The links go on with the rights of the request's user. */
    private void store(ControlRequest request, Migration migration) {
        resources.change(
                new DefinitionChange.SetMigration(migration.by(resources.creator(request, rights -> List.of()))));
    }

    private HandlerResponse start(ControlRequest request) {
        Migration before = current();
        if (before != null && !before.isBack() && isAuthorAdministrator(before, image())) {
            throw ControlApiException.badRequest(
                    "a migration is under way. End it first with 'leveretctl migrate finish'");
        }
        resources.writable();
        try {
            SourceClusterApi other = new SourceClusterApi(before == null ? source(request) : before.source());
            SourceSnapshot found = ask(other);
            DefinitionsImage imageBefore = image();
            if (before != null) {
                QueueName test = sendTest(other, found);
                store(request, before.isBack() ? before.turned(false) : before);
                return HandlerResponse.of(report(found, image(), Map.of(), awaitTest(test)));
            }
            List<String> brokers = brokers(request, other);
            if (brokers.stream()
                    .anyMatch(each -> each.indexOf('_', each.lastIndexOf('@')) >= 0 || each.contains("?"))) {
                // A release that lacks this flag stops at an underscore in a host name, and misreads a query.
                resources.require(Feature.DISK_RECOVERY);
            }
            List<Map<String, Object>> held = new ArrayList<>();
            Map<JsonNode, String> faults = plan(withoutHeld(found.definitions, held))
                    .apply(request.author())
                    .leftOut();
            QueueName test = sendTest(other, found);
            store(
                    request,
                    new Migration(source(request), brokers, false, List.of(), clock.currentTimeMillis(), held, null));
            return HandlerResponse.of(report(found, imageBefore, faults, awaitTest(test)));
        } catch (MigrationException e) {
            throw ControlApiException.badRequest(String.valueOf(e.getMessage()));
        }
    }

    /** If not, the links have stopped, and another start takes the migration over. */
    static boolean isAuthorAdministrator(Migration migration, DefinitionsImage image) {
        Creator author = migration.author();
        return author == null || image.hasTag(author, UserDefinition.ADMINISTRATOR);
    }

    /** AMQP addresses from the request, or those that the other cluster lists. */
    private static List<String> brokers(ControlRequest request, SourceClusterApi other) throws MigrationException {
        List<String> named = new ArrayList<>();
        for (JsonNode each : request.json().path("amqp")) {
            try {
                BrokerAddress address = BrokerAddress.parse(each.asString(""));
                if (address.isLocal() || address.vhost() != null) {
                    throw ControlApiException.badRequest(
                            "an address in --amqp needs a host, and must not name a vhost: amqp://user:password@host");
                }
                named.add(address.uri());
            } catch (InvalidAddressException e) {
                throw ControlApiException.badRequest("an address in --amqp " + e.getMessage());
            }
        }
        return named.isEmpty() ? other.brokers() : named;
    }

    /** The objects stay the same, because faults are found by them. */
    private static JsonNode withoutHeld(JsonNode file, List<Map<String, Object>> held) {
        ObjectNode rest = Json.MAPPER.createObjectNode();
        file.properties().forEach(member -> rest.set(member.getKey(), member.getValue()));
        ArrayNode parameters = rest.putArray(PARAMETERS);
        for (JsonNode each : file.path(PARAMETERS)) {
            if (MigrationReview.isHeld(each)) {
                held.add(Json.object(each));
            } else {
                parameters.add(each);
            }
        }
        return rest;
    }

    /**
     * Sends a message for a link to fetch, because a link that only says it runs proves little. This comes before the
     * start, so that a failure leaves no migration under way.
     */
    private static QueueName sendTest(SourceClusterApi other, SourceSnapshot found) throws MigrationException {
        String vhost = found.definitions.path("vhosts").path(0).path("name").asString("");
        other.send(
                "PUT",
                SourceClusterApi.path("queues", vhost, MigrationPlanner.TEST_QUEUE),
                Map.of("durable", true, "arguments", TEST_EXPIRES));
        other.send(
                "POST",
                SourceClusterApi.path("exchanges", vhost, "amq.default", "publish"),
                Map.of(
                        "routing_key",
                        MigrationPlanner.TEST_QUEUE,
                        "payload",
                        TEST_BODY,
                        "payload_encoding",
                        "string",
                        "properties",
                        Map.of()));
        return new QueueName(new VhostName(vhost), MigrationPlanner.TEST_QUEUE);
    }

    private String awaitTest(QueueName queue) throws MigrationException {
        long begin = clock.nanoTime();
        try {
            resources.change(new DefinitionChange.DeclareQueue(
                    new QueueDefinition(queue, true, false, false, TEST_EXPIRES), null));
            while (clock.nanoTime() - begin < TEST_NANOS_MAX) {
                if (Await.result(resources.vhost(queue.vhost()).inspectQueue(queue.value(), ""))
                                .counts()
                                .ready()
                        > 0) {
                    return "a test message has come through in "
                            + TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - begin) + " ms";
                }
                Pause.millis(TEST_PAUSE_MILLIS);
            }
            return "no test message has come through yet: see 'leveretctl migrate status'";
        } catch (InterruptedException e) {
            Interruption.keep();
            throw new MigrationException("this node is shutting down. Run 'leveretctl migrate status' on another one");
        } finally {
            // The one there expires when the link has ended.
            Await.result(resources.vhost(queue.vhost()).deleteQueue(queue.value(), false, false, ""));
        }
    }

    private HandlerResponse drain(ControlRequest request) {
        Migration migration = underWay();
        String pattern = request.json().path("pattern").asString(".*");
        try {
            BoundedPattern.compile(pattern);
        } catch (IllegalArgumentException e) {
            throw ControlApiException.badRequest("invalid pattern of queue names: " + e.getMessage());
        }
        store(request, migration.draining(pattern));
        return HandlerResponse.done();
    }

    private HandlerResponse back(ControlRequest request) {
        store(request, underWay().turned(true));
        return HandlerResponse.done();
    }

    private HandlerResponse finish(ControlRequest request, MigrationStatus status, MigrationDrainCheck proof) {
        Migration migration = underWay();
        if (request.flag("force")) {
            MigrationView view = status.view(migration, false);
            String left = Objects.requireNonNullElse(
                    MigrationDrainCheck.objection(view, false), "--force has skipped the proof that nothing is left");
            return end(request, migration, view, left);
        }
        return proof.whenEmpty(migration, request.flag("ignore-clients"), view -> end(request, migration, view, null));
    }

    /** @param left what may still be at the cluster that is left; null if it is empty */
    private HandlerResponse end(
            ControlRequest request, Migration migration, MigrationView view, @Nullable String left) {
        JsonNode file =
                Json.MAPPER.valueToTree(Map.of(PARAMETERS, migration.isBack() ? List.of() : held(migration, view)));
        Map<JsonNode, String> faults = plan(file).apply(request.author()).leftOut();
        resources.change(new DefinitionChange.SetMigration(null));
        List<MigrationFinding> findings = new ArrayList<>(
                report(SourceSnapshot.in(file), image(), faults, null).findings());
        view.faults()
                .forEach(each ->
                        findings.add(new MigrationFinding("definitions", null, "", MigrationFinding.IMPOSSIBLE, each)));
        return HandlerResponse.of(new MigrationReport(findings, null, null, null, null, left == null, left));
    }

    /** Those of the start count, too, because an operator may have had to delete them there to stop their consumers. */
    private static Collection<Map<String, Object>> held(Migration migration, MigrationView view) {
        List<Map<String, Object>> all = new ArrayList<>(migration.held());
        if (view.error() == null) {
            try {
                withoutHeld(new SourceClusterApi(migration.source()).get("/api/definitions"), all);
            } catch (MigrationException e) {
                throw ControlApiException.badRequest(String.valueOf(e.getMessage()));
            }
        }
        Map<String, Map<String, Object>> latest = new LinkedHashMap<>();
        all.forEach(
                each -> latest.put(each.get("component") + "\0" + each.get("vhost") + '\0' + each.get("name"), each));
        return latest.values();
    }
}
