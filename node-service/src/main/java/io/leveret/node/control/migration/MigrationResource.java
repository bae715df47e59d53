package io.leveret.node.control.migration;

import io.leveret.model.QueueName;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.api.MigrationOperations;
import io.leveret.model.definition.BoundedPattern;
import io.leveret.model.definition.Creator;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.UserDefinition;
import io.leveret.model.view.MigrationFinding;
import io.leveret.model.view.MigrationReport;
import io.leveret.model.view.MigrationView;
import io.leveret.node.bridge.BridgeManager;
import io.leveret.node.bridge.migration.ExternalUserCheck;
import io.leveret.node.bridge.migration.MigrationException;
import io.leveret.node.bridge.migration.MigrationPlanner;
import io.leveret.node.bridge.migration.MigrationReview;
import io.leveret.node.bridge.migration.MqttMigrationCheck;
import io.leveret.node.bridge.migration.SourceClusterApi;
import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.bridge.plan.BrokerAddress.InvalidAddressException;
import io.leveret.node.broker.auth.Authenticator;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.Migration;
import io.leveret.node.control.definitions.DefinitionsFile;
import io.leveret.node.control.definitions.DefinitionsImport;
import io.leveret.node.control.definitions.LocalDefinitions;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** Routes behind {@code leveretctl migrate}, which migrates a running RabbitMQ cluster to this one. */
public final class MigrationResource {
    private static final String PARAMETERS = "parameters";
    private static final String TEST_BODY = "a test of the migration";
    private static final long TEST_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(15);
    private static final long TEST_POLL_MILLIS = 100;
    private static final Map<String, Object> TEST_QUEUE_ARGS = Map.of("x-expires", TimeUnit.MINUTES.toMillis(1));

    private final ResourceContext resources;
    private final NodeClock clock;
    private final Supplier<BridgeManager> bridges;
    private final Supplier<Authenticator> authenticator;
    private final Supplier<LocalDefinitions> localDefinitions;
    private final Supplier<MqttMigrationCheck> mqttCheck;

    public MigrationResource(
            ResourceContext resources,
            NodeClock clock,
            Supplier<BridgeManager> bridges,
            Supplier<Authenticator> authenticator,
            Supplier<LocalDefinitions> localDefinitions,
            Supplier<MqttMigrationCheck> mqttCheck) {
        this.resources = resources;
        this.clock = clock;
        this.bridges = bridges;
        this.authenticator = authenticator;
        this.localDefinitions = localDefinitions;
        this.mqttCheck = mqttCheck;
    }

    public void addTo(Routes routes) {
        MigrationStatus status = new MigrationStatus(resources, bridges);
        MigrationDrainCheck drainCheck = new MigrationDrainCheck(resources, status, clock, bridges);
        status.addTo(routes);
        drainCheck.addTo(routes);
        routes.add(MigrationOperations.CHECK, this::check)
                .add(MigrationOperations.START, this::start)
                .add(MigrationOperations.STATUS, request -> HandlerResponse.ok(status.view(requireMigration(), false)))
                .add(MigrationOperations.DRAIN, this::drain)
                .add(MigrationOperations.REVERSE, this::reverse)
                .add(MigrationOperations.FINISH, request -> finish(request, status, drainCheck));
    }

    /** Data read from the source cluster. With only a definitions file, queues and listeners are MissingNodes. */
    private record SourceSnapshot(
            JsonNode definitions, JsonNode queues, JsonNode listeners, List<MigrationFinding> loginFindings) {
        static SourceSnapshot ofFile(JsonNode file, List<MigrationFinding> loginFindings) {
            return new SourceSnapshot(file, MissingNode.getInstance(), MissingNode.getInstance(), loginFindings);
        }
    }

    private SourceSnapshot readSource(SourceClusterApi api) throws MigrationException {
        JsonNode definitions = api.get("/api/definitions");
        return new SourceSnapshot(
                definitions,
                api.get("/api/queues"),
                api.get("/api/overview").path("listeners"),
                loginFindings(
                        definitions,
                        api.get("/api/connections?columns=user"),
                        api.get("/api/nodes?columns=enabled_plugins")));
    }

