package io.leveret.node.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.cluster.metadata.MetadataListener;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class GroupedProposalsTest extends MetadataStores {
    private static final int COMMANDS = 1_000;

    @Test
    void commandsShareEntriesAndKeepTheirIndexesOverARestart() throws Exception {
        startAll();
        RatisMetadataStore first = stores.get(NAMES.get(0));
        List<Long> indexes = new CopyOnWriteArrayList<>();
        first.addListener((MetadataListener) (delta, image) -> indexes.add(image.index()));
        List<Long> notYetShown = new CopyOnWriteArrayList<>();
        first.addEarlyListener((delta, image) -> {
            if (first.cluster().index() < image.index()) {
                notYetShown.add(image.index());
            }
        });
        for (CompletionStage<Outcome> each : IntStream.range(0, COMMANDS)
                .mapToObj(i -> first.submit(vhost("v" + i)))
                .toList()) {
            assertThat(get(each)).isEqualTo(Outcome.CREATED);
        }
        assertThat(indexes).hasSize(COMMANDS).doesNotHaveDuplicates().isSorted();
        assertThat(notYetShown).containsAll(indexes);
        assertThat(first.lastApplied().index()).as("entries").isLessThan(COMMANDS);
        for (RatisMetadataStore each : stores.values()) {
            get(each.whenApplied(first.lastApplied()));
            assertThat(each.image().vhosts()).hasSize(COMMANDS);
        }

        // One node starts from a snapshot, the others from the log.
        get(first.raft().takeSnapshot());
        for (String each : NAMES) {
            stop(each);
        }
        startAll();
        get(stores.get(leader()).submit(vhost("later")));
        Set<Long> last = new HashSet<>();
        for (RatisMetadataStore each : stores.values()) {
            last.add(get(each.clusterUpToDate()).index());
        }
        assertThat(last).hasSize(1).allMatch(each -> each > indexes.get(COMMANDS - 1));
    }
}
