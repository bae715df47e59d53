package io.leveret.node.bridge.plan;

import java.util.List;
import java.util.stream.Stream;

/**
 * The objects that a bridge declares at its source or target each time it connects. Existing queues and exchanges are
 * left unchanged. As in AMQP, the broker generates a name for an unnamed queue, and an empty name in a later step
 * refers to the last declared queue.
 */
public record Declarations(List<Step> steps) {
    public static final Declarations NONE = new Declarations(List.of());

    public sealed interface Step {}

    /** Declares a queue. An unnamed queue is deleted when the bridge stops. */
    public record QueueStep(SourceSpec.Queue queue) implements Step {}

    /** Binds a queue or an exchange to a source exchange. */
    public record BindingStep(String source, String destination, boolean isToQueue, UpstreamBinding binding)
            implements Step {}

    /** Requires a predeclared queue. The bridge does not run while it is missing. */
    public record PredeclaredQueueStep(String queue) implements Step {}

    public record ExchangeStep(ExchangeSpec exchange) implements Step {}

    /** Returns declarations that run the steps of {@code first} before those of this instance. */
    public Declarations prepend(Declarations first) {
        return new Declarations(
                Stream.concat(first.steps.stream(), steps.stream()).toList());
    }

    /** Runs all steps, and returns the name of the last declared queue, or an empty string if there is none. */
    public String declare(Topology topology) throws BridgeException {
        String lastQueue = "";
        for (Step next : steps) {
            if (next instanceof QueueStep step) {
                lastQueue = declare(topology, step.queue());
            } else if (next instanceof PredeclaredQueueStep step && !topology.hasQueue(step.queue())) {
                throw new BridgeException("the predeclared queue '" + step.queue() + "' does not exist");
            } else if (next instanceof BindingStep step) {
                bind(topology, step, lastQueue);
            } else if (next instanceof ExchangeStep step
                    && !topology.hasExchange(step.exchange().name())) {
                topology.declareExchange(step.exchange());
            }
        }
        return lastQueue;
    }

    private static String declare(Topology topology, SourceSpec.Queue queue) throws BridgeException {
        if (queue.name().isEmpty()) {
            return topology.declareExclusiveQueue(queue.arguments());
        }
        topology.declareIfMissing(queue);
        return queue.name();
    }

    private static void bind(Topology topology, BindingStep step, String lastQueue) throws BridgeException {
        if (step.isToQueue()) {
            topology.bindQueue(
                    step.destination().isEmpty() ? lastQueue : step.destination(), step.source(), step.binding());
        } else {
            topology.bindExchange(step.destination(), step.source(), step.binding());
        }
    }
}
