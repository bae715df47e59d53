package io.leveret.admin.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.AdminTest;
import io.leveret.admin.fixture.PageClient;
import io.leveret.admin.fixture.Samples;
import io.leveret.admin.web.text.Json;
import io.leveret.model.view.MetricHistoryView;
import io.leveret.model.view.Rate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

/** Columns, orders and filters of lists, and the charts of objects, without a browser. */
class ListsAndChartsTest extends AdminTest {
    private PageClient client;

    @BeforeEach
    void logIn() throws Exception {
        client = PageClient.loggedIn(port, "guest");
    }

    private String page(String path) throws Exception {
        return client.get(path).body();
    }

    @ParameterizedTest
    @CsvSource({
        "/queues,consumers,Consumers,Ready",
        "/exchanges,type,Type,In /s",
        "/connections,user,User,Node",
        "/channels,confirm,Confirm /s,Mode"
    })
    void chosenColumnsAreRemembered(String list, String key, String shown, String hidden) throws Exception {
        page(list + "?columns=name&columns=" + key);
        assertThat(page(list)).contains("data-label=\"" + shown).doesNotContain("data-label=\"" + hidden);
        assertThat(page(list + "?columns=usual")).contains("data-label=\"" + hidden);
    }

    @Test
    void theFirstClickBringsTheBusiestChannelToTheTop() throws Exception {
        NODE.shows("/channels", List.of(channel("slow", 20), channel("fast", 1500), channel("calm", 3)));
        Matcher link = Pattern.compile("href=\"([^\"]*sort=publish[^\"]*)\"").matcher(page("/channels"));
        assertThat(link.find()).isTrue();
        assertThat(page("/channels" + link.group(1).replace("&amp;", "&")))
                .containsSubsequence(">fast", ">1,500<", ">slow", ">20<", ">calm");
    }

    private static ObjectNode channel(String connection, double rate) {
        return ((ObjectNode) Json.toTree(Samples.channel(connection, "guest")))
                .set("message_stats", Json.toTree(Map.of("publish", 1, "publish_details", new Rate(rate))));
    }

    @Test
    void theBarKeepsFilterOrderAndObject() throws Exception {
        assertThat(bar("/queues?name=ord&sort=name&page=2&frame=1&shown=v1"))
                .contains("name=\"name\" value=\"ord\"", "name=\"sort\" value=\"name\"", "selected=\"selected\">v1")
                .containsOnlyOnce("name=\"shown\"")
                .doesNotContain("name=\"page\"");
        assertThat(bar("/queue?vhost=%2F&name=plain")).contains("name=\"vhost\" value=\"/\"");
    }

    private String bar(String path) throws Exception {
        String page = page(path);
        return page.substring(0, page.indexOf("</header>"));
    }

    @Test
    void aChartHasAGapWhereNothingIsKnown() throws Exception {
        List<Double> received = new ArrayList<>(Collections.nCopies(60, 2_500.0));
        received.set(30, null);
        ObjectNode connection = (ObjectNode) Json.toTree(Samples.connection("c1", "guest"));
        connection.remove("send_oct_details");
        NODE.shows("/connections/c1", connection.set("recv_oct_details", Json.toTree(new Rate(2_500))));
        NODE.shows(
                "/past/connection?vhost=&name=c1&levels=&rates=recv_oct%2Csend_oct&age=3600&step=60",
                new MetricHistoryView(Map.of("recv_oct", received)));
        String page = page("/connections/c1?span=1+hour");
        assertThat(page)
                .contains("Data rates, now: From client 2.5 kB/s; To client –")
                .doesNotContain(",NaN");
        assertThat(page.split("<polyline class=\"c1\"", -1)).hasSize(3);
    }

    @Test
    void theLastMinuteHasSecondsAndATimeZone() throws Exception {
        NODE.shows(
                "/past/connection?vhost=&name=c1&levels=&rates=recv_oct%2Csend_oct&age=60&step=5",
                new MetricHistoryView(Map.of("recv_oct", Collections.nCopies(12, 2_500.0))));

        assertThat(page("/connections/c1?span=1+minute")).containsPattern(">\\d\\d:\\d\\d:\\d\\d UTC</text>");
    }

    @ParameterizedTest
    @CsvSource({"2,0.416,42 %", "0,0,–"})
    void aQueueShowsItsConsumerCapacity(int consumers, double capacity, String shown) throws Exception {
        ObjectNode queue = (ObjectNode) Json.toTree(Samples.queues().get(2));
        NODE.shows("/queues/%2F/plain", queue.put("consumers", consumers).put("consumer_capacity", capacity));

        assertThat(page("/queues/%2F/plain")).contains(">capacity " + shown);
    }

    @ParameterizedTest
    @CsvSource({"/queues/%2F/plain", "/exchanges/%2F/amq.topic", "/channels/c1%20%281%29", "/nodes/rabbit1@localhost"})
    void aPageLivesWhenItsChartsCannotBeRead(String path) throws Exception {
        assertThat(page(path)).contains("The charts cannot be read now", "</html>");
    }
}
