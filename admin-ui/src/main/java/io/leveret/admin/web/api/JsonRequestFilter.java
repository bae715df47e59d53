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
 * Makes every body of the HTTP API count as JSON, whatever its content type says. {@code curl -d} declares a form, and
 * Spring would rebuild the body of a form from its decoded parameters, which changes it. Only definitions can be
 * uploaded as a file in a form.
 *
 * <p>Bound: a body has at most {@value #BODY_BYTES_MAX} bytes, and definitions have {@value #DEFINITIONS_BYTES_MAX}.
 * Only handlers read bodies, so {@link ApiAccessInterceptor} has checked the login before one takes {@link RequestBodyLimiter}.
 */
public final class JsonRequestFilter extends OncePerRequestFilter {
    static final int BODY_BYTES_MAX = 20 << 20;

    /** About 300,000 bindings. Uploaded files have the same limit. */
    static final int DEFINITIONS_BYTES_MAX = 40 << 20;

    private static final String MULTIPART = MediaType.MULTIPART_FORM_DATA_VALUE;

    private final RequestBodyLimiter memory;

    public JsonRequestFilter(RequestBodyLimiter memory) {
        this.memory = memory;
    }

    private static boolean isUpload(HttpServletRequest request) {
        String type = request.getContentType();
        return type != null
                && type.regionMatches(true, 0, MULTIPART, 0, MULTIPART.length())
                && isForDefinitions(request);
    }

    private static boolean isForDefinitions(HttpServletRequest request) {
        return RequestPaths.of(request).startsWith("/api/definitions");
    }

    private static int bytesMax(HttpServletRequest request) {
        return isForDefinitions(request) ? DEFINITIONS_BYTES_MAX : BODY_BYTES_MAX;
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        boolean isUpload = isUpload(request);
        if (!isUpload) {
            // Once the stream is taken, Tomcat no longer reads the body as a form when somebody asks for a parameter.
            request.getInputStream();
            if (request.getContentLengthLong() > bytesMax(request)) {
                response.sendError(HttpServletResponse.SC_REQUEST_ENTITY_TOO_LARGE);
                return;
            }
        }
        try (RequestBodyLimiter.Reservation share = memory.share()) {
            long announced = request.getContentLengthLong();
            int bytesMax = announced < 0 ? (int) Math.min(bytesMax(request), memory.bodyBytesMax()) : bytesMax(request);
            Runnable reserve = () -> share.take(announced < 0 ? bytesMax : Math.min(announced, bytesMax));
            chain.doFilter(
                    isUpload ? new UploadRequest(request, reserve) : new JsonRequest(request, bytesMax, reserve),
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
        private final int bytesMax;
        private final Runnable reserve;

        JsonRequest(HttpServletRequest request, int bytesMax, Runnable reserve) {
            super(request);
            this.bytesMax = bytesMax;
            this.reserve = reserve;
        }

        @Override
        public ServletInputStream getInputStream() throws IOException {
            return new BoundedInputStream(super.getInputStream(), bytesMax, reserve);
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

    /** Reserves memory when the body turns out to be large. Its length need not have been announced. */
    private static final class BoundedInputStream extends ServletInputStream {
        private final ServletInputStream body;
        private final int bytesMax;
        private final Runnable reserve;
        private long bytes;

        BoundedInputStream(ServletInputStream body, int bytesMax, Runnable reserve) {
            this.reserve = reserve;
            this.bytesMax = bytesMax;
            this.body = body;
        }

        @Override
        public int read() throws IOException {
            int next = body.read();
            count(next < 0 ? 0 : 1);
            return next;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            int read = body.read(into, offset, length);
            count(Math.max(0, read));
            return read;
        }

        private void count(int read) throws IOException {
            bytes += read;
            if (bytes > bytesMax) {
                throw new IOException("the request body exceeds the limit of " + bytesMax + " bytes");
            }
            if (bytes > RequestBodyLimiter.SMALL_BYTES) {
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
