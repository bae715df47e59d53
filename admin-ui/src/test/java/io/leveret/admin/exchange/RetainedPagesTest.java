package io.leveret.admin.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.WithoutBrowserTest;
import io.leveret.model.view.RetainedList;
import io.leveret.model.view.RetainedView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RetainedPagesTest extends WithoutBrowserTest {
    @Test
    void listsEscapedMessagesAndDeletesOneAfterConfirmation() throws Exception {
        RetainedView message = new RetainedView("a/b", "<b>on", "string", 900, true, 60_000L);
        NODE.shows("/retained-messages/%2F?filter=%2B%2F%23&after=", new RetainedList(List.of(message), "a.b"));
        NODE.on("DELETE /retained-messages/%2F/a%2Fb", request -> FakeNode.empty(204));
        logIn("guest", "pw");

        String page = get("/retained?in=%2F&filter=%2B%2F%23").body();
        assertThat(page).contains("&lt;b&gt;on", "truncated", "1970-01-01", "filter=%2B/%23&amp;after=a.b");

        Map<String, String> fields = new HashMap<>(Map.of("_csrf", token(page), "in", "/", "topic", "a/b"));
        assertThat(post("/retained", fields).body()).contains("Delete the retained message of a/b?");
        assertThat(NODE.changes()).isEmpty();
        fields.put("confirmed", "yes");
        post("/retained", fields);
        assertThat(NODE.changes())
                .extracting(FakeNode.Received::target)
                .containsExactly("/retained-messages/%2F/a%2Fb");
    }
}
