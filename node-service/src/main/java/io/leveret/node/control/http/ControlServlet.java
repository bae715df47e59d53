package io.leveret.node.control.http;

import io.leveret.model.control.ApiError;
import io.leveret.model.control.ClockOffsets;
import io.leveret.model.control.ControlSignature;
import io.leveret.model.control.ControlVersion;
import io.leveret.model.control.MissingNodes;
import io.leveret.model.control.Receivers;
import io.leveret.model.timeline.TimelineEntry;
import io.leveret.node.broker.auth.Login;
import io.leveret.node.runtime.HeapBudget;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.NodeClock;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the control API (see {@code docs/internals/control-api.md}). Parses the raw request URI itself, because the
 * request signature covers it and object names may contain any character. Runs on HTTP server threads, and may block.
 */
public final class ControlServlet extends HttpServlet {
    private static final long serialVersionUID = 1;
    private static final Logger LOG = LoggerFactory.getLogger(ControlServlet.class);
    /** Maximum body size. The definitions of a large cluster take a few megabytes. */
    private static final int MAX_BODY_BYTES = 64 << 20;

    /** Bodies up to this size bypass the memory quota, so that logins and queries still work during a large import. */
    private static final int SMALL_BODY_BYTES = 4 << 10;

    private static final int UNAUTHORIZED = 401;
    /** Body size limit for older clients. They send no digest header, so their body is read before authentication. */
    private static final int MAX_UNVERIFIED_BYTES = 64 << 10;

    private final transient RequestGuard guard;
    private final transient Tickets tickets;
    private final transient Routes routes;
    private final transient Supplier<MessagePool> pool;
    private final transient NodeClock clock;

    public ControlServlet(
            RequestGuard guard, Tickets tickets, Routes routes, NodeClock clock, Supplier<MessagePool> pool) {
        this.clock = clock;
        this.guard = guard;
        this.tickets = tickets;
        this.routes = routes;
        this.pool = pool;
    }

    @Override
    protected void service(HttpServletRequest request, HttpServletResponse response) throws IOException {
        response.setHeader(ClockOffsets.HEADER, Long.toString(clock.currentTimeMillis()));
        response.setIntHeader(ControlVersion.HEADER, ControlVersion.CURRENT);
        try (MessagePool.Share share = pool.get().share(MessagePool.Use.REQUESTS)) {
            HandlerResponse result = handleAndMapErrors(request, new RequestMemory(share));
            // Issue the id last, so that it cannot expire while a large body is drained.
            response.setHeader(Receivers.HEADER, guard.issueReceiverId());
            if (!MissingNodeCollector.nodes().isEmpty()) {
                response.setHeader(MissingNodes.HEADER, MissingNodes.format(MissingNodeCollector.nodes()));
            }
            write(result, response);
        } finally {
            MissingNodeCollector.reset();
        }
    }

    @SuppressWarnings("IllegalCatch") // executor boundary: an internal error returns 500 and affects no other request
    private HandlerResponse handleAndMapErrors(HttpServletRequest request, RequestMemory memory) throws IOException {
        try {
            return dispatch(request, memory);
        } catch (ControlApiException e) {
            if (e.status()
                    != UNAUTHORIZED) { // drain the body, or a client that is still sending would miss the response
                request.getInputStream().transferTo(OutputStream.nullOutputStream());
            }
            return new HandlerResponse(
                    e.status(),
                    e.body(),
                    e.status() == Receivers.MISDIRECTED
                            ? guard.voucherHeaders(header(request, ControlSignature.NONCE_HEADER))
                            : Map.of());
        } catch (RuntimeException e) {
            ControlApiException refusal = ControlApiException.fromException(e);
            if (refusal != null) {
                LOG.debug("refused {} {}", request.getMethod(), request.getRequestURI(), e);
                return new HandlerResponse(refusal.status(), refusal.body(), Map.of());
            }
            LOG.error("control API request {} {} failed", request.getMethod(), request.getRequestURI(), e);
            return new HandlerResponse(500, new ApiError("internal_error", e.toString()), Map.of());
        }
    }

