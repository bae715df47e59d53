package io.leveret.node.broker.schedule;

import io.leveret.model.VhostName;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.PolicyReplacement;
import io.leveret.node.broker.definitions.QueueLimit;
import org.jspecify.annotations.Nullable;

/** The position of a change in a {@link ChangeSchedule}. The constants are in order. Deterministic. */
enum Phase {
    /** Users and global parameters. */
    GLOBAL,
    USER_LIMITS,

    VHOST,
    /** Includes topic permissions, which must restrict a permission from its start. */
    SETTINGS,
    /** A permission that is narrowed must not cover the new queues first. */
    CHANGED_PERMISSIONS,
    /** No queue waits for a dead-letter target in a new vhost, so its policies precede its clients. */
    POLICIES_OF_NEW_VHOST,
    /** These precede the queues, because a second import would not grant the defaults that an aborted one omitted. */
    PERMISSIONS_OF_NEW_VHOST,
    /** Policies, queues, exchanges and bindings, in their {@link TopologyOrder}. */
    TOPOLOGY,
    /** What needs its queue, and a queue limit that is already exceeded, which would block the declarations. */
    ATTRIBUTES,
    NEW_PERMISSIONS,
    REMOVED_BINDINGS,
    REMOVED_PERMISSIONS,
    /** Removing a topic permission widens the permission, so that must be gone first. */
    REMOVED_TOPIC_PERMISSIONS,

    /** A shovel declares missing queues, also in other vhosts, and would give them the wrong arguments. */
    SHOVELS,
    /** All other changes, which keep their order. */
    REMOVALS;

    /** The phase of a change, and its vhost if the phase is one that each vhost has separately. */
    record Position(Phase phase, @Nullable VhostName vhost) {}

    static Position of(DefinitionChange change, DefinitionsImage before, DefinitionsImage after) {
        VhostName vhost = policyVhost(change);
        if (vhost != null) {
            return (before.vhost(vhost) == null ? POLICIES_OF_NEW_VHOST : TOPOLOGY).in(vhost);
        } else if (change instanceof DefinitionChange.PutParameter put) {
            return ofParameter(put.parameter(), after);
        }
        Position position = ofTopologyChange(change);
        return position != null ? position : ofAccessChange(change, before);
    }

    static boolean isPolicyChange(DefinitionChange change) {
        return change instanceof DefinitionChange.ReplacePolicies || PolicyReplacement.isPolicyChange(change);
    }

    private static @Nullable VhostName policyVhost(DefinitionChange change) {
        if (change instanceof DefinitionChange.ReplacePolicies batch) {
            return batch.replacements().get(0).policy().vhost();
        } else if (change instanceof DefinitionChange.PutPolicy put) {
            return put.policy().vhost();
        } else if (change instanceof DefinitionChange.PutOperatorPolicy put) {
            return put.policy().vhost();
        } else if (change instanceof DefinitionChange.DeletePolicy delete) {
            return delete.vhost();
        }
        return change instanceof DefinitionChange.DeleteOperatorPolicy delete ? delete.vhost() : null;
    }

    private static Position ofParameter(ParameterDefinition parameter, DefinitionsImage after) {
        if (parameter.component().equals(ParameterDefinition.SHOVEL)) {
            return new Position(SHOVELS, null);
        }
        boolean isExceeded = parameter.component().equals(ParameterDefinition.VHOST_LIMITS)
                && QueueLimit.isExceeded(parameter, after);
        return (isExceeded ? ATTRIBUTES : SETTINGS).in(parameter.vhost());
    }

    private static @Nullable Position ofTopologyChange(DefinitionChange change) {
        if (change instanceof DefinitionChange.DeclareQueue declare) {
            return TOPOLOGY.in(declare.queue().name().vhost());
        } else if (change instanceof DefinitionChange.DeclareExchange declare) {
            return TOPOLOGY.in(declare.exchange().name().vhost());
        } else if (change instanceof DefinitionChange.Bind bind) {
            return TOPOLOGY.in(bind.binding().vhost());
        } else if (change instanceof DefinitionChange.Unbind unbind) {
            return REMOVED_BINDINGS.in(unbind.binding().vhost());
        } else if (change instanceof DefinitionChange.PauseQueue pause) {
            return ATTRIBUTES.in(pause.queue().vhost());
        } else if (change instanceof DefinitionChange.SetQueueExpiry expiry) {
            return ATTRIBUTES.in(expiry.queue().vhost());
        }
        return change instanceof DefinitionChange.PutSilence put
                ? ATTRIBUTES.in(put.silence().key().vhost())
                : null;
    }

    private static Position ofAccessChange(DefinitionChange change, DefinitionsImage before) {
        if (change instanceof DefinitionChange.PutUser || change instanceof DefinitionChange.PutGlobalParameter) {
            return new Position(GLOBAL, null);
        } else if (change instanceof DefinitionChange.SetUserLimit) {
            return new Position(USER_LIMITS, null);
        } else if (change instanceof DefinitionChange.PutVhost put) {
            return VHOST.in(put.vhost().name());
        } else if (change instanceof DefinitionChange.SetVhostSettings set) {
            return SETTINGS.in(set.vhost());
        } else if (change instanceof DefinitionChange.PutTopicPermission put) {
            return SETTINGS.in(put.permission().vhost());
        } else if (change instanceof DefinitionChange.PutPermission put) {
            VhostName vhost = put.permission().vhost();
            if (before.permission(put.permission().user(), vhost) != null) {
                return CHANGED_PERMISSIONS.in(vhost);
            }
            return (before.vhost(vhost) == null ? PERMISSIONS_OF_NEW_VHOST : NEW_PERMISSIONS).in(vhost);
        } else if (change instanceof DefinitionChange.DeletePermission delete) {
            return REMOVED_PERMISSIONS.in(delete.vhost());
        }
        return change instanceof DefinitionChange.DeleteTopicPermission delete
                ? REMOVED_TOPIC_PERMISSIONS.in(delete.vhost())
                : new Position(REMOVALS, null);
    }

    private Position in(VhostName vhost) {
        return new Position(this, vhost);
    }
}
