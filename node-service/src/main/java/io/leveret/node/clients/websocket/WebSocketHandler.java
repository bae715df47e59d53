package io.leveret.node.clients.websocket;

import io.leveret.node.clients.ClientLogin;
import io.leveret.node.clients.Endpoints;
import io.leveret.node.clients.Passcode;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CorruptedWebSocketFrameException;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketDecoderConfig;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketHandshakeException;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker13;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Performs the WebSocket handshake, then forwards the payloads as a byte stream. Used on the socket's event loop. */
public final class WebSocketHandler extends ChannelInboundHandlerAdapter {

    private static final Logger LOG = LoggerFactory.getLogger(WebSocketHandler.class);

    /** Large enough for Basic authentication with a token as the password. */
    private static final int MAX_HTTP_HEADER_BYTES = 64 << 10;

    private static final String BASIC_PREFIX = "Basic ";
    private static final String WEBSOCKET_VERSION = "13";

    private final Service service;
    private final WebSocketConfig config;
    private final Duration timeout;
    private @Nullable Future<?> timer;
    private @Nullable Passcode basicLogin;
    private @Nullable Client client;
    private boolean hasResponded;

    /** Pongs are flushed together, so that a flood of pings costs one system call per read. */
    private boolean hasUnflushedPongs;

    /** The connection that runs over the WebSocket. */
    public interface Client {
        void onMalformedWebSocketFrame(String reason);
    }

    /**
     * The protocol that the WebSocket carries.
     *
     * @param originsSetting the name of the setting with the allowed origins, for the log
     * @param subprotocols in order of preference
     * @param notFoundHint appended to the response for any other path
     */
    public record Service(
            String name,
            String originsSetting,
            List<String> subprotocols,
            boolean requiresSubprotocol,
            boolean acceptsText,
            String notFoundHint) {}

    public WebSocketHandler(Service service, WebSocketConfig config, Duration timeout) {
        this.service = service;
        this.config = config;
        this.timeout = timeout;
    }

    public void addTo(ChannelPipeline pipeline) {
        pipeline.addLast(
                new HttpServerCodec(new HttpDecoderConfig().setMaxHeaderSize(MAX_HTTP_HEADER_BYTES)),
                new HttpObjectAggregator(0, true) {
                    // By default, Netty responds to every oversized request, even if the client never reads.
                    @Override
                    protected void handleOversizedMessage(ChannelHandlerContext ctx, HttpMessage oversized) {
                        if (!hasResponded) {
                            hasResponded = true;
                            refuse(ctx, HttpResponseStatus.BAD_REQUEST, "A request for a WebSocket must have no body.");
                        }
                    }
                },
                this);
    }

    /** The credentials from the request's Basic authentication, or null if absent or disabled. */
    public @Nullable Passcode basicLogin() {
        return basicLogin;
    }

