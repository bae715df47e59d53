package io.leveret.node.control.effects;

import io.leveret.model.VhostName;
import io.leveret.model.control.Behaviour;
import io.leveret.model.control.SettingsChange;
import io.leveret.model.definition.Creator;
import io.leveret.model.definition.PermissionDefinition;
import io.leveret.node.bridge.federation.FederationPlanner;
import io.leveret.node.bridge.plan.BridgePlan;
import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.bridge.plan.Plans;
import io.leveret.node.bridge.plan.SourceSpec;
import io.leveret.node.bridge.plan.TargetSettings;
import io.leveret.node.bridge.shovel.ShovelPlanner;
import io.leveret.node.broker.auth.AccessCheck;
import io.leveret.node.broker.auth.Permissions;
import io.leveret.node.broker.definitions.DefinitionsImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the dynamic shovels and federation links that start, stop or lose an end. It compares the plans by which they
 * run. Deterministic. Not thread-safe.
 */
final class BridgeEffects {
    private final DefinitionsImage before;
    private final DefinitionsImage after;
    private final Function<VhostName, EffectList> effects;
    private final boolean mayName;

    BridgeEffects(
            DefinitionsImage before, DefinitionsImage after, Function<VhostName, EffectList> effects, boolean mayName) {
        this.before = before;
        this.after = after;
        this.effects = effects;
        this.mayName = mayName;
    }

    /**
     * A queue or exchange in this cluster that a bridge uses.
     *
     * @param role source or destination
     * @param name null if it varies by message
     * @param user whose permissions apply; null for an operator
     */
    private record End(
            String role,
            VhostName vhost,
            boolean isQueue,
            @Nullable String name,
            @Nullable Creator user) {
        static final String SOURCE = "source";

        boolean existsIn(DefinitionsImage image) {
            return name != null && (isQueue ? image.queues(vhost) : image.exchanges(vhost)).containsKey(name);
        }

        boolean isAllowedIn(DefinitionsImage image) {
            if (user == null || !user.hasInternalRights()) {
                return true;
            }
            PermissionDefinition permission = image.permission(user.name(), vhost);
            if (permission == null || name == null) {
                return permission != null;
            }
            return role.equals(SOURCE)
                    ? Permissions.matcher(permission.read()).test(name)
                    : Permissions.matcher(permission.write()).test(AccessCheck.resourceName(isQueue ? "" : name));
        }
    }

    void compare() {
        Map<String, BridgePlan> oldPlans = plan(before);
        Map<String, BridgePlan> newPlans = plan(after);
        oldPlans.forEach((task, old) -> {
            BridgePlan next = newPlans.get(task);
            boolean ownsBacklog =
                    old.source().spec() instanceof SourceSpec.FederatedExchange source && source.isDeletedWithBridge();
            if (ownsBacklog
                    && (next == null
                            || next.source().spec().supersedes(old.source().spec()))) {
                add(
                        Behaviour.BRIDGE_BACKLOG_DELETED,
                        old,
                        (next == null ? "will stop" : "will restart with other settings")
                                + ", and delete the messages that wait at the source");
            } else if (next == null) {
                add(Behaviour.BRIDGE_STOPPED, old, "will stop moving messages");
            } else if (!reportLostEnd(next) && !next.isCompatibleWith(old)) {
                add(Behaviour.BRIDGE_CHANGED, next, "will restart with other settings");
            }
        });
        newPlans.forEach((task, next) -> {
            if (!oldPlans.containsKey(task)) {
                add(Behaviour.BRIDGE_CHANGED, next, "will start to move messages");
            }
        });
    }

    private static Map<String, BridgePlan> plan(DefinitionsImage image) {
        Plans plans = new Plans();
        ShovelPlanner.plan(image, plans);
        new FederationPlanner().plan(image, plans);
        return plans.byTask();
    }

    private void add(Behaviour behaviour, BridgePlan plan, String predicate) {
        BridgePlan.Label label = plan.label();
        String origin =
                label.upstream().isEmpty() || !mayName ? "" : " (upstream " + Wording.quote(label.upstream()) + ")";
        add(label.vhost(), Effect.of(behaviour, kindOf(plan), Wording.of(predicate + origin)), label);
    }

    /** The users of a vhost must not learn the names of another vhost's bridges. */
    private void add(VhostName vhost, Effect effect, BridgePlan.Label label) {
        EffectList.Group group = effects.apply(vhost).group(effect);
        if (mayName && vhost.equals(label.vhost())) {
            group.add(label.name());
        } else {
            group.addUnnamed();
        }
    }

    private static String kindOf(BridgePlan plan) {
        return plan.label().kind() == BridgePlan.Kind.SHOVEL ? SettingsChange.SHOVEL : SettingsChange.FEDERATION_LINK;
    }

    /** Reports the loss in the vhost of the end. */
    private boolean reportLostEnd(BridgePlan plan) {
        for (End end : localEnds(plan)) {
            String cause = findLoss(end);
            if (cause != null) {
                boolean isForeign = !end.vhost.equals(plan.label().vhost());
                String prefix = isForeign ? "of another vhost will lose " : "will lose ";
                Wording wording = Wording.of(prefix + "its " + end.role, prefix + "their " + end.role);
                add(end.vhost, Effect.of(Behaviour.BRIDGE_BROKEN, kindOf(plan), wording.because(cause)), plan.label());
                return true;
            }
        }
        return false;
    }

    private @Nullable String findLoss(End end) {
        if (before.vhost(end.vhost) != null && after.vhost(end.vhost) == null) {
            return "the vhost is deleted";
        } else if (end.existsIn(before) && !end.existsIn(after)) {
            return (end.isQueue ? "queue '" : "exchange '") + end.name + "' is deleted";
        }
        return end.isAllowedIn(before) && !end.isAllowedIn(after) ? "the creator loses the permission for it" : null;
    }

    private static List<End> localEnds(BridgePlan plan) {
        List<End> ends = new ArrayList<>();
        SourceSpec source = plan.source().spec();
        boolean isFromQueue = source instanceof SourceSpec.Queue || source instanceof SourceSpec.ExistingQueue;
        for (BrokerAddress address : plan.source().addresses()) {
            if (address.isLocal()) {
                ends.add(new End(End.SOURCE, address.localVhost(), isFromQueue, nameOf(source), plan.sourceUser()));
            }
        }
        TargetSettings target = plan.target();
        boolean isToQueue = target.queue() != null;
        for (BrokerAddress address : target.addresses()) {
            if (address.isLocal()) {
                String name = isToQueue ? target.queue() : target.exchange();
                ends.add(new End("destination", address.localVhost(), isToQueue, name, plan.targetUser()));
            }
        }
        return ends;
    }

    private static String nameOf(SourceSpec source) {
        if (source instanceof SourceSpec.Queue queue) {
            return queue.name();
        } else if (source instanceof SourceSpec.ExistingQueue queue) {
            return queue.name();
        }
        return source instanceof SourceSpec.Exchange exchange
                ? exchange.name()
                : ((SourceSpec.FederatedExchange) source).exchange();
    }
}
