package io.leveret.admin.policy;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.web.page.EffectList;
import io.leveret.model.api.PolicyOperations;
import io.leveret.model.control.PolicyPreview;
import io.leveret.model.view.PolicyView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Asks a node what saving a policy form would do. Thread-safe.
 *
 * @param createsQueue whether saving also creates the dead-letter exchange and its queue
 */
record PolicyPreviewer(BrokerQueries queries, PolicyOperations operations, boolean createsQueue) {

    /**
     * Previews a valid form, and chooses its priority if that is open.
     *
     * @throws BrokerRefusedException if the node finds the policy invalid
     */
    PolicyDraft preview(PolicyForm typed) {
        List<PolicyView> policies = queries.get(operations.list.at()).stream()
                .filter(policy -> policy.vhost().equals(typed.vhost()))
                .toList();
        Set<String> names = policies.stream().map(PolicyView::name).collect(Collectors.toSet());
        boolean isOpen = typed.priority().isEmpty();
        PolicyForm form =
                isOpen ? typed.withPriority(String.valueOf(PriorityChooser.choose(typed.toPolicy(), policies))) : typed;
        Map<String, Object> body = new LinkedHashMap<>(form.body());
        body.put("vhost", form.vhost());
        body.put("name", form.name());
        if (createsQueue) {
            body.put(PolicyOperations.CREATES_QUEUE, true);
        }
        try {
            PolicyPreview preview = queries.get(operations.preview.at().withBody(body));
            return new PolicyDraft(form, isOpen, names, preview, EffectList.of(preview, false));
        } catch (BrokerRefusedException e) {
            if (e.status() == 400) {
                throw e;
            }
            return new PolicyDraft(form, isOpen, names, null, EffectList.unknown(e));
        }
    }

    /** Returns the form with a pattern that spares the queues with {@linkplain PolicyDraft#sideEffects side effects}. */
    PolicyForm excludeSideEffects(PolicyDraft draft) {
        Set<String> names = new TreeSet<>();
        PolicyDraft current = draft;
        // An effect names only its first queues, so the next ones appear once those are excluded.
        while (names.size() < PolicyRemedy.MAX_EXCLUDED_QUEUES
                && names.addAll(current.sideEffects().stream()
                        .flatMap(effect -> effect.names().stream())
                        .toList())) {
            current = preview(draft.form().excluding(names));
        }
        return current.form();
    }
}
