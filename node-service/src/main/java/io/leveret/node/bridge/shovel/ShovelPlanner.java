package io.leveret.node.bridge.shovel;

import io.leveret.model.VhostName;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.node.bridge.plan.BridgeException;
import io.leveret.node.bridge.plan.BridgePlan;
import io.leveret.node.bridge.plan.Planner;
import io.leveret.node.bridge.plan.Plans;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.runtime.SerialExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Plans the dynamic shovels, which are defined by parameters of the component {@code shovel}. */
public final class ShovelPlanner implements Planner {
    private static final String TASK_PREFIX = "shovel ";
    private static final long RETRY_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final MetadataStore store;
    private final SerialExecutor timers;

    public ShovelPlanner(MetadataStore store, SerialExecutor timers) {
        this.store = store;
        this.timers = timers;
    }

    /** Returns the key under which the cluster metadata assigns the shovel to a node. */
    public static String taskName(VhostName vhost, String name) {
        return TASK_PREFIX + vhost + '\0' + name;
    }

    @Override
    public void plan(ClusterImage image, Plans plans) {
        plan(image.definitions(), plans);
    }

    public static void plan(DefinitionsImage image, Plans plans) {
        for (VhostName vhost : image.vhosts().keySet()) {
            for (ParameterDefinition parameter : image.parameters(vhost)) {
                if (parameter.component().equals(ShovelReader.COMPONENT)) {
                    plan(parameter, plans);
                }
            }
        }
    }

    private static void plan(ParameterDefinition parameter, Plans plans) {
        String task = taskName(parameter.vhost(), parameter.name());
        plans.tryPlan(new Plans.Subject(task, "shovel", parameter.vhost(), parameter.name()), () -> {
            ShovelDefinition shovel = ShovelReader.read(parameter);
            if (shovel == null) {
                throw new BridgeException("invalid definition: " + String.join("; ", ShovelReader.validate(parameter)));
            } else if (!shovel.isPaused()) {
                plans.add(task, shovel);
            }
        });
    }

    /** Returns the reason why a stored shovel parameter is unusable, or null if it is valid. */
    public static @Nullable String planningFailure(ParameterDefinition parameter) {
        Plans plans = new Plans();
        plan(parameter, plans);
        return plans.failures().stream().map(Plans.Failure::reason).findFirst().orElse(null);
    }

    @Override
    public boolean isAffectedBy(ClusterDelta delta) {
        return false;
    }

    /** Deletes a shovel that has reached its message limit, unless its definition has been replaced. */
    @Override
    public void onCompleted(BridgePlan plan) {
        ParameterDefinition parameter = plan instanceof ShovelDefinition shovel
                ? store.image().parameter(shovel.vhost(), ShovelReader.COMPONENT, shovel.name())
                : null;
        if (parameter != null && plan.equals(ShovelReader.read(parameter))) {
            store.submit(new DefinitionChange.DeleteParameterIfEqual(parameter)).whenComplete((outcome, failure) -> {
                if (failure != null) {
                    timers.schedule(() -> onCompleted(plan), RETRY_DELAY_NANOS);
                }
            });
        }
    }
}
