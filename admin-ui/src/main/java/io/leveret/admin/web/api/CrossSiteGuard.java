package io.leveret.admin.web.api;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Set;
import org.springframework.http.HttpHeaders;

/**
 * Rejects cross-site changes, because a browser adds a cached API password even to forms submitted by other sites.
 * Browsers report a request's origin in headers. Programs such as curl do not, and are always accepted.
 */
final class CrossSiteGuard {
    private static final Set<String> SAFE_METHODS = Set.of("GET", "HEAD", "OPTIONS");
    private static final Set<String> TRUSTED_FETCH_SITES = Set.of("same-origin", "none");

    private CrossSiteGuard() {}

    static void rejectCrossSiteChange(HttpServletRequest request) {
        if (!SAFE_METHODS.contains(request.getMethod()) && isCrossSite(request)) {
            throw new ApiException(
                    403, "forbidden", "cross-site request refused: a page of another origin may not make changes");
        }
    }

    /** Older browsers, and all browsers on plain HTTP, send only the Origin header. */
    private static boolean isCrossSite(HttpServletRequest request) {
        String site = request.getHeader("Sec-Fetch-Site");
        if (site != null) {
            return !TRUSTED_FETCH_SITES.contains(site);
        }
        String origin = request.getHeader(HttpHeaders.ORIGIN);
        return origin != null && !authority(origin).equalsIgnoreCase(request.getHeader(HttpHeaders.HOST));
    }

    /** The host and port of an origin. An origin without a host, such as {@code null}, is returned unchanged. */
    private static String authority(String origin) {
        int schemeEnd = origin.indexOf("://");
        return schemeEnd < 0 ? origin : origin.substring(schemeEnd + 3);
    }
}
