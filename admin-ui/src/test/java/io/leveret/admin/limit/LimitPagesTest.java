package io.leveret.admin.limit;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.WithoutBrowserTest;
import io.leveret.model.view.UserLimitsView;
import io.leveret.model.view.VhostLimitsView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the page of limits. */
class LimitPagesTest extends WithoutBrowserTest {
    @Test
    void limitsShowTheirUseAndCanBeChanged() throws Exception {
        logIn("guest", "pw");
        String page = get("/limits").body();
        assertThat(page).contains("3 of 3", "reached").contains("1 of 1").contains("2 of 50", "48 left");
        String token = token(page);
        NODE.on("PUT /vhost-limits/%2F/max-queues", request -> FakeNode.empty(204));
        NODE.on("DELETE /user-limits/guest/max-channels", request -> FakeNode.empty(204));
        Map<String, String> fields = new LinkedHashMap<>(Map.of(
                "_csrf", token, "kind", "vhost", "owner", "/", "limit", "max-queues", "value", "12", "do", "set"));
        post("/limits", fields);
        assertThat(get("/limits").body()).contains("The limit max-queues of virtual host / is 12.");
        fields.put("value", "many");
        post("/limits", fields);
        assertThat(get("/limits").body()).contains("Nothing was changed.").contains("but it is “many”");
        post(
                "/limits",
                Map.of("_csrf", token, "kind", "user", "owner", "guest", "limit", "max-channels", "do", "clear"));
        assertThat(NODE.changes())
                .extracting(change -> change.method() + " " + change.target() + change.body())
                .containsExactly(
                        "PUT /vhost-limits/%2F/max-queues{\"value\":12}", "DELETE /user-limits/guest/max-channels");
        assertThat(get("/timeline").body()).contains("Set the limit max-queues", "Cleared the limit max-channels");
    }

    @Test
    void onlyObjectsWithLimitsAreCounted() throws Exception {
        NODE.shows("/vhost-limits", List.of(new VhostLimitsView("/", Map.of("max-queues", 3))));
        NODE.shows("/user-limits", List.of(new UserLimitsView("guest", Map.of("max-connections", 5))));
        logIn("guest", "pw");
        assertThat(get("/limits").body()).contains("3 of 3", "1 of 5");
        assertThat(NODE.received())
                .extracting(FakeNode.Received::target)
                .contains("/connections")
                .doesNotContain("/channels");
        NODE.shows("/user-limits", List.of());
        NODE.forget();
        assertThat(get("/limits").body()).contains("3 of 3");
        assertThat(NODE.received()).extracting(FakeNode.Received::target).doesNotContain("/connections", "/channels");
    }
}
