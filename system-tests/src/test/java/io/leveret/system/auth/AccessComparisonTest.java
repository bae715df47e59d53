package io.leveret.system.auth;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.system.auth.AccessComparison.Difference;
import io.leveret.system.auth.AccessComparison.Laxer;
import io.leveret.system.auth.AccessComparison.Stricter;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class AccessComparisonTest {
    private static final String DOCUMENTED = "A token without `exp`";
    private static final List<String> FEWER = List.of("login");
    private static final List<String> MORE = List.of("login", "publish");

    private static void compare(List<String> atRabbit, List<String> atLeveret, Difference... differences)
            throws IOException {
        AccessComparison.assertSameAccess("ann", atRabbit, atLeveret, differences);
    }

    @Test
    void listedDifferencesPassInBothDirections() throws IOException {
        compare(MORE, MORE);
        compare(MORE, FEWER, new Stricter("publish", DOCUMENTED));
        compare(FEWER, MORE, new Laxer("publish", DOCUMENTED));
    }

    @Test
    void anUnlistedDifferenceFailsInBothDirections() {
        assertThatThrownBy(() -> compare(MORE, FEWER)).hasMessageContaining("only RabbitMQ allows publish");
        assertThatThrownBy(() -> compare(FEWER, MORE)).hasMessageContaining("only Leveret allows publish");
        assertThatThrownBy(() -> compare(FEWER, MORE, new Stricter("publish", DOCUMENTED)))
                .hasMessageContaining("only Leveret allows publish");
        assertThatThrownBy(() -> compare(MORE, FEWER, new Stricter("publish", "words from elsewhere")))
                .hasMessageContaining("the page of differences lacks");
    }

    @Test
    void aListedDifferenceMustOccur() {
        assertThatThrownBy(() -> compare(MORE, MORE, new Stricter("publish", DOCUMENTED)))
                .hasMessageContaining("does not occur");
        assertThatThrownBy(() -> compare(FEWER, FEWER, new Laxer("publish", DOCUMENTED)))
                .hasMessageContaining("does not occur");
    }
}
