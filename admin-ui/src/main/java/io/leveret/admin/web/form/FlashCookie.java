package io.leveret.admin.web.form;

import io.leveret.admin.cluster.Caller;
import io.leveret.admin.cluster.ClusterSettings;
import io.leveret.admin.security.CookieCipher;
import io.leveret.admin.security.EncryptedCookie;
import io.leveret.admin.web.text.Json;
import jakarta.servlet.http.Cookie;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import org.springframework.web.servlet.FlashMap;
import org.springframework.web.servlet.FlashMapManager;
import org.springframework.web.util.WebUtils;

/**
 * Carries a form's result to the page after the redirect in a cookie, because a load balancer may send that request to another
 * admin. It is encrypted, because it may have what the user typed, or a message. A value that does not fit stays in the session.
 */
@Component("flashMapManager")
final class FlashCookie implements FlashMapManager {
    private static final String NAME = "leveret-notice";

    /** By default nginx takes 4 kB for all headers of a response. */
    private static final int CHARS_MAX = 2_800;

    /** Longer than a redirect takes, because the clocks of admins differ. */
    private static final Duration VALIDITY = Duration.ofMinutes(5);

    private static final String LEFT_BEHIND =
            "Another admin has processed the form, and the result is too large to show here."
                    + " History has the outcome. To see such results, use sticky sessions on the load balancer.";

    private final DecodingFlashMapManager session = new DecodingFlashMapManager();
    private final CookieCipher seal;
    private final Caller caller;
    private final Clock clock;

    FlashCookie(ClusterSettings cluster, Caller caller, Clock clock) {
        this.seal = new CookieCipher("notice", cluster.sharedSecret());
        this.caller = caller;
        this.clock = clock;
    }

    @Override
    public void saveOutputFlashMap(FlashMap flash, HttpServletRequest request, HttpServletResponse response) {
        Map<String, FlashPayload.Value> values = new HashMap<>();
        flash.forEach((name, value) -> values.compute(name, (key, none) -> FlashPayload.Value.of(value)));
        String path = DecodingFlashMapManager.decoded(flash.getTargetRequestPath());
        long until = clock.millis() + VALIDITY.toMillis();
        while (!flash.isEmpty()) {
            String sealed = seal.seal(
                    Json.text(new FlashPayload(path, until, values.size() == flash.size(), values)), caller.identity());
            if (sealed.length() <= CHARS_MAX) {
                response.addCookie(cookie(request, sealed, VALIDITY));
                break;
            } else if (values.isEmpty()) {
                break;
            }
            values.remove(largest(values));
        }
        flash.keySet().removeAll(values.keySet());
        session.saveOutputFlashMap(flash, request, response);
    }

    private static String largest(Map<String, FlashPayload.Value> values) {
        return values.entrySet().stream()
                .max(Comparator.comparingInt(
                        each -> each.getValue().json().toString().length()))
                .orElseThrow()
                .getKey();
    }

    @Override
    public @Nullable FlashMap retrieveAndUpdate(HttpServletRequest request, HttpServletResponse response) {
        FlashMap rest = session.retrieveAndUpdate(request, response);
        FlashPayload notice = noticeFor(request).orElse(null);
        if (notice == null) {
            return rest;
        }
        response.addCookie(cookie(request, "", Duration.ZERO));
        FlashMap flash = rest == null ? new FlashMap() : rest;
        flash.putAll(notice.attributes());
        if (!notice.isWhole() && rest == null) {
            flash.putIfAbsent("unfinished", LEFT_BEHIND);
        }
        return flash;
    }

    private Optional<FlashPayload> noticeFor(HttpServletRequest request) {
        return Optional.ofNullable(WebUtils.getCookie(request, NAME))
                .flatMap(cookie -> seal.open(cookie.getValue(), caller.identity()))
                .map(text -> Json.view(Json.parse(text), FlashPayload.class))
                .filter(notice -> notice.untilMillis() >= clock.millis())
                .filter(notice -> notice.path() == null
                        || notice.path().equals(DecodingFlashMapManager.decoded(request.getRequestURI())));
    }

    private static Cookie cookie(HttpServletRequest request, String value, Duration life) {
        Cookie cookie = EncryptedCookie.cookie(NAME, value, request);
        cookie.setMaxAge((int) life.toSeconds());
        return cookie;
    }
}
