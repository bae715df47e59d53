package io.leveret.admin.topology;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.control.Topology;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TopologyDiagramTest {
    private static TopologyDiagram picture(int count, List<Topology.Edge> edges) {
        List<Topology.Vertex> vertices = IntStream.range(0, count)
                .mapToObj(i -> new Topology.Vertex("x" + i, false, "topic", false, 0, 0))
                .toList();
        return new TopologyDiagram("/", new Topology(vertices, edges, count, 1), false);
    }

    private static Topology.Edge edge(int from, int to) {
        return new Topology.Edge(from, to, Topology.Reason.BINDING, List.of("key"), 1);
    }

    @Test
    void aCircleIsEnteredFromOutsideAndClosedBackwards() {
        TopologyDiagram picture = picture(3, List.of(edge(2, 1), edge(1, 0), edge(0, 1)));
        assertThat(picture.boxes()).extracting(box -> box.caption().name()).containsExactly("x2", "x1", "x0");
        assertThat(picture.lines())
                .extracting(TopologyDiagram.Line::css)
                .containsExactly("binding forth", "binding forth", "binding back");
    }

    @Test
    void nothingOverlapsOrLeavesThePictureInAnyGraph() {
        for (int seed = 0; seed < 50; seed++) {
            Random random = new Random(seed);
            TopologyDiagram picture = picture(
                    15,
                    IntStream.range(0, seed)
                            .mapToObj(i -> edge(random.nextInt(15), random.nextInt(15)))
                            .toList());
            Map<Integer, Integer> bottoms = new HashMap<>();
            for (TopologyDiagram.Box box : picture.boxes()) {
                assertThat(box.y()).as("seed %d", seed).isGreaterThan(bottoms.getOrDefault(box.x(), 0));
                assertThat(box.y() + box.height()).isLessThan(picture.height());
                assertThat(box.x() + box.width()).isLessThan(picture.width());
                bottoms.put(box.x(), box.y() + box.height());
            }
            assertThat(picture.lines())
                    .extracting(line -> line.x() + " " + line.y())
                    .hasSize(seed)
                    .doesNotHaveDuplicates();
        }
    }

    @Test
    void aLongNameKeepsBothEndsAndWholeCharacters() {
        assertThat(TopologyDiagram.abbreviate("shop" + "x".repeat(247) + "0815", 9))
                .isEqualTo("shop…0815");
        assertThat(TopologyDiagram.abbreviate("🐇".repeat(9), 10)).isEqualTo("🐇🐇…🐇🐇");
        assertThat(TopologyDiagram.abbreviate("123456789", 9)).isEqualTo("123456789");
    }
}
