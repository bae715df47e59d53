package io.leveret.node.broker.definitions;

import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Rejects local changes to a passive vhost, which replication from the active cluster would undo. Deterministic. */
public final class PassiveGuard {
    private PassiveGuard() {}

    /** Returns the reason why the change must be made in the active cluster, or null if it is allowed in this one. */
    public static @Nullable String refusalReason(DefinitionChange change, DefinitionsImage before) {
        List<VhostName> passiveVhosts = before.internal.replications().keySet().stream()
                .filter(vhost -> before.role(vhost) == VhostReplicationState.Role.PASSIVE)
                .toList();
        if (passiveVhosts.isEmpty()
                || change instanceof DefinitionChange.Replicated
                || change instanceof DefinitionChange.DeleteVhost
                || (change instanceof DefinitionChange.DeleteQueueIfOwner owned && owned.owner() != null)
                || (change instanceof DefinitionChange.DeleteQueue delete && before.owner(delete.queue()) != null)) {
            return null;
        }
        DefinitionChange.AppliedChange applied = change.applyTo(before);
        UserName user = affectedUser(change);
        for (VhostName vhost : passiveVhosts) {
            if (user == null
                    ? affectsVhost(vhost, before, applied)
                    : wouldBeUndone(user, vhost, before, applied.image())) {
                return (user == null ? "" : "user '" + user + "' comes from the active cluster, because ")
                        + VhostReplicationState.passiveMessage(vhost);
            }
        }
        return null;
    }

    private static boolean affectsVhost(
            VhostName vhost, DefinitionsImage before, DefinitionChange.AppliedChange applied) {
        List<Function<DefinitionsImage, Map<VhostName, ?>>> getters = List.of(
                image -> image.vhosts,
                image -> image.policies,
                image -> image.operatorPolicies,
                image -> image.parameters,
                image -> image.exchanges,
                image -> image.queues,
                image -> image.internalQueues,
                image -> image.pauses,
                image -> image.silences,
                image -> image.internal.vhostSettings());
        // Compare by identity, since unchanged maps are shared between versions of the definitions.
        return getters.stream()
                        .anyMatch(getter -> getter.apply(before).get(vhost)
                                != getter.apply(applied.image()).get(vhost))
                || Stream.concat(applied.delta().bindingsAdded().stream(), applied.delta().bindingsRemoved().stream())
                        .anyMatch(binding -> binding.source().vhost().equals(vhost));
    }

    /**
     * Returns whether replication would undo a change to a user who was copied from the active cluster. A user who also
     * has permissions in an active vhost of this cluster may be changed, except for the permissions in the passive
     * vhost.
     */
    private static boolean wouldBeUndone(
            UserName user, VhostName vhost, DefinitionsImage before, DefinitionsImage after) {
        if (!before.replication(vhost).users().contains(user.value())) {
            return false;
        }
        boolean hasActiveVhost = before.vhosts.keySet().stream()
                .anyMatch(other -> before.role(other) != VhostReplicationState.Role.PASSIVE
                        && before.permission(user, other) != null);
        boolean isSameUser = Objects.equals(before.user(user), after.user(user))
                && before.userLimits(user).equals(after.userLimits(user));
        return !Objects.equals(before.permission(user, vhost), after.permission(user, vhost))
                || !Objects.equals(before.topicPermissions.get(vhost), after.topicPermissions.get(vhost))
                || !(hasActiveVhost || isSameUser);
    }

    private static @Nullable UserName affectedUser(DefinitionChange change) {
        if (change instanceof DefinitionChange.PutUser put) {
            return put.user().name();
        } else if (change instanceof DefinitionChange.DeleteUser delete) {
            return delete.user();
        } else if (change instanceof DefinitionChange.SetUserLimit limit) {
            return limit.user();
        } else if (change instanceof DefinitionChange.PutPermission put) {
            return put.permission().user();
        } else if (change instanceof DefinitionChange.DeletePermission delete) {
            return delete.user();
        } else if (change instanceof DefinitionChange.PutTopicPermission put) {
            return put.permission().user();
        }
        return change instanceof DefinitionChange.DeleteTopicPermission delete ? delete.user() : null;
    }
}
