package io.leveret.node.metrics.prometheus;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.testing.GeneratedFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** Checks that the shipped rules and dashboard are current. {@code AlertRulesIT} evaluates the rules. */
class AlertRulesTest {
    private static final Path RULES = Path.of("..", "deploy/prometheus/alerts.yml");
    private static final String MARKER = "stand in on a node that has no list.\n";
    private static final Pattern NAME = Pattern.compile("alert: Leveret(\\w+)");
    private static final String RELEASED = """
            NodeUnreachable NodeDown NodeNotServing AuthBackendDown NodePaused QueuesLeaderless QueuesUnprotected
            MirrorsOutOfSync MirrorsEvicted CommitsStalled LossyPromotion QueuesIncomplete MessagesAbandoned
            MessagesSetAside QueuesPaused ReplicationLinkDown ReplicationLag CopyNotComplete CopySetAside BridgeDown
            BridgeBlocked ReplicasFaulty MemoryAlarm DiskAlarm DiskFilling DiskHanging SocketsRunningOut
            MessagesDiscarded UnroutableDropped""";

    @Test
    void bothCopiesAreCurrent() throws IOException {
        String expected = handWritten() + AlertRules.generate();
        GeneratedFiles.assertCurrent(RULES, expected);
        GeneratedFiles.assertCurrent(Path.of("..", "deploy/helm/files/alerts.yml"), expected);
    }

    @Test
    void releasedAlertsKeepTheirNames() throws IOException {
        assertThat(names(handWritten() + AlertRules.generate()))
                .containsAll(Stream.of(RELEASED.split("\\s+")).toList());
    }

    @Test
    void noKindSharesItsAlertWithAHandWrittenRule() throws IOException {
        assertThat(names(handWritten())).doesNotContainAnyElementsOf(names(AlertRules.generate()));
    }

    @Test
    void theDashboardStartsWithTheProblemsAndShowsHowLongMessagesWait() {
        List<String> queries = JsonMapper.shared()
                .readTree(Path.of("..", "deploy/grafana/leveret.json"))
                .findValuesAsString("expr");
        assertThat(queries.get(0)).contains("leveret_problems{");
        assertThat(queries).anyMatch(query -> query.contains("leveret_queue_oldest_message_age_seconds"));
    }

    private static String handWritten() throws IOException {
        String text = GeneratedFiles.read(RULES);
        assertThat(text).contains(MARKER);
        return text.substring(0, text.indexOf(MARKER)) + MARKER;
    }

    private static List<String> names(String rules) {
        return NAME.matcher(rules).results().map(name -> name.group(1)).toList();
    }
}
