package io.leveret.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.Samples;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShortNamesTest {
    @ParameterizedTest
    @CsvSource({
        "a@h b@h, a b",
        "a@h1 a@h2, a@h1 a@h2",
        "a@h1 a@h2 b@h1, a@h1 a@h2 b@h1",
        "rabbit@x-0.x.svc rabbit@x-1.x.svc, rabbit@x-0 rabbit@x-1",
        "a.b@x-0.svc a.b@x-1.svc, a.b@x-0 a.b@x-1",
        "rabbit@mq.east rabbit@mq.west, rabbit@mq.east rabbit@mq.west",
        "rabbit@10.0.0.1 rabbit@192.168.0.1, rabbit@10.0.0.1 rabbit@192.168.0.1"
    })
    void namesAreCutOnlyWhileTheyDiffer(String whole, String cut) {
        List<String> names = List.of(whole.split(" ", -1));
        ClusterState cluster = new ClusterState(
                names.stream().map(name -> Samples.node(name, true)).toList(), Map.of());
        assertThat(names).map(cluster::shortName).containsExactly(cut.split(" ", -1));
        assertThat(cluster.shortName("a@stranger.example")).isEqualTo("a@stranger.example");
    }
}