    public void attach(Client connection) {
        client = connection;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        timer = ctx.executor().schedule(() -> ctx.channel().close(), timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        stopTimer();
        ctx.fireChannelInactive();
    }

    private void stopTimer() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        try {
            if (message instanceof FullHttpRequest request && !hasResponded) {
                hasResponded = true;
                upgrade(ctx, request);
            } else if (message instanceof WebSocketFrame frame) {
                handleFrame(ctx, frame);
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (hasUnflushedPongs) {
            hasUnflushedPongs = false;
            ctx.flush();
        }
        ctx.fireChannelReadComplete();
    }

    private void handleFrame(ChannelHandlerContext ctx, WebSocketFrame frame) {
        if (frame instanceof CloseWebSocketFrame) {
            ctx.writeAndFlush(frame.retain());
            ctx.close();
        } else if (frame instanceof PingWebSocketFrame) {
            if (ctx.channel().isWritable()) { // drop pongs for a client that is not reading, so they cannot pile up
                ctx.write(new PongWebSocketFrame(frame.content().retain()));
                hasUnflushedPongs = true;
            }
        } else {
            ctx.fireChannelRead(frame.content().retain());
        }
    }

    private void upgrade(ChannelHandlerContext ctx, FullHttpRequest request) {
        String origin = request.headers().get(HttpHeaderNames.ORIGIN);
        String authorization = config.usesHttpAuth() ? request.headers().get(HttpHeaderNames.AUTHORIZATION) : null;
        basicLogin = authorization == null ? null : parseBasic(authorization);
        if (request.decoderResult().isFailure()) {
            refuse(ctx, HttpResponseStatus.BAD_REQUEST, "This is not a valid HTTP request.");
        } else if (!config.matchesPath(new QueryStringDecoder(request.uri()).rawPath())) {
            refuse(
                    ctx,
                    HttpResponseStatus.NOT_FOUND,
                    service.name() + " is at " + config.path() + "." + service.notFoundHint());
        } else if (!WEBSOCKET_VERSION.equals(request.headers().get(HttpHeaderNames.SEC_WEBSOCKET_VERSION))) {
            refuse(ctx, HttpResponseStatus.UPGRADE_REQUIRED, service.name() + " needs a WebSocket of version 13.");
        } else if (origin != null && !isAllowed(origin)) {
            LOG.warn(
                    "WebSocket from {} refused: its origin {} is not in {}",
                    Endpoints.clientAddress(ctx.channel()),
                    ClientLogin.sanitizeForLog(origin),
                    service.originsSetting());
            refuse(ctx, HttpResponseStatus.FORBIDDEN, "Pages of this origin may not connect.");
        } else if (authorization != null && basicLogin == null) {
            refuse(ctx, HttpResponseStatus.BAD_REQUEST, "The Authorization header must be of the Basic scheme.");
        } else {
            accept(ctx, request);
        }
    }

    private boolean isAllowed(String origin) {
        return config.origins().isEmpty() || config.origins().contains(origin.toLowerCase(Locale.ROOT));
    }

    private static @Nullable Passcode parseBasic(String authorization) {
        if (!authorization.regionMatches(true, 0, BASIC_PREFIX, 0, BASIC_PREFIX.length())) {
            return null;
        }
        try {
            byte[] bytes = Base64.getDecoder()
                    .decode(authorization.substring(BASIC_PREFIX.length()).strip());
            String[] parts = new String(bytes, StandardCharsets.UTF_8).split(":", 2);
            return parts.length == 2 ? new Passcode(parts[0], parts[1]) : null;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private void accept(ChannelHandlerContext ctx, FullHttpRequest request) {
        List<String> offered = request.headers().getAll(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL).stream()
                .flatMap(header -> Stream.of(header.split(",", -1)))
                .map(String::strip)
                .toList();
        String subprotocol = service.subprotocols().stream()
                .filter(offered::contains)
                .findFirst()
                .orElse(null);
        if (subprotocol != null) {
            request.headers()
                    .set(
                            HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL,
                            subprotocol); // otherwise Netty picks the client's first choice
        } else if (service.requiresSubprotocol()) {
            refuse(
                    ctx,
                    HttpResponseStatus.BAD_REQUEST,
                    service.name() + " needs the subprotocol "
                            + service.subprotocols().get(0) + ".");
            return;
        }
        WebSocketServerHandshaker13 handshaker =
                new WebSocketServerHandshaker13(
                        config.path(),
                        subprotocol,
                        WebSocketDecoderConfig.newBuilder().build()) {
                    @Override
                    protected WebSocketFrameDecoder newWebsocketDecoder() {
                        return new WebSocketDecoder(service.acceptsText());
                    }
                };
        try {
            handshaker.handshake(ctx.channel(), request);
        } catch (WebSocketHandshakeException e) {
            refuse(ctx, HttpResponseStatus.BAD_REQUEST, String.valueOf(e.getMessage()));
            return;
        }
        stopTimer();
        ctx.fireChannelActive();
    }

    private static void refuse(ChannelHandlerContext ctx, HttpResponseStatus status, String reason) {
        FullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1, status, Unpooled.copiedBuffer(reason + "\n", StandardCharsets.UTF_8));
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.TEXT_PLAIN)
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE)
                .set(HttpHeaderNames.SEC_WEBSOCKET_VERSION, WEBSOCKET_VERSION)
                .setInt(HttpHeaderNames.CONTENT_LENGTH, response.content().readableBytes());
        ctx.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (client == null) {
            ctx.close();
        } else if (cause instanceof CorruptedWebSocketFrameException corrupt) {
            client.onMalformedWebSocketFrame(String.valueOf(corrupt.getMessage()));
        } else {
            ctx.fireExceptionCaught(cause);
        }
    }
}
