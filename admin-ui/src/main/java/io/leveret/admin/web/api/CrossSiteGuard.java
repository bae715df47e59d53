package io.leveret.admin.web.api;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Set;
import org.springframework.http.HttpHeaders;

/**
 * Protects the HTTP API against CSRF, because browsers add cached Basic credentials even to forms from other sites.
 * Relies on the origin headers that browsers send. Clients without them, such as curl, are always accepted.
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

    /** Checks Sec-Fetch-Site, or else Origin, which is all that browsers send if they are old or use plain HTTP. */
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
