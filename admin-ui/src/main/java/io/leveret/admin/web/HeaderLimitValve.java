package io.leveret.admin.web;

import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Collections;
import java.util.Objects;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.springframework.http.HttpHeaders;

/**
 * Limits the size of the URL and ordinary headers, which are passed on to nodes, sessions and the history. Tomcat's own
 * limit covers all headers, and must be high to allow for tokens and login cookies. Thread-safe.
 */
final class HeaderLimitValve extends ValveBase {
    private static final int MAX_CHARS = 8 << 10;

    HeaderLimitValve() {
        super(true);
    }

    @Override
    public void invoke(Request request, Response response) throws IOException, ServletException {
        int length = Objects.toString(request.getRequestURI(), "").length()
                + Objects.toString(request.getQueryString(), "").length();
        for (String name : Collections.list(request.getHeaderNames())) {
            if (!name.equalsIgnoreCase(HttpHeaders.AUTHORIZATION) && !name.equalsIgnoreCase(HttpHeaders.COOKIE)) {
                length += name.length()
                        + String.join("", Collections.list(request.getHeaders(name)))
                                .length();
            }
        }
        if (length <= MAX_CHARS) {
            getNext().invoke(request, response);
            return;
        }
        response.setStatus(HttpServletResponse.SC_BAD_REQUEST);
        response.setContentType("text/plain");
        response.getWriter().print("The URL and the headers exceed the limit of " + MAX_CHARS + " bytes.\n");
    }
}
