package io.leveret.node.broker.definitions;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.PermissionDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.TopicPermissionDefinition;
import io.leveret.model.definition.UserDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.broker.diagnosis.ConsumerHistory;
import io.leveret.node.broker.message.RecordWriter;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A change to the definitions. Deterministic: applied to equal definitions, it gives the same result on every node. The
 * proposer must check any other preconditions, such as the caller's permissions or whether a queue is empty.
 */
public sealed interface DefinitionChange {
    default AppliedChange applyTo(DefinitionsImage image) {
        ImageEdit edit = new ImageEdit(image);
        Outcome outcome = perform(edit);
        boolean isUnchanged = outcome.isRefused() || outcome.kind() == Outcome.Kind.UNCHANGED;
        return isUnchanged
                ? new AppliedChange(image, outcome, DefinitionsDelta.NONE)
                : new AppliedChange(edit.image(), outcome, edit.delta());
    }

    /** Validates this change and applies it to {@code edit}, which stays untouched by a refusal or a no-op. */
    Outcome perform(ImageEdit edit);

    record AppliedChange(DefinitionsImage image, Outcome outcome, DefinitionsDelta delta) {}

    /** Creates a vhost with its predeclared exchanges, or changes its description and tags. */
    record PutVhost(VhostDefinition vhost) implements DefinitionChange {
        @Override
        public Outcome perform(ImageEdit edit) {
            return AccessRules.putVhost(edit, vhost);
        }
    }

    /** Deletes a vhost with everything in it. */
    record DeleteVhost(VhostName vhost) implements DefinitionChange {
        @Override
        public Outcome perform(ImageEdit edit) {
            return AccessRules.deleteVhost(edit, vhost);
        }
    }

    /** Creates a user, or replaces the password and tags. */
    record PutUser(UserDefinition user) implements DefinitionChange {
        @Override
        public Outcome perform(ImageEdit edit) {
            return AccessRules.putUser(edit, user);
        }
    }

    /** Deletes a user together with their permissions, topic permissions and limits. */
    record DeleteUser(UserName user) implements DefinitionChange {
        @Override
        public Outcome perform(ImageEdit edit) {
            return AccessRules.deleteUser(edit, user);
        }
    }

    /** Sets one limit of a user, or clears it if the value is null. */
    record SetUserLimit(
            UserName user, String limit, @Nullable Long value) implements DefinitionChange {
        @Override
        public Outcome perform(ImageEdit edit) {
            return AccessRules.setUserLimit(edit, this);
        }
    }

    /** Grants, or replaces, a user's permissions in a vhost. */
    record PutPermission(PermissionDefinition permission) implements DefinitionChange {
        @Override
        public Outcome perform(ImageEdit edit) {
            return AccessRules.putPermission(edit, permission);
        }
    }

    record DeletePermission(UserName user, VhostName vhost) implements DefinitionChange {
        @Override
        public Outcome perform(ImageEdit edit) {
            return AccessRules.deletePermission(edit, this);
        }
    }

    /** Sets a user's topic permission for one exchange of a vhost. */
    record PutTopicPermission(TopicPermissionDefinition permission) implements DefinitionChange {
        @Override
        public Outcome perform(ImageEdit edit) {
            return AccessRules.putTopicPermission(edit, permission);
        }
    }

    /** Removes a user's topic permission for one exchange, or for all exchanges if {@code exchange} is null. */
    record DeleteTopicPermission(
            UserName user, VhostName vhost, @Nullable String exchange) implements DefinitionChange {
        @Override
        public Outcome perform(ImageEdit edit) {
            return AccessRules.deleteTopicPermission(edit, this);
        }
    }

    /** Creates or replaces a policy, which the caller must have validated. */
    record PutPolicy(PolicyDefinition policy) implements DefinitionChange {
        @Override
        public Outcome perform(ImageEdit edit) {
            return SettingRules.putPolicy(edit, policy);
        }
    }

    record DeletePolicy(VhostName vhost, String name) implements DefinitionChange {
        @Override
        public Outcome perform(ImageEdit edit) {
            return SettingRules.deletePolicy(edit, vhost, name);
        }
    }