    private List<MigrationFinding> loginFindings(JsonNode definitions, JsonNode connections, JsonNode nodes) {
        return ExternalUserCheck.findings(
                definitions,
                connections,
                nodes,
                authenticator.get().chain(),
                authenticator.get().expiryGrace());
    }

    private HandlerResponse check(ControlRequest request) {
        JsonNode file = request.json().path("definitions");
        if (file.isObject()) {
            List<MigrationFinding> logins = loginFindings(file, MissingNode.getInstance(), MissingNode.getInstance());
            return HandlerResponse.ok(report(SourceSnapshot.ofFile(file, logins), image(), Map.of(), null));
        }
        try {
            return HandlerResponse.ok(
                    report(readSource(new SourceClusterApi(source(request))), image(), Map.of(), null));
        } catch (MigrationException e) {
            throw ControlApiException.badRequest(String.valueOf(e.getMessage()));
        }
    }

    private static String source(ControlRequest request) {
        return request.requiredField("from").asString("");
    }

    private DefinitionsImage image() {
        return resources.cluster().image().definitions();
    }

    /** Builds a migration report. {@code image} is the state before the import, and {@code errors} are its failures. */
    private MigrationReport report(
            SourceSnapshot snapshot,
            DefinitionsImage image,
            Map<JsonNode, String> errors,
            @Nullable String testResult) {
        DefinitionsImport plan = plan(snapshot.definitions);
        Map<JsonNode, String> allErrors = plan.omissionReasons();
        allErrors.putAll(errors);
        List<MigrationFinding> findings = new ArrayList<>(snapshot.loginFindings);
        findings.addAll(mqttCheck.get().findings(snapshot.definitions, snapshot.listeners));
        findings.addAll(new MigrationReview(
                        snapshot.definitions,
                        snapshot.queues,
                        (kind, object) -> allErrors.get(object),
                        plan.differences(snapshot.queues)::get,
                        name -> image.user(new UserName(name)) != null)
                .findings(snapshot.listeners));
        return new MigrationReport(
                findings,
                sum(snapshot.queues, "messages"),
                sum(snapshot.queues, "message_bytes"),
                minDiskFree(),
                testResult,
                null,
                null);
    }

    private DefinitionsImport plan(JsonNode file) {
        return localDefinitions.get().planImport(DefinitionsFile.of(file).forMigration(), null);
    }

    /** Sums a field over all queues. Returns null if any queue lacks it, as when statistics are disabled. */
    private static @Nullable Long sum(JsonNode queues, String field) {
        List<JsonNode> values = queues.values().stream()
                .filter(queue -> !queue.path("type").asString("").equals(MqttMigrationCheck.QOS0_QUEUE_TYPE))
                .map(element -> element.path(field))
                .toList();
        return queues.isArray() && values.stream().allMatch(JsonNode::isNumber)
                ? Long.valueOf(values.stream().mapToLong(JsonNode::asLong).sum())
                : null;
    }

    private @Nullable Long minDiskFree() {
        return resources.cluster().reports(Set.of(Part.NODE), ClusterView.Selection.ALL).stream()
                .map(NodeReport::figures)
                .filter(Objects::nonNull)
                .map(stats -> stats.diskFree())
                .filter(Objects::nonNull)
                .min(Long::compare)
                .orElse(null);
    }

    private @Nullable Migration currentMigration() {
        return image().internal().migration();
    }

    private Migration requireMigration() {
        Migration migration = currentMigration();
        if (migration == null) {
            throw new ControlApiException(404, "not_found", "no migration is under way");
        }
        return migration;
    }

    /** Stores the migration in the cluster metadata. Its bridges then run with the calling user's permissions. */
    private void save(ControlRequest request, Migration migration) {
        resources.submit(new DefinitionChange.SetMigration(
                migration.withAuthor(resources.creator(request, permissions -> List.of()))));
    }

