package io.leveret.admin.security;

import jakarta.servlet.http.Cookie;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Clock;
import java.util.Optional;
import org.springframework.web.util.WebUtils;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** An encrypted, expiring browser-session cookie. A long value is split across several cookies. Thread-safe. */
public final class EncryptedCookie<T> {
    /** Maximum encoded length of a value, chosen so that all request headers fit in HAProxy's 16 kB buffer. */
    static final int MAX_CHARS = 10_000;

    /** Maximum length of each cookie's value. Browsers allow 4,096 bytes, including the name and attributes. */
    private static final int PART_CHARS = 3_400;

    private static final int MAX_PARTS = (MAX_CHARS + PART_CHARS - 1) / PART_CHARS;

    private final String name;
    private final Class<T> type;
    private final CookieCipher cipher;
    private final Clock clock;

    public EncryptedCookie(String name, Class<T> type, String secret, Clock clock) {
        this.name = name;
        this.type = type;
        this.cipher = new CookieCipher("cookie", secret);
        this.clock = clock;
    }

    /** Returns the encoded length of the value, in characters. */
    int encodedLength(T value) {
        return encode(value, Long.MAX_VALUE).length();
    }

    private String encode(T value, long expiresAtMillis) {
        return cipher.encrypt(
                JsonMapper.shared()
                        .createObjectNode()
                        .put("until", expiresAtMillis)
                        .set("value", JsonMapper.shared().valueToTree(value))
                        .toString(),
                name);
    }

    /** Stores the value in the browser. Its encoded length must not exceed {@link #MAX_CHARS}. */
    public void write(T value, long expiresAtMillis, HttpServletRequest request, HttpServletResponse response) {
        replace(encode(value, expiresAtMillis), request, response);
    }

    public void clear(HttpServletRequest request, HttpServletResponse response) {
        replace("", request, response);
    }

    private void replace(String text, HttpServletRequest request, HttpServletResponse response) {
        for (int part = 0; part < MAX_PARTS; part++) {
            String value = text.substring(
                    Math.min(text.length(), part * PART_CHARS), Math.min(text.length(), (part + 1) * PART_CHARS));
            if (!value.isEmpty() || WebUtils.getCookie(request, partName(part)) != null) {
                response.addCookie(newCookie(partName(part), value, request));
            }
        }
    }

    /** Returns the value, or empty if it is missing, has expired or was not encrypted with this cluster's secret. */
    public Optional<T> read(HttpServletRequest request) {
        StringBuilder text = new StringBuilder();
        for (int part = 0; part < MAX_PARTS; part++) {
            Cookie cookie = WebUtils.getCookie(request, partName(part));
            text.append(cookie == null ? "" : cookie.getValue());
        }
        return cipher.decrypt(text.toString(), name)
                .<JsonNode>map(json -> JsonMapper.shared().readTree(json))
                .filter(content -> content.path("until").asLong() > clock.millis())
                .map(content -> JsonMapper.shared().treeToValue(content.path("value"), type));
    }

    /** Reads the value, and removes it from the browser. */
    public Optional<T> take(HttpServletRequest request, HttpServletResponse response) {
        clear(request, response);
        return read(request);
    }

    private String partName(int part) {
        return part == 0 ? name : name + "-" + part;
    }

    /** Creates an HttpOnly cookie for the whole application. An empty value deletes the cookie. */
    public static Cookie newCookie(String name, String value, HttpServletRequest request) {
        Cookie cookie = new Cookie(name, value);
        cookie.setPath(request.getContextPath().isEmpty() ? "/" : request.getContextPath());
        cookie.setMaxAge(value.isEmpty() ? 0 : -1);
        cookie.setHttpOnly(true);
        cookie.setSecure(request.isSecure());
        cookie.setAttribute("SameSite", "Lax");
        return cookie;
    }
}