    /** Creates or replaces an operator policy. */
    record PutOperatorPolicy(PolicyDefinition policy) implements DefinitionChange {
        @Override
        public Outcome perform(ImageEdit edit) {
            return SettingRules.putOperatorPolicy(edit, policy);
        }
    }

    record DeleteOperatorPolicy(VhostName vhost, String name) implements DefinitionChange {
        @Override
        public Outcome perform(ImageEdit edit) {
            return SettingRules.deleteOperatorPolicy(edit, vhost, name);
        }
    }

    /** Changes several policies atomically. Refused if one has neither its old nor its new value. Idempotent. */
    record ReplacePolicies(List<PolicyReplacement> replacements) implements DefinitionChange {
        /** A batch must fit into one Raft entry. */
        public static final int MAX_BYTES = 2_000_000;

        public boolean isTooLarge() {
            RecordWriter out = new RecordWriter();
            ChangeCodec.write(out, this);
            return out.toByteArray().length > MAX_BYTES;
        }

        /** Returns the equivalent unconditional changes, with the deletions first. */
        public List<DefinitionChange> steps() {
            return replacements.stream()
                    .sorted(Comparator.comparing(replacement -> replacement.after() != null))
                    .map(ReplacePolicies::toChange)
                    .toList();
        }

        private static DefinitionChange toChange(PolicyReplacement replacement) {
            PolicyDefinition policy = replacement.policy();
            if (replacement.after() != null) {
                return replacement.isOperator() ? new PutOperatorPolicy(policy) : new PutPolicy(policy);
            }
            return replacement.isOperator()
                    ? new DeleteOperatorPolicy(policy.vhost(), policy.name())
                    : new DeletePolicy(policy.vhost(), policy.name());
        }

        @Override
        public Outcome perform(ImageEdit edit) {
            return SettingRules.replacePolicies(edit, this);
        }
    }

    /** Creates or replaces a parameter of a vhost. */
    record PutParameter(ParameterDefinition parameter) implements DefinitionChange {
        public PutParameter {
            ReservedNames.rejectIfReserved(
                    ReservedNames.isReserved(parameter.component(), parameter.name()), parameter.component());
        }

        @Override
        public Outcome perform(ImageEdit edit) {
            return SettingRules.putParameter(edit, parameter);
        }
    }

    record DeleteParameter(VhostName vhost, String component, String name) implements DefinitionChange {
        public DeleteParameter {
            ReservedNames.rejectIfReserved(ReservedNames.isReserved(component, name), component);
        }

        @Override
        public Outcome perform(ImageEdit edit) {
            return SettingRules.deleteParameter(edit, this);
        }
    }

    /** Deletes a parameter. Changes nothing if it is absent or has been replaced. */
    record DeleteParameterIfEqual(ParameterDefinition expected) implements DefinitionChange {
        public DeleteParameter unconditional() {
            return new DeleteParameter(expected.vhost(), expected.component(), expected.name());
        }

        @Override
        public Outcome perform(ImageEdit edit) {
            return SettingRules.hasParameter(edit, expected) ? unconditional().perform(edit) : Outcome.UNCHANGED;
        }
    }

    /** Creates or replaces a global parameter. Its value is a JSON value. */
    record PutGlobalParameter(String name, Object value) implements DefinitionChange {
        public PutGlobalParameter {
            ReservedNames.rejectIfReserved(ReservedNames.isReservedGlobal(name), name);
        }

        @Override
        public Outcome perform(ImageEdit edit) {
            return SettingRules.putGlobalParameter(edit, this);
        }
    }

    record DeleteGlobalParameter(String name) implements DefinitionChange {
        public DeleteGlobalParameter {
            ReservedNames.rejectIfReserved(ReservedNames.isReservedGlobal(name), name);
        }

        @Override
        public Outcome perform(ImageEdit edit) {
            return SettingRules.deleteGlobalParameter(edit, name);
        }
    }

