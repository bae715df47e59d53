package io.leveret.node.cluster.replication.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.node.runtime.ManualExecutor;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class InSyncShrinkLoggerTest {
    private final ManualExecutor executor = new ManualExecutor();
    private final List<String> lines = new ArrayList<>();
    private final InSyncShrinkLogger late = new InSyncShrinkLogger(executor, lines::add);

    private void add(String node, String queue) {
        late.add(new NodeName(node), new QueueName(new VhostName("/"), queue));
    }

    @Test
    void manyQueuesOfANodeThatIsCutOffShareOneLine() {
        for (int i = 0; i < 10_000; i++) {
            add("b", "q" + i);
            add("c", "q" + i);
        }
        executor.advanceMillis(5_000);
        assertThat(lines).hasSize(2);
        assertThat(lines.get(0))
                .contains("node b ")
                .contains(" 10000, ")
                .contains("'q9'")
                .endsWith(" and others");
        assertThat(lines.get(0)).doesNotContain("'q" + InSyncShrinkLogger.MAX_NAMES);

        add("b", "one");
        executor.advanceMillis(1_000);
        assertThat(lines).hasSize(3);
        assertThat(lines.get(2)).endsWith(" 1, ['one' in vhost '/']");
    }
}
