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

/** Saves the requested URL in a cookie, so that the browser can be redirected to it after login. */
public final class SavedRequestCookie {
    /** Longer URLs would not fit in a cookie. */
    private static final int MAX_URL_CHARS = 2_000;

    /** Matches a URL's scheme, host and leading slashes. A path starting with "//" would be an open redirect. */
    private static final Pattern ORIGIN = Pattern.compile("^[^/]*/*[^/]*[/\\\\]*");

    static final RequestCache CACHE = createCache();

    private SavedRequestCookie() {}

    private static RequestCache createCache() {
        CookieRequestCache cache = new CookieRequestCache();
        MediaTypeRequestMatcher htmlMatcher = new MediaTypeRequestMatcher(MediaType.TEXT_HTML);
        htmlMatcher.setIgnoredMediaTypes(Set.of(MediaType.ALL));
        cache.setRequestMatcher(request -> request.getMethod().equals("GET")
                && htmlMatcher.matches(request)
                && UrlUtils.buildFullRequestUrl(request).length() <= MAX_URL_CHARS);
        return cache;
    }

    public static void save(HttpServletRequest request, HttpServletResponse response) {
        CACHE.saveRequest(request, response);
    }

    /** Redirects to the saved path. The saved scheme and host are dropped, because a proxy may have changed them. */
    public static void redirect(HttpServletRequest request, HttpServletResponse response) throws IOException {
        SavedRequest savedRequest = CACHE.getRequest(request, response);
        response.sendRedirect(
                savedRequest == null
                        ? request.getContextPath() + "/"
                        : ORIGIN.matcher(savedRequest.getRedirectUrl()).replaceFirst("/"));
    }
}
