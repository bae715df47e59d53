package io.leveret.node.control.effects;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.control.PolicyPreview;
import io.leveret.model.control.QueueMeasure;
import io.leveret.model.control.SettingsChange;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.PolicyReplacement;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.view.RoutingGraph;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** Definitions that a test changes step by step, and the statistics of their queues. No queue has a placement. */
final class Scenario implements LiveFacts {
    static final VhostName VHOST = new VhostName("/");

    /** A queue without an entry is empty and unused. */
    final Map<String, Map<QueueMeasure, Long>> statistics = new HashMap<>();

    final Set<String> silentQueues = new HashSet<>();

    boolean hasStaleStatistics;

    @Nullable
    Long connections = 0L;

    DefinitionsImage image = DefinitionsImage.EMPTY;

    Scenario() {
        apply(new DefinitionChange.PutVhost(new VhostDefinition(VHOST, "", List.of())));
    }

    /** Makes the changes, and returns their combined effects. */
    List<SettingsChange> apply(DefinitionChange... changes) {
        DefinitionsImage before = image;
        for (DefinitionChange change : changes) {
            DefinitionChange.AppliedChange applied = change.applyTo(image);
            assertThat(applied.outcome().refusal()).isNull();
            image = applied.image();
        }
        return Effects.between(before, image, this);
    }

    List<SettingsChange> declare(String queue, @Nullable String arguments) {
        return apply(queue(queue, arguments));
    }

    static DefinitionChange queue(String name, @Nullable String arguments) {
        return new DefinitionChange.DeclareQueue(
                new QueueDefinition(new QueueName(VHOST, name), true, false, false, parse(arguments)), null);
    }

    static DefinitionChange exchange(String name, String type, boolean isAutoDelete, String arguments) {
        return new DefinitionChange.DeclareExchange(new ExchangeDefinition(
                new ExchangeName(VHOST, name), type, true, isAutoDelete, false, parse(arguments)));
    }

    /** The destination is an exchange if its name starts with "x.". */
    static BindingDefinition binding(String source, String destination, String key) {
        return new BindingDefinition(
                new ExchangeName(VHOST, source),
                destination.startsWith("x.") ? RoutingGraph.exchange(destination) : RoutingGraph.queue(destination),
                key,
                Map.of());
    }

    List<SettingsChange> bind(String source, String destination, String key) {
        return apply(new DefinitionChange.Bind(binding(source, destination, key)));
    }

    List<SettingsChange> unbind(String source, String destination, String key) {
        return apply(new DefinitionChange.Unbind(binding(source, destination, key)));
    }

    /** Saves a policy for the objects whose names start with q. */
    List<SettingsChange> put(String name, int priority, @Nullable String keys) {
        return apply(new DefinitionChange.PutPolicy(policy(name, "^q", priority, keys)));
    }

    static PolicyDefinition policy(String name, String pattern, int priority, @Nullable String keys) {
        return new PolicyDefinition(VHOST, name, pattern, ApplyTo.ALL, priority, parse(keys));
    }

    PolicyPreview preview(PolicyDefinition policy) {
        DefinitionsImage after =
                new DefinitionChange.PutPolicy(policy).applyTo(image).image();
        return Effects.previewPolicy(image, after, new PolicyReplacement(false, null, policy), this, "", true);
    }

    /** Parses the fields of a JSON object, written with single quotes. */
    static Map<String, Object> parse(@Nullable String fields) {
        return Json.toMap(JsonMapper.shared().readTree("{" + (fields == null ? "" : fields.replace('\'', '"')) + "}"));
    }

    /** Returns the codes in order, each with its dead-letter reasons, as in {@code dead_letters_lost[expired]}. */
    static String codes(List<SettingsChange> effects) {
        return effects.stream()
                .map(effect -> effect.behaviour()
                        + (effect.reasons().isEmpty() ? "" : "[" + String.join(",", effect.reasons()) + "]"))
                .collect(Collectors.joining(" "));
    }

    static List<String> sentences(List<SettingsChange> effects) {
        return effects.stream().map(SettingsChange::sentence).toList();
    }

    @Override
    public ClusterImage cluster() {
        return ClusterImage.EMPTY;
    }

    @Override
    public Statistics statistics(VhostName vhost, List<String> queues) {
        Set<String> requested = Set.copyOf(queues);
        Statistics values = (queue, measure) -> silentQueues.contains(queue) || !requested.contains(queue)
                ? null
                : statistics.getOrDefault(queue, Map.of()).getOrDefault(measure, 0L);
        return hasStaleStatistics ? Statistics.stale(values) : values;
    }

    @Override
    public @Nullable Long countConnections(@Nullable UserName user, @Nullable VhostName vhost) {
        return connections;
    }

    @Override
    public long consumerTimeoutMillis() {
        return 1_800_000;
    }

    @Override
    public boolean mayNameBridges() {
        return true;
    }
}