    private HandlerResponse dispatch(HttpServletRequest request, RequestMemory memory) throws IOException {
        String query = request.getQueryString();
        String target = request.getRequestURI() + (query == null ? "" : "?" + query);
        String user = header(request, ControlSignature.USER_HEADER);
        String sentDigest = header(request, ControlSignature.BODY_HEADER);
        byte[] unverified =
                sentDigest.isEmpty() ? request.getInputStream().readNBytes(MAX_UNVERIFIED_BYTES) : new byte[0];
        String digest = sentDigest.isEmpty() ? ControlSignature.digest(unverified) : sentDigest;
        guard.check(
                new ControlSignature.Request(
                        request.getMethod(),
                        target,
                        user,
                        header(request, ControlSignature.TIME_HEADER),
                        header(request, ControlSignature.NONCE_HEADER)),
                digest,
                header(request, ControlSignature.SIGNATURE_HEADER));
        int version = ControlVersion.of(request.getHeader(ControlVersion.HEADER));
        if (!ControlVersion.isSupported(version)) {
            throw ControlApiException.badRequest(
                    "the caller has version " + version + " of the control API, and this node has "
                            + ControlVersion.CURRENT + ". Use programs that are at most one release apart");
        }
        byte[] body = sentDigest.isEmpty() ? unverified : readBody(request, digest, memory);
        List<String> path = segments(request.getRequestURI());
        Routes.Match match = routes.find(request.getMethod(), path);
        BodyLimits.check(body, path.get(0).startsWith("definitions"), HeapBudget.heapBytes());
        ControlRequest controlRequest = new ControlRequest(
                request.getMethod(),
                match.pathParams(),
                parseQuery(query),
                headers(request),
                body,
                login(user),
                memory);
        return match.handler().handle(controlRequest);
    }

    /** Reads the body and verifies it against the signed digest. */
    private static byte[] readBody(HttpServletRequest request, String digest, RequestMemory memory) throws IOException {
        long length = Math.max(0, request.getContentLengthLong());
        if (length > MAX_BODY_BYTES) {
            throw new ControlApiException(
                    413, "too_large", "the request body exceeds the limit of " + MAX_BODY_BYTES + " bytes");
        }
        if (length > SMALL_BODY_BYTES && !memory.tryReserve(length)) {
            throw ControlApiException.unavailable("too many large requests are in progress");
        }
        byte[] body = request.getInputStream().readNBytes((int) length);
        if (!ControlSignature.digest(body).equals(digest)) {
            throw RequestGuard.unauthorized(
                    "the request body does not match its signature, or Content-Length is missing");
        }
        return body;
    }

    private static String header(HttpServletRequest request, String name) {
        String value = request.getHeader(name);
        return value == null ? "" : value;
    }

    private static Map<String, String> headers(HttpServletRequest request) {
        String reason = request.getHeader("X-Reason");
        Map<String, String> headers = new HashMap<>(reason == null ? Map.of() : Map.of("x-reason", reason));
        headers.put(TimelineEntry.ID_HEADER, header(request, TimelineEntry.ID_HEADER));
        headers.put(TimelineEntry.VIA_HEADER, header(request, TimelineEntry.VIA_HEADER));
        return headers;
    }

    private @Nullable Login login(String header) {
        return header.isEmpty() ? null : tickets.decodeCaller(percentDecode(header));
    }

    /** Returns the path segments after {@code /control}, each percent-decoded once. */
    private static List<String> segments(String uri) {
        List<String> segments = new ArrayList<>();
        String[] raw = uri.split("/", -1);
        for (int i = 2; i < raw.length; i++) {
            segments.add(percentDecode(raw[i]));
        }
        return segments;
    }

    private static Map<String, String> parseQuery(@Nullable String query) {
        Map<String, String> values = new LinkedHashMap<>();
        if (query != null) {
            for (String pair : query.split("&")) {
                int split = pair.indexOf('=');
                String name = split < 0 ? pair : pair.substring(0, split);
                values.put(
                        percentDecode(name).toLowerCase(Locale.ROOT),
                        split < 0 ? "" : percentDecode(pair.substring(split + 1)));
            }
        }
        return values;
    }

    private static String percentDecode(String text) {
        try {
            // URLDecoder would turn "+" into a space, but in a URL path it is a literal plus sign.
            return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw ControlApiException.badRequest("invalid percent-encoding in the path or query");
        }
    }

    private static void write(HandlerResponse result, HttpServletResponse response) throws IOException {
        response.setStatus(result.status());
        result.headers().forEach(response::setHeader);
        if (result.body() != null) {
            response.setContentType("application/json");
            Json.write(result.body(), response.getOutputStream());
        }
    }
}
