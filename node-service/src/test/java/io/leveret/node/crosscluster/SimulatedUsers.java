package io.leveret.node.crosscluster;

import static io.leveret.node.crosscluster.SimulatedSite.FIRST;
import static io.leveret.node.crosscluster.SimulatedSite.SECOND;
import static io.leveret.node.crosscluster.SimulatedSite.VHOST;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.cluster.metadata.ClusterCommand;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The clients and operators of the active site, and its dead-letter exchange. */
final class SimulatedUsers {
    static final String BODY = "message ";

    private static final String DEAD = "dead";
    private static final List<String> QUEUES = List.of("a", "b", "c", DEAD);

    /** The bodies that somebody has removed on purpose. */
    final Set<String> removed = new HashSet<>();

    int deadLetters;

    private final SimulatedSite site;
    private final Random random;
    private int published;

    SimulatedUsers(SimulatedSite site, Random random) {
        this.site = site;
        this.random = random;
    }

    private String anyQueue() {
        return QUEUES.get(random.nextInt(QUEUES.size()));
    }

    void step() {
        String name = anyQueue();
        SimulatedQueue queue = site.queue(name);
        int chance = random.nextInt(100);
        if (queue == null) {
            declare(name);
        } else if (chance < 2) {
            if (queue.isLed()) {
                removed.addAll(queue.bodies().values());
            }
            site.define(new DefinitionChange.DeleteQueue(new QueueName(VHOST, name)));
        } else if (chance < 10) {
            define(name);
        } else if (queue.isLed()) {
            use(queue, chance);
        }
    }

    private void declare(String name) {
        Map<String, Object> arguments = name.equals(DEAD) || random.nextInt(3) == 0
                ? Map.of()
                : new TreeMap<>(
                        Map.of("x-max-length", 3L, "x-dead-letter-exchange", "", "x-dead-letter-routing-key", DEAD));
        site.apply(new ClusterCommand.Declare(
                new DefinitionChange.DeclareQueue(
                        new QueueDefinition(new QueueName(VHOST, name), true, false, false, arguments), null),
                List.of(random.nextBoolean() ? FIRST : SECOND)));
    }

    private void define(String name) {
        BindingDefinition binding = new BindingDefinition(
                new ExchangeName(VHOST, "amq.direct"),
                new BindingDefinition.Destination(BindingDefinition.Kind.QUEUE, name),
                "key" + random.nextInt(2),
                Map.of());
        PolicyDefinition policy =
                new PolicyDefinition(VHOST, name, "none", ApplyTo.QUEUES, random.nextInt(2), Map.of("max-length", 9L));
        site.define(List.of(
                        new DefinitionChange.Bind(binding),
                        new DefinitionChange.Unbind(binding),
                        new DefinitionChange.PutPolicy(policy),
                        new DefinitionChange.DeletePolicy(VHOST, name))
                .get(random.nextInt(4)));
    }

    private void use(SimulatedQueue queue, int chance) {
        SortedMap<MessageId, String> bodies = queue.bodies();
        if (!queue.deadLetters.isEmpty()) {
            deadLetter(queue);
        } else if (chance < 13) {
            removed.addAll(bodies.values());
            queue.purge();
        } else if (chance < 65 || bodies.isEmpty()) {
            queue.publish(BODY + ++published);
        } else if (chance < 80) {
            removed.add(bodies.get(bodies.firstKey()));
            queue.ack(bodies.firstKey());
        } else {
            // As a shovel does.
            SimulatedQueue target = site.queue(anyQueue());
            if (target != null && target != queue && target.isLed()) {
                target.publish(bodies.get(bodies.firstKey()));
                queue.ack(bodies.firstKey());
            }
        }
    }

    private void deadLetter(SimulatedQueue source) {
        SimulatedQueue target = site.queue(DEAD);
        if (target != null && target.isLed()) {
            SimulatedQueue.DeadLetter letter = source.deadLetters.remove();
            target.publish(letter.body());
            letter.committed().run();
            deadLetters++;
        }
    }
}
