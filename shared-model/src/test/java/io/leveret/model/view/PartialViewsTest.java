package io.leveret.model.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

class PartialViewsTest {
    private static final OverviewView.QueueTotals TOTALS =
            new OverviewView.QueueTotals(5, Rate.ZERO, 3, Rate.ZERO, 2, Rate.ZERO);

    @Test
    void copiesComponentsByNameAndLeavesOthersNull() {
        assertThat(QueueFigures.of(TOTALS))
                .hasAllNullFieldsOrPropertiesExcept(
                        "messages", "messagesRate", "ready", "readyRate", "unacked", "unackedRate")
                .extracting("messages", "ready", "unacked", "readyRate")
                .containsExactly(5L, 3L, 2L, Rate.ZERO);
    }

    @Test
    void rejectsUnknownComponents() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PartialViews.widen(TOTALS, ShovelView.class))
                .withMessageContaining("unacked");
    }
}
