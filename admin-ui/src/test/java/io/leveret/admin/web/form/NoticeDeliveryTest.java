package io.leveret.admin.web.form;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.WithoutBrowserTest;
import java.net.http.HttpRequest;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the result of a form reaches the user, whatever else the browser requests meanwhile. */
class NoticeDeliveryTest extends WithoutBrowserTest {
    private static final String NOTICE = "User mon is deleted.";

    @BeforeEach
    void submitForm() throws Exception {
        logIn("guest", "pw");
        NODE.on("DELETE /users/mon", request -> FakeNode.empty(204));
        post(
                "/users?name=mon&do=delete&confirmed=yes",
                Map.of("_csrf", token(get("/vhosts").body())));
    }

    @ParameterizedTest
    @CsvSource({
        "GET, Leveret-Fragment, *",
        "GET, Leveret-Fragment, health",
        "GET, Sec-Purpose, prefetch",
        "HEAD, Accept, text/html"
    })
    void aBackgroundRequestLeavesTheNotice(String method, String header, String value) throws Exception {
        send(HttpRequest.newBuilder(uri("/users"))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .header(header, value)
                .build());

        assertThat(get("/users").body()).contains(NOTICE);
        assertThat(get("/users").body()).doesNotContain(NOTICE);
    }

    @Test
    void anErrorPageShowsTheNoticeOfThePageThatItReplaces() throws Exception {
        NODE.on("GET /permissions", request -> FakeNode.refused(400, "bad_request", "Out of order"));

        assertThat(get("/users").body()).contains(NOTICE, "Out of order");
    }
}
