package io.leveret.node.broker.definitions;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.diagnosis.ConsumerHistory;
import java.util.List;
import java.util.Map;
import org.pcollections.TreePMap;

/** Validates and applies changes to silences and consumer histories. Deterministic. */
final class DiagnosisRules {
    /** Every node must apply the same limit, so changing it needs a feature flag. */
    static final int MAX_SILENCES_PER_VHOST = 1_000;

    private DiagnosisRules() {}

    static Outcome putSilence(ImageEdit edit, Silence silence) {
        Silence.Key key = silence.key();
        VhostName vhost = key.vhost();
        if (key.isExchange()
                ? edit.exchange(new ExchangeName(vhost, key.name())) == null
                : edit.queue(new QueueName(vhost, key.name())) == null) {
            return Outcome.refused(
                    Outcome.RefusalKind.NOT_FOUND,
                    "no " + key.type() + " '" + key.name() + "' in vhost '" + vhost + "'");
        }
        TreePMap<Silence.Key, Silence> silences = ImageEdit.inVhost(edit.silences, vhost);
        Silence previous = silences.get(key);
        if (previous == null && silences.size() >= MAX_SILENCES_PER_VHOST) {
            List<Silence.Key> expired = silences.values().stream()
                    .filter(other -> !other.isActive(silence.sinceMillis()))
                    .map(Silence::key)
                    .toList();
            if (expired.isEmpty()) {
                return Outcome.refused(
                        Outcome.RefusalKind.PRECONDITION_FAILED,
                        "vhost '" + vhost + "' has reached the limit of " + MAX_SILENCES_PER_VHOST
                                + " silences. End some");
            }
            silences = silences.minusAll(expired);
        }
        edit.silences = edit.silences.plus(vhost, silences.plus(key, silence));
        return previous != null && previous.isActive(silence.sinceMillis()) ? Outcome.UPDATED : Outcome.CREATED;
    }

    static Outcome deleteSilence(ImageEdit edit, Silence.Key key) {
        if (!ImageEdit.inVhost(edit.silences, key.vhost()).containsKey(key)) {
            return Outcome.UNCHANGED;
        }
        edit.silences = ImageEdit.minus(edit.silences, key.vhost(), key);
        return Outcome.DELETED;
    }

    static Outcome recordConsumers(ImageEdit edit, Map<QueueName, ConsumerHistory> histories) {
        Outcome outcome = Outcome.UNCHANGED;
        for (Map.Entry<QueueName, ConsumerHistory> entry : histories.entrySet()) {
            QueueDefinition queue = edit.queue(entry.getKey());
            if (queue != null
                    && entry.getValue()
                            .exceeds(edit.consumerHistories.getOrDefault(queue.name(), ConsumerHistory.NONE))) {
                edit.consumerHistories = edit.consumerHistories.plus(queue.name(), entry.getValue());
                outcome = Outcome.UPDATED;
            }
        }
        return outcome;
    }
}
