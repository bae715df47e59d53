package io.leveret.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.FakeCluster;
import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.WithoutBrowserTest;
import io.leveret.model.control.MissingNodes;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterNoticesTest extends WithoutBrowserTest {
    @Test
    void pageNamesTheNodesThatItsListLacks() throws Exception {
        logIn("guest", "pw");
        NODE.on(
                "GET /connections",
                request -> new FakeNode.Answer(200, "[]", Map.of(MissingNodes.HEADER, "slow@host")));
        assertThat(get("/connections").body()).containsPattern("No data from [^:]*slow@host");
        assertThat(get("/exchanges").body()).doesNotContain("slow@host");
    }

    @Test
    void overviewWarnsOfClockSkewAmongOlderNodes() throws Exception {
        NODE.off("POST " + FakeCluster.PROBLEMS);
        NODE.shows("/nodes", List.of(node("a@host", 0), node("b@host", -89_996)));
        logIn("guest", "pw");
        assertThat(get("/").body()).contains("data-kind=\"clock_skew\"", "The clocks of the nodes differ");
    }

    private static Map<String, Object> node(String name, long offset) {
        return Map.of("name", name, "running", true, "partitions", List.of(), "clock_offset_ms", offset);
    }
}
