package io.leveret.node.bridge.plan;

import java.util.List;
import java.util.stream.Stream;

/**
 * What a bridge declares at one of its ends, each time it connects. Queues and exchanges that exist stay as they are. As in
 * AMQP, the broker names a queue that is declared without a name, and an empty name later means the last declared queue.
 */
public record Declarations(List<Step> steps) {
    /** Nothing is declared. */
    public static final Declarations NONE = new Declarations(List.of());

    /** One declaration. */
    public sealed interface Step {}

    /** A queue. One without a name ends with the bridge. */
    public record QueueStep(SourceSpec.Queue queue) implements Step {}

    /** A binding of a queue, or of another exchange. */
    public record BindingStep(String source, String destination, boolean isToQueue, UpstreamBinding binding)
            implements Step {}

    /** A queue that somebody else declares. The bridge does not run without it. */
    public record PredeclaredQueueStep(String queue) implements Step {}

    /** An exchange. */
    public record ExchangeStep(ExchangeSpec exchange) implements Step {}

    /** The steps of the other declarations, and then these. */
    public Declarations prepend(Declarations first) {
        return new Declarations(
                Stream.concat(first.steps.stream(), steps.stream()).toList());
    }

    /** @return the name of the last queue; empty if there is none */
    public String declare(Topology topology) throws BridgeException {
        String lastQueue = "";
        for (Step each : steps) {
            if (each instanceof QueueStep step) {
                lastQueue = declare(topology, step.queue());
            } else if (each instanceof PredeclaredQueueStep step && !topology.hasQueue(step.queue())) {
                throw new BridgeException("the predeclared queue '" + step.queue() + "' does not exist");
            } else if (each instanceof BindingStep step) {
                bind(topology, step, lastQueue);
            } else if (each instanceof ExchangeStep step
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