    private HandlerResponse start(ControlRequest request) {
        Migration existing = currentMigration();
        if (existing != null && !existing.isReverse() && isAuthorAdmin(existing, image())) {
            throw ControlApiException.badRequest(
                    "a migration is under way. End it first with 'leveretctl migrate finish'");
        }
        resources.requireWritable();
        try {
            SourceClusterApi api = new SourceClusterApi(existing == null ? source(request) : existing.source());
            SourceSnapshot snapshot = readSource(api);
            DefinitionsImage imageBefore = image();
            if (existing != null) {
                QueueName testQueue = sendTestMessage(api, snapshot);
                save(request, existing.isReverse() ? existing.withDirection(false) : existing);
                return HandlerResponse.ok(report(snapshot, image(), Map.of(), awaitTestMessage(testQueue)));
            }
            List<String> brokers = brokerAddresses(request, api);
            if (brokers.stream().anyMatch(uri -> uri.indexOf('_', uri.lastIndexOf('@')) >= 0 || uri.contains("?"))) {
                // Releases that predate this feature flag mishandle underscores in host names, and query strings.
                resources.requireFeature(Feature.DISK_RECOVERY);
            }
            List<Map<String, Object>> deferred = new ArrayList<>();
            Map<JsonNode, String> errors = plan(extractDeferred(snapshot.definitions, deferred))
                    .apply(request.author())
                    .omissionReasons();
            QueueName testQueue = sendTestMessage(api, snapshot);
            save(
                    request,
                    new Migration(
                            source(request), brokers, false, List.of(), clock.currentTimeMillis(), deferred, null));
            return HandlerResponse.ok(report(snapshot, imageBefore, errors, awaitTestMessage(testQueue)));
        } catch (MigrationException e) {
            throw ControlApiException.badRequest(String.valueOf(e.getMessage()));
        }
    }

    /** Whether the migration's author is still an administrator. If not, transfers stop until it is restarted. */
    static boolean isAuthorAdmin(Migration migration, DefinitionsImage image) {
        Creator author = migration.author();
        return author == null || image.hasTag(author, UserDefinition.ADMINISTRATOR);
    }

    /** Returns the AMQP addresses given in the request, or else those that the source cluster lists. */
    private static List<String> brokerAddresses(ControlRequest request, SourceClusterApi api)
            throws MigrationException {
        List<String> addresses = new ArrayList<>();
        for (JsonNode element : request.json().path("amqp")) {
            try {
                BrokerAddress address = BrokerAddress.parse(element.asString(""));
                if (address.isLocal() || address.vhost() != null) {
                    throw ControlApiException.badRequest(
                            "an address in --amqp needs a host, and must not name a vhost: amqp://user:password@host");
                }
                addresses.add(address.uri());
            } catch (InvalidAddressException e) {
                throw ControlApiException.badRequest("an address in --amqp " + e.getMessage());
            }
        }
        return addresses.isEmpty() ? api.amqpAddresses() : addresses;
    }

    /**
     * Returns the definitions file without the parameters that must not be imported until the migration ends, and adds
     * those to {@code deferred}. JSON nodes are not copied, because errors are looked up by node identity.
     */
    private static JsonNode extractDeferred(JsonNode file, List<Map<String, Object>> deferred) {
        ObjectNode remaining = Json.MAPPER.createObjectNode();
        file.properties().forEach(entry -> remaining.set(entry.getKey(), entry.getValue()));
        ArrayNode parameters = remaining.putArray(PARAMETERS);
        for (JsonNode element : file.path(PARAMETERS)) {
            if (MigrationReview.isDeferred(element)) {
                deferred.add(Json.toMap(element));
            } else {
                parameters.add(element);
            }
        }
        return remaining;
    }

