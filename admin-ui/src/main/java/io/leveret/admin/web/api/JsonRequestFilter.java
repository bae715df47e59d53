package io.leveret.admin.web.api;

import io.leveret.admin.security.RequestBodyLimiter;
import io.leveret.admin.security.RequestPaths;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ReadListener;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.Part;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Treats every HTTP API request body as JSON, except multipart uploads of definitions. {@code curl -d} sends the
 * content type of a form, and Spring would corrupt such a body by rebuilding it from the decoded parameters.
 *
 * <p>A body is limited to {@value #MAX_BODY_BYTES} bytes, or {@value #MAX_DEFINITIONS_BYTES} for definitions. Only
 * handlers read bodies, so a request is authenticated before it reserves memory from {@link RequestBodyLimiter}.
 */
public final class JsonRequestFilter extends OncePerRequestFilter {
    static final int MAX_BODY_BYTES = 20 << 20;

    /** Maximum size of a definitions import, as a body or an uploaded file. Enough for about 300,000 bindings. */
    static final int MAX_DEFINITIONS_BYTES = 40 << 20;

    private static final String MULTIPART = MediaType.MULTIPART_FORM_DATA_VALUE;

    private final RequestBodyLimiter limiter;

    public JsonRequestFilter(RequestBodyLimiter limiter) {
        this.limiter = limiter;
    }

    private static boolean isUpload(HttpServletRequest request) {
        String type = request.getContentType();
        return type != null && type.regionMatches(true, 0, MULTIPART, 0, MULTIPART.length()) && isDefinitions(request);
    }

    private static boolean isDefinitions(HttpServletRequest request) {
        return RequestPaths.of(request).startsWith("/api/definitions");
    }

    private static int maxBytes(HttpServletRequest request) {
        return isDefinitions(request) ? MAX_DEFINITIONS_BYTES : MAX_BODY_BYTES;
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        boolean isUpload = isUpload(request);
        if (!isUpload) {
            // Open the input stream now, so that Tomcat does not parse the body as a form when a parameter is read.
            request.getInputStream();
            if (request.getContentLengthLong() > maxBytes(request)) {
                response.sendError(HttpServletResponse.SC_REQUEST_ENTITY_TOO_LARGE);
                return;
            }
        }
        try (RequestBodyLimiter.Reservation reservation = limiter.newReservation()) {
            long length = request.getContentLengthLong();
            int maxBytes = length < 0 ? (int) Math.min(maxBytes(request), limiter.maxBodyBytes()) : maxBytes(request);
            Runnable reserve = () -> reservation.reserve(length < 0 ? maxBytes : Math.min(length, maxBytes));
            chain.doFilter(
                    isUpload ? new UploadRequest(request, reserve) : new JsonRequest(request, maxBytes, reserve),
                    response);
        }
    }

    private static final class UploadRequest extends HttpServletRequestWrapper {
        private final Runnable reserve;

        UploadRequest(HttpServletRequest request, Runnable reserve) {
            super(request);
            this.reserve = reserve;
        }

        @Override
        public Collection<Part> getParts() throws IOException, ServletException {
            reserve.run();
            return super.getParts();
        }
    }

    private static final class JsonRequest extends HttpServletRequestWrapper {
        private final int maxBytes;
        private final Runnable reserve;

        JsonRequest(HttpServletRequest request, int maxBytes, Runnable reserve) {
            super(request);
            this.maxBytes = maxBytes;
            this.reserve = reserve;
        }

        @Override
        public ServletInputStream getInputStream() throws IOException {
            return new BoundedInputStream(super.getInputStream(), maxBytes, reserve);
        }

        @Override
        public String getContentType() {
            return MediaType.APPLICATION_JSON_VALUE;
        }

        @Override
        public String getHeader(String name) {
            return HttpHeaders.CONTENT_TYPE.equalsIgnoreCase(name) ? getContentType() : super.getHeader(name);
        }

        @Override
        public Enumeration<String> getHeaders(String name) {
            return HttpHeaders.CONTENT_TYPE.equalsIgnoreCase(name)
                    ? Collections.enumeration(List.of(getContentType()))
                    : super.getHeaders(name);
        }
    }

    /** Enforces the size limit, and reserves memory as soon as the bytes read show that the body is large. */
    private static final class BoundedInputStream extends ServletInputStream {
        private final ServletInputStream body;
        private final int maxBytes;
        private final Runnable reserve;
        private long totalBytes;

        BoundedInputStream(ServletInputStream body, int maxBytes, Runnable reserve) {
            this.reserve = reserve;
            this.maxBytes = maxBytes;
            this.body = body;
        }

        @Override
        public int read() throws IOException {
            int next = body.read();
            onBytesRead(next < 0 ? 0 : 1);
            return next;
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            int bytesRead = body.read(buffer, offset, length);
            onBytesRead(Math.max(0, bytesRead));
            return bytesRead;
        }

        private void onBytesRead(int bytesRead) throws IOException {
            totalBytes += bytesRead;
            if (totalBytes > maxBytes) {
                throw new IOException("the request body exceeds the limit of " + maxBytes + " bytes");
            }
            if (totalBytes > RequestBodyLimiter.SMALL_BODY_BYTES) {
                reserve.run();
            }
        }

        @Override
        public boolean isFinished() {
            return body.isFinished();
        }

        @Override
        public boolean isReady() {
            return body.isReady();
        }

        @Override
        public void setReadListener(ReadListener listener) {
            body.setReadListener(listener);
        }
    }
}
