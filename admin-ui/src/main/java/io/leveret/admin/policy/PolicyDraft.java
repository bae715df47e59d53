package io.leveret.admin.policy;

import io.leveret.admin.web.page.EffectList;
import io.leveret.model.control.Behaviour;
import io.leveret.model.control.PolicyPreview;
import io.leveret.model.control.SettingsChange;
import io.leveret.model.definition.PolicyInheritance;
import io.leveret.model.definition.PolicyKey;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A valid policy form with the node's preview of it.
 *
 * @param form the form to save, which has a priority
 * @param isPriorityChosen whether the user has left the priority open
 * @param existing the names of the policies in the vhost
 * @param preview null if it has failed, so that the effects are unknown
 */
record PolicyDraft(
        PolicyForm form,
        boolean isPriorityChosen,
        Set<String> existing,
        @Nullable PolicyPreview preview,
        EffectList effects) {

    boolean isNew() {
        return !existing.contains(form.name());
    }

    ReplicaMoves moves() {
        return ReplicaMoves.of(preview);
    }

    /** Returns the keys of other policies that saving would take from queues, and that {@code inherit} would keep. */
    List<String> displacedKeys() {
        return preview == null ? List.of() : preview.keptByInherit();
    }

    /** Returns the effects on queues that have settings of their own, which a new inheriting policy overrides. */
    List<SettingsChange> sideEffects() {
        if (!isNew() || !PolicyInheritance.inherits(form.toPolicy().definition())) {
            return List.of();
        }
        return effects.effects().stream()
                .filter(effect -> effect.kind().equals(SettingsChange.QUEUE))
                .filter(effect -> effect.has(Behaviour.REFUSES_PUBLISHES)
                        || overriddenKeys(effect).findAny().isPresent()
                        || (effect.has(Behaviour.DROPS_AFTER_RETRIES) && form.has(PolicyKey.DEAD_LETTER_REASONS)))
                .toList();
    }

    /** Returns the keys whose value came from another policy. To replace the mirroring is what its tasks are for. */
    Stream<PolicyKey> overriddenKeys(SettingsChange effect) {
        return effect.keys().stream()
                .filter(change -> change.oldPolicy() != null && existing.contains(change.oldPolicy()))
                .flatMap(change -> Stream.ofNullable(PolicyKey.of(change.key())))
                .filter(key -> !key.isMirroring());
    }

    boolean needsConfirmation() {
        return effects.needsConfirmation()
                || moves().needsConfirmation()
                || !displacedKeys().isEmpty()
                // The user has not put the policy above the others.
                || (isPriorityChosen && !sideEffects().isEmpty());
    }

    String confirmationLabel() {
        String suffix = moves().buttonSuffix();
        return preview == null ? "Save without a preview" : suffix.isEmpty() ? "Save anyway" : "Save" + suffix;
    }
}
