package io.leveret.node.broker.vhost;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.BindingDefinition.Destination;
import io.leveret.model.definition.BindingDefinition.Kind;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsDelta;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.ImageCodec;
import io.leveret.node.broker.exchange.RoutingInput;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RouteCacheTest {
    private static final VhostName ROOT = new VhostName("/");
    private static final DefinitionChange PUT_VHOST =
            new DefinitionChange.PutVhost(new VhostDefinition(ROOT, "", List.of()));
    private static final List<String> EXCHANGES = List.of("w", "x", "y", "z");
    private static final List<String> QUEUES = List.of("a", "b", "c");

    private final RouteCache cache = new RouteCache();
    private final Random random = new Random(1);
    private DefinitionsImage image = PUT_VHOST.applyTo(DefinitionsImage.EMPTY).image();

    @Test
    void matchesUncachedRouterWithLateNotificationsAndOldImages() {
        Queue<Runnable> notifications = new ArrayDeque<>();
        int routedCount = 0;
        for (int step = 0; step < 10_000; step++) {
            DefinitionsImage previous = image;
            DefinitionChange.AppliedChange applied = randomChange().applyTo(image);
            boolean isSnapshot = random.nextInt(50) == 0;
            DefinitionsImage next = isSnapshot ? reload(applied.image()) : applied.image();
            image = next;
            notifications.add(() -> cache.onChanged(isSnapshot ? DefinitionsDelta.RELOAD : applied.delta(), next));
            while (!notifications.isEmpty() && random.nextInt(4) > 0) {
                notifications.remove().run();
            }
            for (int i = 0; i < 8; i++) {
                DefinitionsImage seen = random.nextInt(10) == 0 ? previous : next;
                String exchange = pick(EXCHANGES);
                String key = pick(QUEUES);
                List<QueueName> expected = route(new RouteCache(), exchange, key, seen);
                assertThat(route(cache, exchange, key, seen))
                        .as("step %d", step)
                        .isEqualTo(expected);
                routedCount += expected == null || expected.isEmpty() ? 0 : 1;
            }
        }
        notifications.forEach(Runnable::run);
        apply(new DefinitionChange.DeleteVhost(ROOT));

        assertThat(routedCount).isGreaterThan(10_000);
        assertThat(cache.bytes()).isZero();
    }

    @Test
    void keepsRoutesThatAvoidChangedExchange() {
        apply(declareQueue("a"));
        apply(new DefinitionChange.Bind(binding("amq.direct", Kind.EXCHANGE, "amq.fanout", "far")));
        apply(new DefinitionChange.Bind(binding("amq.direct", Kind.QUEUE, "a", "near")));
        List<QueueName> far = route(cache, "amq.direct", "far", image);
        List<QueueName> near = route(cache, "amq.direct", "near", image);

        apply(new DefinitionChange.Bind(binding("amq.topic", Kind.QUEUE, "a", "")));
        assertThat(route(cache, "amq.direct", "far", image)).isEmpty();
        assertThat(route(cache, "amq.direct", "far", image)).isSameAs(far);

        apply(new DefinitionChange.Bind(binding("amq.fanout", Kind.QUEUE, "a", "")));
        assertThat(route(cache, "amq.direct", "far", image)).containsExactly(new QueueName(ROOT, "a"));
        assertThat(route(cache, "amq.direct", "near", image)).isSameAs(near);
    }

    private void apply(DefinitionChange change) {
        DefinitionChange.AppliedChange applied = change.applyTo(image);
        image = applied.image();
        cache.onChanged(applied.delta(), image);
    }

    private static DefinitionsImage reload(DefinitionsImage image) {
        RecordWriter out = new RecordWriter();
        ImageCodec.write(out, image);
        return ImageCodec.read(new RecordReader(out.toByteArray()));
    }

    private static List<QueueName> route(RouteCache cache, String exchange, String key, DefinitionsImage image) {
        RouteCache.Entry entry = cache.find(ROOT, exchange, image);
        if (entry == null) {
            return null;
        }
        List<QueueName> cached = cache.cachedRoute(entry, key, image);
        MessageProperties properties = MessageProperties.of(VhostFixture.message(exchange, key));
        return cached != null
                ? cached
                : cache.route(entry, new RoutingInput(List.of(key), Map.of(), properties), image);
    }

    private DefinitionChange randomChange() {
        String exchange = pick(EXCHANGES);
        Map<String, Object> alternate = Map.of("alternate-exchange", random.nextInt(5) == 0 ? "" : pick(EXCHANGES));
        String key = pick(List.of("a", "b", "#"));
        BindingDefinition binding = random.nextBoolean()
                ? binding(exchange, Kind.QUEUE, pick(QUEUES), key)
                : binding(exchange, Kind.EXCHANGE, pick(EXCHANGES), key);
        return switch (random.nextInt(20)) {
            case 0, 1, 2 ->
                new DefinitionChange.DeclareExchange(new ExchangeDefinition(
                        binding.source(),
                        pick(List.of("direct", "fanout", "topic", "headers")),
                        true,
                        random.nextBoolean(),
                        false,
                        random.nextInt(3) == 0 ? alternate : Map.of()));
            case 3 -> new DefinitionChange.DeleteExchange(binding.source(), false);
            case 4, 5 -> declareQueue(pick(QUEUES));
            case 6 -> new DefinitionChange.DeleteQueue(new QueueName(ROOT, pick(QUEUES)));
            case 7 ->
                new DefinitionChange.PutPolicy(
                        new PolicyDefinition(ROOT, exchange, exchange, ApplyTo.EXCHANGES, 0, alternate));
            case 8 -> new DefinitionChange.DeletePolicy(ROOT, exchange);
            case 9 -> random.nextInt(20) == 0 ? new DefinitionChange.DeleteVhost(ROOT) : PUT_VHOST;
            case 10, 11 -> new DefinitionChange.Unbind(binding);
            default -> new DefinitionChange.Bind(binding);
        };
    }

    private String pick(List<String> values) {
        return values.get(random.nextInt(values.size()));
    }

    private static DefinitionChange declareQueue(String name) {
        return new DefinitionChange.DeclareQueue(
                new QueueDefinition(new QueueName(ROOT, name), true, false, false, Map.of()), null);
    }

    private static BindingDefinition binding(String source, Kind kind, String destination, String key) {
        return new BindingDefinition(new ExchangeName(ROOT, source), new Destination(kind, destination), key, Map.of());
    }
}
