package io.leveret.admin.web.form;

import jakarta.servlet.http.HttpServletRequest;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.springframework.web.servlet.FlashMap;
import org.springframework.web.servlet.support.SessionFlashMapManager;
import org.springframework.web.util.UriUtils;

/**
 * Keeps flash attributes working for a redirect whose path contains an encoded slash. Spring stores the decoded target
 * path, so the request path is decoded before the comparison.
 */
final class DecodingFlashMapManager extends SessionFlashMapManager {
    @Override
    protected boolean isFlashMapForRequest(FlashMap flashMap, HttpServletRequest request) {
        String expected = flashMap.getTargetRequestPath();
        return expected == null || expected.equals(decode(request.getRequestURI()));
    }

    static @Nullable String decode(@Nullable String path) {
        return path == null ? null : UriUtils.decode(path, StandardCharsets.UTF_8);
    }
}