    /** A change to the {@link InternalState}. */
    sealed interface Internal extends DefinitionChange {}

    /** Enables a feature flag. Disabling one was only possible in release 0.2.0. */
    record SetFeatureFlag(String flag, boolean isEnabled) implements Internal {
        @Override
        public Outcome perform(ImageEdit edit) {
            String current = edit.internal.featureFlags().contains(flag) ? flag : null;
            return SettingRules.setInternal(
                    edit, current, isEnabled ? flag : null, edit.internal.withFlag(flag, isEnabled));
        }
    }

    /** Records the release that a node runs, or removes the record if the release is null. */
    record SetRelease(String node, InternalState.@Nullable Release release) implements Internal {
        @Override
        public Outcome perform(ImageEdit edit) {
            return SettingRules.setInternal(
                    edit, edit.internal.releases().get(node), release, edit.internal.withRelease(node, release));
        }
    }

    /** Starts or updates the migration, or ends it if the value is null. */
    record SetMigration(@Nullable Migration migration) implements Internal {
        @Override
        public Outcome perform(ImageEdit edit) {
            return SettingRules.setInternal(
                    edit, edit.internal.migration(), migration, edit.internal.withMigration(migration));
        }
    }

    /** Replaces the settings of a vhost, or resets them if the value is null. */
    record SetVhostSettings(VhostName vhost, @Nullable VhostSettings settings) implements Internal {
        @Override
        public Outcome perform(ImageEdit edit) {
            return edit.vhosts.containsKey(vhost)
                    ? SettingRules.setInternal(
                            edit,
                            edit.internal.vhostSettings().get(vhost),
                            settings,
                            edit.internal.withSettings(vhost, settings))
                    : AccessRules.vhostNotFound(vhost);
        }
    }

    /** Updates a vhost's {@link VhostReplicationState}. Refused unless its revision is the next in sequence. */
    record SetReplication(VhostName vhost, VhostReplicationState replication) implements Internal {
        @Override
        public Outcome perform(ImageEdit edit) {
            VhostReplicationState current = edit.internal.replications().get(vhost);
            if (!edit.vhosts.containsKey(vhost)) {
                return AccessRules.vhostNotFound(vhost);
            } else if (current != null && current.revision() + 1 != replication.revision()) {
                return Outcome.refused(
                        Outcome.RefusalKind.STALE,
                        "the replication of vhost '" + vhost + "' has just changed. Try again");
            }
            return SettingRules.setInternal(
                    edit, current, replication, edit.internal.withReplication(vhost, replication));
        }
    }

    /** A change replicated from the active cluster. It is refused if the vhost has meanwhile been promoted. */
    record Replicated(VhostName vhost, DefinitionChange change) implements DefinitionChange {
        @Override
        public Outcome perform(ImageEdit edit) {
            VhostReplicationState current =
                    edit.internal.replications().getOrDefault(vhost, VhostReplicationState.NONE);
            edit.isReplicated = true;
            return current.role() == VhostReplicationState.Role.PASSIVE
                    ? change.perform(edit)
                    : Outcome.refused(Outcome.RefusalKind.STALE, "vhost '" + vhost + "' is no longer passive");
        }
    }

    /** Declares an exchange. Changes nothing if an exchange with these properties exists. */
    record DeclareExchange(ExchangeDefinition exchange) implements DefinitionChange {
        @Override
        public Outcome perform(ImageEdit edit) {
            return TopologyRules.declareExchange(edit, exchange);
        }
    }

    /** Deletes an exchange with its bindings. With {@code ifUnused}, refused if it is the source of a binding. */
    record DeleteExchange(ExchangeName exchange, boolean ifUnused) implements DefinitionChange {
        @Override
        public Outcome perform(ImageEdit edit) {
            return TopologyRules.deleteExchange(edit, this);
        }
    }

    /** Adds a binding. Its source and destination must exist. */
    record Bind(BindingDefinition binding) implements DefinitionChange {
        @Override
        public Outcome perform(ImageEdit edit) {
            return TopologyRules.bind(edit, binding);
        }
    }