    /**
     * Publishes a test message on the source cluster, to verify end to end that the migration transfers messages.
     * Called before the migration is stored, so that a failure here does not leave a migration in progress.
     */
    private static QueueName sendTestMessage(SourceClusterApi api, SourceSnapshot snapshot) throws MigrationException {
        String vhost = snapshot.definitions.path("vhosts").path(0).path("name").asString("");
        api.send(
                "PUT",
                SourceClusterApi.path("queues", vhost, MigrationPlanner.TEST_QUEUE),
                Map.of("durable", true, "arguments", TEST_QUEUE_ARGS));
        api.send(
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

    private String awaitTestMessage(QueueName queue) throws MigrationException {
        long startNanos = clock.nanoTime();
        try {
            resources.submit(new DefinitionChange.DeclareQueue(
                    new QueueDefinition(queue, true, false, false, TEST_QUEUE_ARGS), null));
            while (clock.nanoTime() - startNanos < TEST_TIMEOUT_NANOS) {
                if (Await.result(resources.vhost(queue.vhost()).declareQueuePassive(queue.value(), ""))
                                .counts()
                                .ready()
                        > 0) {
                    return "a test message has come through in "
                            + TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - startNanos) + " ms";
                }
                Pause.sleepMillis(TEST_POLL_MILLIS);
            }
            return "no test message has come through yet: see 'leveretctl migrate status'";
        } catch (InterruptedException e) {
            Interruption.restore();
            throw new MigrationException("this node is shutting down. Run 'leveretctl migrate status' on another one");
        } finally {
            // Delete the local test queue. The source cluster's copy expires once it has no consumer.
            Await.result(resources.vhost(queue.vhost()).deleteQueue(queue.value(), false, false, ""));
        }
    }

    private HandlerResponse drain(ControlRequest request) {
        Migration migration = requireMigration();
        String pattern = request.json().path("pattern").asString(".*");
        try {
            BoundedPattern.compile(pattern);
        } catch (IllegalArgumentException e) {
            throw ControlApiException.badRequest("invalid pattern of queue names: " + e.getMessage());
        }
        save(request, migration.withDraining(pattern));
        return HandlerResponse.noContent();
    }

    private HandlerResponse reverse(ControlRequest request) {
        save(request, requireMigration().withDirection(true));
        return HandlerResponse.noContent();
    }

    private HandlerResponse finish(ControlRequest request, MigrationStatus status, MigrationDrainCheck drainCheck) {
        Migration migration = requireMigration();
        if (request.flag("force")) {
            MigrationView view = status.view(migration, false);
            String warning = Objects.requireNonNullElse(
                    MigrationDrainCheck.blockingReason(view, false),
                    "--force has skipped the proof that nothing is left");
            String retained = retainedWarning(migration);
            return complete(request, migration, view, retained == null ? warning : warning + "; " + retained);
        }
        return drainCheck.finishIfEmpty(
                migration,
                request.flag("ignore-clients"),
                view -> complete(request, migration, view, retainedWarning(migration)));
    }

    private @Nullable String retainedWarning(Migration migration) {
        return migration.isReverse() ? LocalBacklogScanner.describeRetained(resources.cluster()) : null;
    }

    /** Ends the migration. {@code warning} says what may remain in the old cluster, or is null if verified empty. */
    private HandlerResponse complete(
            ControlRequest request, Migration migration, MigrationView view, @Nullable String warning) {
        JsonNode file = Json.MAPPER.valueToTree(
                Map.of(PARAMETERS, migration.isReverse() ? List.of() : deferredParameters(migration, view)));
        Map<JsonNode, String> errors = plan(file).apply(request.author()).omissionReasons();
        resources.submit(new DefinitionChange.SetMigration(null));
        List<MigrationFinding> findings =
                new ArrayList<>(report(SourceSnapshot.ofFile(file, List.of()), image(), errors, null)
                        .findings());
        view.faults()
                .forEach(error -> findings.add(
                        new MigrationFinding("definitions", null, "", MigrationFinding.IMPOSSIBLE, error)));
        return HandlerResponse.ok(new MigrationReport(findings, null, null, null, null, warning == null, warning));
    }

    /**
     * Returns the parameters, such as shovels, to import when the migration ends. Includes those saved at its start,
     * because an operator may have had to delete them on the source cluster to stop their consumers.
     */
    private static Collection<Map<String, Object>> deferredParameters(Migration migration, MigrationView view) {
        List<Map<String, Object>> parameters = new ArrayList<>(migration.deferredParameters());
        if (view.error() == null) {
            try {
                extractDeferred(new SourceClusterApi(migration.source()).get("/api/definitions"), parameters);
            } catch (MigrationException e) {
                throw ControlApiException.badRequest(String.valueOf(e.getMessage()));
            }
        }
        Map<String, Map<String, Object>> latest = new LinkedHashMap<>();
        parameters.forEach(param ->
                latest.put(param.get("component") + "\0" + param.get("vhost") + '\0' + param.get("name"), param));
        return latest.values();
    }
}
