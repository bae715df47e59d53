package io.leveret.admin.web.form;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.cluster.Caller;
import io.leveret.admin.cluster.ClusterSettings;
import io.leveret.admin.history.PolicyVersion;
import io.leveret.admin.queue.FetchedRow;
import io.leveret.admin.queue.MessageContent;
import jakarta.servlet.http.Cookie;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.web.servlet.FlashMap;

class FlashCookieTest {
    private static final String PAGE = "/queues/%2F/q";

    private final MockHttpServletRequest form = new MockHttpServletRequest("POST", PAGE);

    /** All have one name, as users of different backends may.  */
    private record User(String name, String identity, String credential, String via) implements Caller {}

    @Test
    void anotherAdminShowsEveryKindOfNoticeOnce() {
        Map<String, Object> values = Map.of(
                "done", "Policy “p” is deleted.",
                "undo", new PolicyVersion("policies", "/", "p", "{\"pattern\":\"^a\"}"),
                "typed", SubmittedForm.of("add", Map.of("password", "secret")),
                "messages",
                        List.of(new FetchedRow(
                                "head",
                                new MessageContent(
                                        List.of(new MessageContent.Property("type", "t")),
                                        List.of(),
                                        List.of(),
                                        "cA==",
                                        true))),
                "none", List.of());
        MockHttpServletResponse response = new MockHttpServletResponse();

        Map<String, Object> shown = admin("s", "ops", 1).retrieveAndUpdate(next(PAGE, saved(values)), response);

        assertThat(shown).containsExactlyInAnyOrderEntriesOf(values);
        assertThat(response.getCookies()[0].getMaxAge()).isZero();
    }

    @Test
    void aNoticeIsOnlyForItsUserPageClusterAndTime() {
        Cookie cookie = saved(Map.of("done", "Saved."));

        assertThat(shown(admin("s", "other", 1), next(PAGE, cookie))).isNull();
        assertThat(shown(admin("s", "ops", 1), next("/", cookie))).isNull();
        assertThat(shown(admin("other", "ops", 1), next(PAGE, cookie))).isNull();
        assertThat(shown(admin("s", "ops", 6), next(PAGE, cookie))).isNull();
        for (String value : List.of("", "!", "abcd", cookie.getValue().substring(4))) {
            assertThat(shown(admin("s", "ops", 1), next(PAGE, new Cookie(cookie.getName(), value))))
                    .isNull();
        }
    }

    @Test
    void aLargeValueStaysInTheSessionAndTheSentenceStillTravels() {
        String large = new Random(1).longs(1_000).mapToObj(Long::toString).collect(Collectors.joining());
        MockHttpServletRequest request = next(PAGE, saved(Map.of("done", "Saved.", "large", large)));

        assertThat(shown(admin("s", "ops", 1), request)).containsOnlyKeys("done", "unfinished");
        request.setSession(Objects.requireNonNull(form.getSession()));
        assertThat(shown(admin("s", "ops", 1), request)).containsOnlyKeys("done", "large");
    }

    private Cookie saved(Map<String, Object> values) {
        FlashMap flash = new FlashMap();
        flash.putAll(values);
        flash.setTargetRequestPath(PAGE);
        MockHttpServletResponse response = new MockHttpServletResponse();
        admin("s", "ops", 0).saveOutputFlashMap(flash, form, response);
        return response.getCookies()[0];
    }

    private static @Nullable Map<String, Object> shown(FlashCookie admin, MockHttpServletRequest request) {
        return admin.retrieveAndUpdate(request, new MockHttpServletResponse());
    }

    private static MockHttpServletRequest next(String path, Cookie cookie) {
        MockHttpServletRequest request = new MockHttpServletRequest("GET", path);
        request.setCookies(cookie);
        return request;
    }

    private static FlashCookie admin(String secret, String user, int minute) {
        Duration any = Duration.ZERO;
        return new FlashCookie(
                new ClusterSettings(List.of(), secret, "", false, any, any, any),
                new User("same", user, "", "page"),
                Clock.fixed(Instant.ofEpochSecond(60L * minute), ZoneOffset.UTC));
    }
}
