package io.leveret.admin.web.form;

import jakarta.servlet.http.HttpServletRequest;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.springframework.web.servlet.FlashMap;
import org.springframework.web.servlet.support.SessionFlashMapManager;
import org.springframework.web.util.UriUtils;

/** Decodes the request path before matching it with Spring's decoded target path, to support encoded slashes. */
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
