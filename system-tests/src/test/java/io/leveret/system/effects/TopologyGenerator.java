package io.leveret.system.effects;

import io.leveret.system.effects.Topology.Binding;
import io.leveret.system.effects.Topology.Definition;
import io.leveret.system.effects.Topology.Edit;
import io.leveret.system.effects.Topology.Exchange;
import io.leveret.system.effects.Topology.Policy;
import io.leveret.system.effects.Topology.Queue;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Draws random vhosts and changes. Deterministic.
 *
 * <p>Only the <i>subjects</i> have arguments and policies. Dead letters can reach only the <i>sinks</i>, which keep
 * whatever they get, so that the probes of one subject do not disturb those of another. No message has two routes to
 * one queue, and a chain of bindings has only one key, because a probe cannot see which route it has taken.
 */
final class TopologyGenerator {
    static final List<String> SUBJECTS = List.of("work.a1", "work.a2", "work.b1", "work.b2");
    static final List<String> DEAD_LETTER_QUEUES = List.of("sink.a", "sink.b");
    static final List<String> DEAD_LETTER_EXCHANGES = List.of("dead.a", "fan.dead");
    static final List<String> ALTERNATE_EXCHANGES = List.of("spare.a", "spare.b");
    static final List<String> BINDING_KEYS = List.of("k1", "k2", "chain");
    static final List<String> KEYED_EXCHANGES = List.of("in.a", "in.b", "dead.a");

    private static final List<String> FANOUT_EXCHANGES = List.of("fan.in", "fan.dead", "spare.a", "spare.b");
    private static final List<String> PATTERNS =
            List.of("^work", "^work", "^work.*1$", "^(work|in)\\.", "^(work|in|dead)\\.a", "^(work|in)\\.b");

    private final Dice dice;
    private final SettingsGenerator settings;

    TopologyGenerator(Dice dice) {
        this.dice = dice;
        this.settings = new SettingsGenerator(dice);
    }

    Topology drawTopology(String vhost) {
        Set<Definition> all = new LinkedHashSet<>();
        SUBJECTS.forEach(name -> all.add(new Queue(name, settings.drawArguments())));
        DEAD_LETTER_QUEUES.forEach(name -> all.add(new Queue(name, Map.of())));
        for (String name : ALTERNATE_EXCHANGES) {
            all.add(new Queue(sinkOf(name), Map.of()));
        }
        for (String name : KEYED_EXCHANGES) {
            all.add(new Exchange(
                    name,
                    dice.oneOf(List.of("direct", "topic")),
                    dice.isOneIn(4) ? Map.of("alternate-exchange", dice.oneOf(ALTERNATE_EXCHANGES)) : Map.of()));
            all.add(drawBinding(name));
            all.add(drawBinding(name));
        }
        for (String name : FANOUT_EXCHANGES) {
            all.add(new Exchange(name, "fanout", Map.of()));
            all.add(drawBinding(name));
        }
        List<Edit> policies = Stream.generate(() -> new Edit(false, drawPolicy()))
                .limit(dice.between(2, 5))
                .toList();
        return new Topology(vhost, all).with(policies);
    }

    /** Returns the queues that get a consumer, each once per consumer. */
    List<String> drawConsumers() {
        return Stream.generate(() -> dice.oneOf(dice.isOneIn(4) ? DEAD_LETTER_QUEUES : SUBJECTS))
                .limit(dice.between(2, 5))
                .toList();
    }

    /** Returns one edit, or several that a file can make. */
    List<Edit> drawChange(Topology topology, List<String> consumed) {
        if (!dice.isOneIn(4)) {
            return List.of(drawEdit(topology));
        }
        List<Edit> edits = new ArrayList<>();
        for (int wanted = dice.between(2, 4); edits.size() < wanted; ) {
            Edit edit = dice.isOneIn(6)
                    ? new Edit(false, drawBinding(dice.oneOf(KEYED_EXCHANGES)))
                    : drawEdit(topology.with(edits));
            if (isPossibleInFile(edit, topology.with(edits), consumed)) {
                edits.add(edit);
            }
        }
        return edits;
    }

