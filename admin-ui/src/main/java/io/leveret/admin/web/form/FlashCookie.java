package io.leveret.admin.web.form;

import io.leveret.admin.cluster.Caller;
import io.leveret.admin.cluster.ClusterSettings;
import io.leveret.admin.security.CookieCipher;
import io.leveret.admin.security.EncryptedCookie;
import io.leveret.admin.web.page.FragmentInterceptor;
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
 * Carries flash attributes across a redirect in a cookie, because the next request may reach another instance. The
 * cookie is encrypted, as it may contain user input or message bodies. Values that do not fit go in the session.
 */
@Component("flashMapManager")
final class FlashCookie implements FlashMapManager {
    private static final String NAME = "leveret-notice";

    /** Maximum cookie length. By default, nginx allows only 4 kB for all response headers together. */
    private static final int MAX_CHARS = 2_800;

    /** Lifetime of the cookie. Much longer than a redirect takes, to allow for clock skew between instances. */
    private static final Duration VALIDITY = Duration.ofMinutes(5);

    /** Browsers send this header when they prefetch or prerender a page. */
    private static final String SPECULATIVE_LOAD_HEADER = "Sec-Purpose";

    private static final String RESULT_UNAVAILABLE =
            "Another admin has processed the form, and the result is too large to show here."
                    + " The timeline has the outcome. To see such results, use sticky sessions on the load balancer.";

    private final DecodingFlashMapManager sessionManager = new DecodingFlashMapManager();
    private final CookieCipher cipher;
    private final Caller caller;
    private final Clock clock;

    FlashCookie(ClusterSettings cluster, Caller caller, Clock clock) {
        this.cipher = new CookieCipher("notice", cluster.sharedSecret());
        this.caller = caller;
        this.clock = clock;
    }

    @Override
    public void saveOutputFlashMap(FlashMap flash, HttpServletRequest request, HttpServletResponse response) {
        Map<String, FlashPayload.Value> values = new HashMap<>();
        flash.forEach((name, value) -> values.compute(name, (key, previous) -> FlashPayload.Value.of(value)));
        String path = DecodingFlashMapManager.decode(flash.getTargetRequestPath());
        long expiresAtMillis = clock.millis() + VALIDITY.toMillis();
        while (!flash.isEmpty()) {
            String encrypted = cipher.encrypt(
                    Json.serialize(new FlashPayload(path, expiresAtMillis, values.size() == flash.size(), values)),
                    caller.identity());
            if (encrypted.length() <= MAX_CHARS) {
                response.addCookie(cookie(request, encrypted, VALIDITY));
                break;
            } else if (values.isEmpty()) {
                break;
            }
            values.remove(largestKey(values));
        }
        flash.keySet().removeAll(values.keySet());
        sessionManager.saveOutputFlashMap(flash, request, response);
    }

    private static String largestKey(Map<String, FlashPayload.Value> values) {
        return values.entrySet().stream()
                .max(Comparator.comparingInt(
                        entry -> entry.getValue().json().toString().length()))
                .orElseThrow()
                .getKey();
    }

    @Override
    public @Nullable FlashMap retrieveAndUpdate(HttpServletRequest request, HttpServletResponse response) {
        if (!isShownToUser(request)) {
            return null;
        }
        FlashMap sessionFlash = sessionManager.retrieveAndUpdate(request, response);
        FlashPayload payload = readPayload(request).orElse(null);
        if (payload == null) {
            return sessionFlash;
        }
        response.addCookie(cookie(request, "", Duration.ZERO));
        FlashMap flash = sessionFlash == null ? new FlashMap() : sessionFlash;
        flash.putAll(payload.attributes());
        if (!payload.isWhole() && sessionFlash == null) {
            flash.putIfAbsent("unfinished", RESULT_UNAVAILABLE);
        }
        return flash;
    }

    /** Whether the response becomes a page. Other requests, from any tab, must leave the attributes for that page. */
    private static boolean isShownToUser(HttpServletRequest request) {
        return !FragmentInterceptor.isFromScript(request)
                && !request.getMethod().equals("HEAD")
                && request.getHeader(SPECULATIVE_LOAD_HEADER) == null;
    }

    private Optional<FlashPayload> readPayload(HttpServletRequest request) {
        return Optional.ofNullable(WebUtils.getCookie(request, NAME))
                .flatMap(cookie -> cipher.decrypt(cookie.getValue(), caller.identity()))
                .map(text -> Json.fromTree(Json.parse(text), FlashPayload.class))
                .filter(payload -> payload.untilMillis() >= clock.millis())
                .filter(payload -> payload.path() == null
                        || payload.path().equals(DecodingFlashMapManager.decode(request.getRequestURI())));
    }

    private static Cookie cookie(HttpServletRequest request, String value, Duration maxAge) {
        Cookie cookie = EncryptedCookie.newCookie(NAME, value, request);
        cookie.setMaxAge((int) maxAge.toSeconds());
        return cookie;
    }
}
