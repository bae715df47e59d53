package io.leveret.node.bridge.shovel;

import io.leveret.model.VhostName;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.view.PartialViews;
import io.leveret.model.view.ShovelView;
import io.leveret.node.bridge.BridgeProgress;
import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.bridge.plan.SourceSpec;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Builds the API view of a shovel from its definition and progress. */
public final class ShovelReport {
    private static final String AMQP = "amqp091";

    private final ShovelDefinition shovel;
    private final BridgeProgress.Snapshot progress;

    public ShovelReport(ShovelDefinition shovel, BridgeProgress.Snapshot progress) {
        this.shovel = shovel;
        this.progress = progress;
    }

    /** Returns the API view of a shovel that runs on this node. {@code nowMillis} is in epoch milliseconds. */
    public ShovelView view(String node, long nowMillis) {
        boolean isRunning = progress.state() == BridgeProgress.State.RUNNING;
        BrokerAddress source = progress.source();
        BrokerAddress target = progress.target();
        SourceSpec.Exchange exchange = shovel.sourceExchange();
        return new ShovelView(
                node,
                progress.since(),
                shovel.name(),
                shovel.vhost().value(),
                shovel.type(),
                progress.state().name().toLowerCase(Locale.ROOT),
                source == null ? null : source.redactedUri(),
                isRunning ? AMQP : null,
                isRunning ? AMQP : null,
                target == null ? null : target.redactedUri(),
                shovel.sourceQueue(),
                exchange == null ? null : exchange.name(),
                exchange == null ? null : exchange.bindingKey(),
                shovel.target().queue(),
                shovel.target().exchange(),
                shovel.options().routingKey(),
                isRunning ? progress.isBlocked() ? "blocked" : "running" : null,
                progress.reason(),
                progress.transferred(),
                progress.lastTransferTime(),
                progress.unroutable(),
                progress.remaining() < 0 ? null : progress.remaining(),
                progress.caughtUpToMillis() == 0 ? null : Math.max(0, nowMillis - progress.caughtUpToMillis()) / 1000,
                definedIn(shovel, node));
    }

    private static @Nullable String definedIn(ShovelDefinition shovel, String node) {
        return shovel.file() == null ? null : shovel.file() + " on " + node;
    }

    /** Returns the API view of a static shovel that is configured on this node, but is not running here. */
    public static ShovelView idleView(ShovelDefinition shovel, String node) {
        return idleView(shovel.vhost(), shovel.name(), shovel.isPaused(), definedIn(shovel, node), null);
    }

    /** Returns the view of a dynamic shovel that does not run on any node. */
    public static ShovelView idleView(ParameterDefinition parameter, boolean isPaused) {
        return idleView(parameter.vhost(), parameter.name(), isPaused, null, ShovelPlanner.planningFailure(parameter));
    }

    /** Returns the API view of a dynamic shovel that is suspended because its vhost is a passive replica. */
    public static ShovelView passiveView(ParameterDefinition parameter) {
        return idleView(parameter.vhost(), parameter.name(), true, null, "it starts when this vhost is active");
    }

    private static ShovelView idleView(
            VhostName vhost, String name, boolean isPaused, @Nullable String definedIn, @Nullable String failure) {
        String type = definedIn == null ? "dynamic" : "static";
        String state = isPaused ? "paused" : failure == null ? "starting" : "terminated";
        return PartialViews.widen(new Idle(name, vhost.value(), type, state, failure, definedIn), ShovelView.class);
    }

    /** The fields of {@link ShovelView} that apply to a shovel that is not running. */
    public record Idle(
            String name,
            String vhost,
            String type,
            String state,
            @Nullable String reason,
            @Nullable String definedIn) {}
}
