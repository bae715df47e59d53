package io.leveret.system.problems;

import io.leveret.model.problem.ProblemKind;
import io.leveret.model.problem.ProblemSeverity;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Promtool;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Evaluates the shipped rules with their real delays, on made-up series. */
class AlertRulesIT {
    private static final String DELAY_TEST = """
              - name: %1$s
                interval: 15s
                input_series:
                  - {series: 'leveret_problems{job="mq",instance="a",kind="%1$s",severity="%2$s"}', values: 0 1x%4$d 0}
                promql_expr_test:
                  - {expr: 'ALERTS{alertstate="firing"}', eval_time: %5$ds, exp_samples: []}
                  - expr: group by (alertname, problem) (ALERTS{alertstate="firing",severity="%2$s"})
                    eval_time: %6$ds
                    exp_samples: [{labels: '{alertname="%3$s",problem="%1$s"}', value: 1}]
                  - {expr: ALERTS, eval_time: %7$ds, exp_samples: []}
            """;

    @Test
    void theRulesAreValidAndPassTheirScenarios() throws Exception {
        Promtool.run("", "check", "rules", "--lint-fatal", Prometheus.RULES.toString());
        Path scenarios = Cluster.HOME.resolve("system-tests/src/test/resources/alerts-test.yml");
        Promtool.run("", "test", "rules", scenarios.toString());
    }

    @Test
    void eachSeriousKindFiresAfterItsDelayAndResolvesWithItsProblem(@TempDir Path directory) throws Exception {
        StringBuilder tests =
                new StringBuilder("rule_files: ['" + Prometheus.RULES + "']\nevaluation_interval: 15s\ntests:\n");
        for (ProblemKind kind : ProblemKind.values()) {
            ProblemKind.Alert alert = kind.alert();
            if (alert != null) {
                // LeveretCopySetAside is the critical alert of this kind.
                ProblemSeverity severity =
                        kind == ProblemKind.MESSAGES_SET_ASIDE ? ProblemSeverity.WARNING : kind.severity();
                long delay = alert.delay().toSeconds();
                tests.append(DELAY_TEST.formatted(
                        kind.word(), severity.word(), alert.name(), delay / 15, delay, delay + 15, delay + 30));
            }
        }
        Path file = Files.writeString(directory.resolve("delays.yml"), tests);
        Promtool.run("", "test", "rules", file.toString());
    }
}
