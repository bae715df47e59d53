package io.leveret.admin.web.api;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ReadListener;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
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
 */
public final class JsonRequests extends OncePerRequestFilter {
    static final int BODY_BYTES_MAX = 20 << 20;

    /** About 300,000 bindings. Uploaded files have the same limit. */
    static final int DEFINITIONS_BYTES_MAX = 40 << 20;

    private static final String MULTIPART = MediaType.MULTIPART_FORM_DATA_VALUE;

    @Override
    protected boolean shouldNotFilter(HttpServletRequest request) {
        String type = request.getContentType();
        return type != null
                && type.regionMatches(true, 0, MULTIPART, 0, MULTIPART.length())
                && isForDefinitions(request);
    }

    private static boolean isForDefinitions(HttpServletRequest request) {
        return request.getRequestURI().startsWith("/api/definitions");
    }

    private static int bytesMax(HttpServletRequest request) {
        return isForDefinitions(request) ? DEFINITIONS_BYTES_MAX : BODY_BYTES_MAX;
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        if (request.getContentLengthLong() > bytesMax(request)) {
            response.sendError(HttpServletResponse.SC_REQUEST_ENTITY_TOO_LARGE);
            return;
        }
        chain.doFilter(new JsonRequest(request), response);
    }

    private static final class JsonRequest extends HttpServletRequestWrapper {
        JsonRequest(HttpServletRequest request) {
            super(request);
        }

        @Override
        public ServletInputStream getInputStream() throws IOException {
            return new BoundedBody(super.getInputStream(), bytesMax(this));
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

    /** A body whose length was not announced. */
    private static final class BoundedBody extends ServletInputStream {
        private final ServletInputStream body;
        private final int bytesMax;
        private long bytes;

        BoundedBody(ServletInputStream body, int bytesMax) {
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
                throw new IOException("the body has more than " + bytesMax + " bytes");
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