    /** Removes a binding. Has no effect if it does not exist. */
    record Unbind(BindingDefinition binding) implements DefinitionChange {
        @Override
        public Outcome perform(ImageEdit edit) {
            return TopologyRules.unbind(edit, binding);
        }
    }

    /** Declares a queue, unless one with the same properties and owner exists. Only exclusive queues have an owner. */
    record DeclareQueue(QueueDefinition queue, @Nullable QueueOwner owner) implements DefinitionChange {
        public DeclareQueue {
            if (queue.isExclusive() != (owner != null)) {
                throw new IllegalArgumentException("an exclusive queue has an owner, another has none");
            }
        }

        @Override
        public Outcome perform(ImageEdit edit) {
            return TopologyRules.declareQueue(edit, this);
        }
    }

    /** Deletes a queue and the bindings to it. */
    record DeleteQueue(QueueName queue) implements DefinitionChange {
        @Override
        public Outcome perform(ImageEdit edit) {
            return TopologyRules.deleteQueue(edit, queue);
        }
    }

    /** Deletes a queue, unless one with another owner has replaced it. The owner is null if it is not exclusive. */
    record DeleteQueueIfOwner(QueueName queue, @Nullable QueueOwner owner) implements DefinitionChange {
        @Override
        public Outcome perform(ImageEdit edit) {
            return TopologyRules.deleteQueueIfOwner(edit, queue, owner);
        }
    }

    /** Replaces the {@code x-expires} argument of a queue, or removes it for {@link Long#MAX_VALUE}. Needs the feature flag {@code mqtt}. */
    record SetQueueExpiry(QueueName queue, long millis) implements DefinitionChange {
        public static long millisOf(QueueDefinition queue) {
            return queue.arguments().get(PolicyKey.EXPIRES.argument()) instanceof Number millis
                    ? millis.longValue()
                    : Long.MAX_VALUE;
        }

        @Override
        public Outcome perform(ImageEdit edit) {
            return TopologyRules.setExpiry(edit, queue, millis);
        }
    }

    /** Pauses the deliveries of a queue, or replaces its pause. */
    record PauseQueue(QueueName queue, QueuePause pause) implements DefinitionChange {
        @Override
        public Outcome perform(ImageEdit edit) {
            return TopologyRules.setPause(edit, queue, pause);
        }
    }

    /** Resumes the deliveries of a queue. Changes nothing if {@code expected} is set and the pause differs from it. */
    record ResumeQueue(QueueName queue, @Nullable QueuePause expected) implements DefinitionChange {
        @Override
        public Outcome perform(ImageEdit edit) {
            return expected == null || expected.equals(edit.pause(queue))
                    ? TopologyRules.setPause(edit, queue, null)
                    : Outcome.UNCHANGED;
        }
    }

    /** Sets or replaces a silence. */
    record PutSilence(Silence silence) implements DefinitionChange {
        @Override
        public Outcome perform(ImageEdit edit) {
            return DiagnosisRules.putSilence(edit, silence);
        }
    }

    /** Ends a silence. Idempotent. */
    record DeleteSilence(Silence.Key key) implements DefinitionChange {
        @Override
        public Outcome perform(ImageEdit edit) {
            return DiagnosisRules.deleteSilence(edit, key);
        }
    }

    /** Raises the consumer histories of those of the queues that exist. */
    record RecordConsumers(SortedMap<QueueName, ConsumerHistory> histories) implements DefinitionChange {
        @Override
        public Outcome perform(ImageEdit edit) {
            return DiagnosisRules.recordConsumers(edit, histories);
        }
    }

    /** Deletes the queues and exchanges that were lost with their nodes. Only used within other metadata commands. */
    record DeleteLost(List<QueueName> queues, List<ExchangeName> exchanges) implements DefinitionChange {
        @Override
        public Outcome perform(ImageEdit edit) {
            queues.forEach(edit::deleteQueue);
            exchanges.forEach(edit::deleteExchange);
            return Outcome.DELETED;
        }
    }
}