    /** Pruning keeps a queue that has consumers, and a file cannot bind an object that it lacks. */
    private static boolean isPossibleInFile(Edit edit, Topology topology, List<String> consumed) {
        if (edit.target() instanceof Binding binding) {
            List<String> names = new ArrayList<>(topology.queueNames());
            topology.all(Exchange.class).forEach(exchange -> names.add(exchange.name()));
            return names.contains(binding.source()) && names.contains(binding.destination());
        }
        return !(edit.target() instanceof Queue queue && consumed.contains(queue.name()));
    }

    private Edit drawEdit(Topology topology) {
        List<? extends Definition> deletable = switch (dice.between(1, 16)) {
            case 1, 2 -> topology.all(Policy.class);
            case 3, 4 -> topology.all(Binding.class);
            case 5 -> topology.all(Exchange.class);
            case 6, 7 -> topology.all(Queue.class);
            default -> List.of();
        };
        if (!deletable.isEmpty()) {
            return new Edit(true, dice.oneOf(deletable));
        }
        List<Policy> policies = topology.all(Policy.class);
        return new Edit(false, policies.isEmpty() || dice.isOneIn(2) ? drawPolicy() : vary(dice.oneOf(policies)));
    }

    private Binding drawBinding(String source) {
        if (ALTERNATE_EXCHANGES.contains(source)) {
            return new Binding(source, sinkOf(source), true, "");
        }
        boolean isForDeadLetters = DEAD_LETTER_EXCHANGES.contains(source);
        String queue = dice.oneOf(isForDeadLetters ? DEAD_LETTER_QUEUES : SUBJECTS);
        if (FANOUT_EXCHANGES.contains(source)) {
            return new Binding(source, queue, true, "");
        }
        String key = dice.oneOf(BINDING_KEYS);
        return key.equals("chain")
                ? new Binding(source, isForDeadLetters ? "fan.dead" : "fan.in", false, key)
                : new Binding(source, queue, true, key);
    }

    static boolean isBehindAlternateExchange(String queue) {
        return ALTERNATE_EXCHANGES.stream().map(TopologyGenerator::sinkOf).anyMatch(queue::equals);
    }

    private static String sinkOf(String alternateExchange) {
        return "sink." + alternateExchange;
    }

    private Policy drawPolicy() {
        if (dice.isOneIn(8)) {
            String pattern = dice.oneOf(List.of("^in\\.", "^(in|dead)\\."));
            return new Policy(
                    false, "unroutable", pattern, "exchanges", dice.between(0, 3), settings.drawExchangeKeys());
        }
        boolean isOperator = dice.isOneIn(5);
        List<String> scopes = isOperator
                ? List.of("queues", "queues", "classic_queues", "quorum_queues")
                : List.of("all", "all", "all", "queues", "queues", "classic_queues", "quorum_queues");
        return new Policy(
                isOperator,
                (isOperator ? "op" : "p") + dice.between(1, isOperator ? 2 : 4),
                dice.oneOf(PATTERNS),
                dice.oneOf(scopes),
                dice.between(0, 2),
                settings.drawKeys(isOperator, new TreeMap<>()));
    }

    /** Keeps most of a policy, as an edit does, so that single settings change. */
    private Policy vary(Policy policy) {
        return new Policy(
                policy.isOperator(),
                policy.name(),
                policy.pattern(),
                policy.applyTo(),
                dice.isOneIn(3) ? dice.between(0, 3) : policy.priority(),
                policy.applyTo().equals("exchanges")
                        ? settings.drawExchangeKeys()
                        : settings.drawKeys(policy.isOperator(), new TreeMap<>(policy.keys())));
    }
}
