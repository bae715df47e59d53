package io.leveret.node.broker.definitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.ExchangeName;
import io.leveret.model.VhostName;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DiagnosisRulesTest {
    private static final VhostName VHOST = new VhostName("v");
    private final ImageEdit edit = new ImageEdit();

    private Outcome put(String exchange, String kind, long since, long until) {
        return DiagnosisRules.putSilence(
                edit, new Silence(new Silence.Key(VHOST, true, exchange, kind), since, until, ""));
    }

    @BeforeEach
    void declareExchanges() {
        PredeclaredExchanges.of(VHOST).forEach(edit::addExchange);
    }

    @Test
    void onlyActiveSilencesCountTowardsTheLimit() {
        for (int i = 0; i < DiagnosisRules.MAX_SILENCES_PER_VHOST; i++) {
            put("amq.topic", "kind" + i, 0, 10);
        }

        assertThat(put("amq.direct", "kind0", 9, 20).isRefused()).isTrue();
        assertThat(put("amq.topic", "kind0", 9, 20)).isEqualTo(Outcome.UPDATED);
        assertThat(put("amq.direct", "kind0", 10, 20)).isEqualTo(Outcome.CREATED);
        assertThat(edit.image().silences(VHOST)).hasSize(2);
    }

    @Test
    void deletingAnExchangeRemovesOnlyItsSilences() {
        put("amq.direct", "a", 0, 10);
        put("amq.direct", "b", 0, 10);
        put("amq.topic", "a", 0, 10);

        edit.deleteExchange(new ExchangeName(VHOST, "amq.direct"));

        assertThat(edit.image().silences(VHOST).keySet()).map(Silence.Key::name).containsExactly("amq.topic");
    }
}
