package io.leveret.admin.topology;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.AdminTest;
import io.leveret.admin.fixture.PageClient;
import io.leveret.model.control.Topology;
import java.util.List;
import org.junit.jupiter.api.Test;

class TopologyPageTest extends AdminTest {
    @Test
    void thePictureHasLinksWholeNamesAndWhatIsLeftOut() throws Exception {
        String name = "<b>" + "x".repeat(252);
        NODE.shows(
                "/topology/%2F?page=1&exchange=shop",
                new Topology(
                        List.of(
                                new Topology.Vertex("shop", false, "topic", true, 0, 9_999),
                                new Topology.Vertex(name, true, "classic", false, 0, 0),
                                new Topology.Vertex("dead", false, null, false, 0, 0)),
                        List.of(
                                new Topology.Edge(0, 1, Topology.Reason.BINDING, List.of("orders.#"), 1),
                                new Topology.Edge(1, 2, Topology.Reason.DEAD_LETTER, List.of(""), 1)),
                        1,
                        1));
        assertThat(PageClient.loggedIn(port, "mgt")
                        .get("/topology?exchange=shop")
                        .body())
                .contains(
                        ">orders.#</text>",
                        ">dead letters</text>",
                        "9,999 more destinations",
                        "exchange does not exist")
                .contains("/topology?in=%2F&amp;queue=%3Cb%3Ex", "x".repeat(252) + "</a>", "</html>")
                .doesNotContain("<b>");
    }

    @Test
    void anEmptyPictureSaysWhy() throws Exception {
        NODE.shows("/topology/%2F?page=1&name=ordrs", new Topology(List.of(), List.of(), 0, 1));
        PageClient client = PageClient.loggedIn(port, "guest");
        assertThat(client.get("/topology?name=ordrs").body())
                .contains("has no exchange or queue with “ordrs” in its name");
        assertThat(client.get("/topology?in=nosuch").body()).contains("There is no virtual host “nosuch”");
        assertThat(client.get("/topology?in=v1").body()).contains("Upgrade the node");
    }
}
