package io.leveret.admin.security;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Set;
import java.util.regex.Pattern;
import org.springframework.http.MediaType;
import org.springframework.security.web.savedrequest.CookieRequestCache;
import org.springframework.security.web.savedrequest.RequestCache;
import org.springframework.security.web.savedrequest.SavedRequest;
import org.springframework.security.web.util.UrlUtils;
import org.springframework.security.web.util.matcher.MediaTypeRequestMatcher;

/** Remembers the page that a browser has asked for in a cookie, to show it after the login. */
public final class SavedRequestCookie {
    /** A longer one would not fit into a cookie. */
    private static final int MAX_URL = 2_000;

    /** With all slashes after it, because a path that begins with two would lead to another host. */
    private static final Pattern ORIGIN = Pattern.compile("^[^/]*/*[^/]*[/\\\\]*");

    static final RequestCache CACHE = createCache();

    private SavedRequestCookie() {}

    private static RequestCache createCache() {
        CookieRequestCache cache = new CookieRequestCache();
        MediaTypeRequestMatcher htmlMatcher = new MediaTypeRequestMatcher(MediaType.TEXT_HTML);
        htmlMatcher.setIgnoredMediaTypes(Set.of(MediaType.ALL));
        cache.setRequestMatcher(request -> request.getMethod().equals("GET")
                && htmlMatcher.matches(request)
                && UrlUtils.buildFullRequestUrl(request).length() <= MAX_URL);
        return cache;
    }

    public static void save(HttpServletRequest request, HttpServletResponse response) {
        CACHE.saveRequest(request, response);
    }

    /** The remembered address has the scheme and host that the admin saw. Behind a proxy, only its path is the browser's. */
    public static void redirect(HttpServletRequest request, HttpServletResponse response) throws IOException {
        SavedRequest savedRequest = CACHE.getRequest(request, response);
        response.sendRedirect(
                savedRequest == null
                        ? request.getContextPath() + "/"
                        : ORIGIN.matcher(savedRequest.getRedirectUrl()).replaceFirst("/"));
    }
}
