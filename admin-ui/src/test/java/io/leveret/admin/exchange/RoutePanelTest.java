package io.leveret.admin.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.WithoutBrowserTest;
import io.leveret.model.view.RouteExplanation;
import io.leveret.model.view.RouteStep;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RoutePanelTest extends WithoutBrowserTest {
    private static final String PAGE = "/exchanges/%2F/amq.topic";

    private String explain(String headers) throws Exception {
        post(
                "/exchange",
                Map.of(
                        "_csrf",
                        token(get(PAGE).body()),
                        "in",
                        "/",
                        "name",
                        "amq.topic",
                        "do",
                        "explain",
                        "routing_key",
                        "k ",
                        "headers",
                        headers));
        return get(PAGE).body();
    }

    @Test
    void showsEscapedStepsAndLinksOnlyExistingObjects() throws Exception {
        List<RouteStep> steps = List.of(
                new RouteStep(0, "queue", "Queue", null, "reached", "<i>", null, null),
                new RouteStep(1, "missing", "Exchange", "gone", null, "does not exist", null, null));
        NODE.on(
                "POST " + PAGE + "/explain-route",
                request -> FakeNode.json(
                        200, new RouteExplanation("One queue.", List.of(), List.of("reached"), 1, steps, false)));
        logIn("guest", "pw");
        assertThat(explain("n = 1, s = \"1\""))
                .containsSubsequence("One queue.", "/queues/%2F/reached", "&lt;i&gt;", "<ul>", "gone")
                .doesNotContain("%2F/gone");
        assertThat(NODE.changes())
                .singleElement()
                .extracting(FakeNode.Received::body)
                .asString()
                .contains("\"k \"", "{\"n\":1,\"s\":\"1\"}");
    }

    @Test
    void showsErrors() throws Exception {
        logIn("guest", "pw");
        assertThat(explain("{")).contains("not a JSON object");
        NODE.on("POST " + PAGE + "/explain-route", request -> FakeNode.refused(404, "Object Not Found", "Not Found"));
        assertThat(explain("")).contains("runs an older release");
    }
}
