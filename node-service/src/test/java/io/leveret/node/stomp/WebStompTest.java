package io.leveret.node.stomp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leveret.node.amqp.server.SelfSignedTls;
import io.leveret.node.clients.ServerLimits;
import io.leveret.node.clients.websocket.Framing;
import io.leveret.node.clients.websocket.WebSocketConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The JDK's WebSocket client against Web STOMP. */
class WebStompTest extends StompFixture {
    private static final String SUBSCRIBE = "SUBSCRIBE\ndestination:q\nid:0\n\n\0";

    private HttpClient http = HttpClient.newHttpClient();
    private String scheme = "ws";

    WebStompTest() {
        use(Framing.TEXT, Set.of(), false);
    }

    private void use(Framing framing, Set<String> origins, boolean usesHttpAuth) {
        protocol = new WebStompProtocol(
                config(60_000, 0),
                addresses,
                null,
                null,
                new WebSocketConfig("/ws", framing, MAX_BODY_BYTES, origins, usesHttpAuth));
    }

    /** Collects whole messages, each after its type. */
    private final class Page implements WebSocket.Listener {
        private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
        private final StringBuilder parts = new StringBuilder();
        private final WebSocket socket;

        Page(String path, UnaryOperator<WebSocket.Builder> request) throws Exception {
            broker();
            socket = request.apply(http.newWebSocketBuilder())
                    .buildAsync(URI.create(scheme + "://127.0.0.1:" + port + path), this)
                    .get();
            closedLater(socket::abort);
        }

        Page() throws Exception {
            this("/ws", UnaryOperator.identity());
        }

        Page connect() throws Exception {
            send("CONNECT\naccept-version:1.2\n\n\0");
            assertThat(next()).contains("CONNECTED\n");
            return this;
        }

        void send(String text) {
            socket.sendText(text, true).join();
        }

        String next() throws InterruptedException {
            return events.take();
        }

        private CompletionStage<?> add(WebSocket from, String type, CharSequence data, boolean isLast) {
            parts.append(data);
            if (isLast) {
                events.add(type + " " + parts);
                parts.setLength(0);
            }
            from.request(1);
            return null;
        }

        @Override
        public CompletionStage<?> onText(WebSocket from, CharSequence data, boolean isLast) {
            return add(from, "text", data, isLast);
        }

        @Override
        public CompletionStage<?> onBinary(WebSocket from, ByteBuffer data, boolean isLast) {
            return add(from, "binary", ISO_8859_1.decode(data), isLast);
        }

        @Override
        public CompletionStage<?> onPong(WebSocket from, ByteBuffer data) {
            return add(from, "pong", ISO_8859_1.decode(data), true);
        }

        @Override
        public CompletionStage<?> onClose(WebSocket from, int status, String reason) {
            return add(from, "close", "" + status, true);
        }

        @Override
        public void onError(WebSocket from, Throwable error) {
            events.add("error " + error);
        }
    }

    private void assertRefused(int status, String path, UnaryOperator<WebSocket.Builder> request) {
        assertThatThrownBy(() -> new Page(path, request))
                .cause()
                .isInstanceOfSatisfying(
                        WebSocketHandshakeException.class,
                        refusal ->
                                assertThat(refusal.getResponse().statusCode()).isEqualTo(status));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 200, 30_000, MAX_BODY_BYTES / 3})
    void eachFrameIsOneMessageWhateverItsSize(int letters) throws Exception {
        Page page = new Page().connect();
        String body = "€".repeat(letters);

        page.send(SUBSCRIBE + "SEND\ndestination:q\n\n" + body + "\0SEND\ndesti");
        page.send("nation:q\n\nsecond\0");

        String first = page.next();
        assertThat(first.startsWith("text MESSAGE\n") && first.endsWith("\n\n" + body + "\0\n"))
                .isTrue();
        assertThat(page.next()).startsWith("text MESSAGE\n").endsWith("\n\nsecond\0\n");
    }

    @Test
    void aBodyThatIsNotTextComesAsABinaryMessage() throws Exception {
        Page page = new Page().connect();

        page.socket
                .sendBinary(ISO_8859_1.encode(SUBSCRIBE + "SEND\ndestination:q\n\n\u00ff\0"), true)
                .join();

        assertThat(page.next()).startsWith("binary MESSAGE\n").endsWith("\u00ff\0\n");
    }

    @Test
    void theHighestSubprotocolWinsAndAllMessagesCanBeBinary() throws Exception {
        use(Framing.BINARY, Set.of(), false);
        Page page = new Page("/ws?a=b", request -> request.subprotocols("v10.stomp", "v12.stomp", "v11.stomp"));

        page.send("CONNECT\nheart-beat:0,1\n\n\0");

        assertThat(page.socket.getSubprotocol()).isEqualTo("v12.stomp");
        assertThat(page.next()).startsWith("binary CONNECTED\n");
        assertThat(page.next()).isEqualTo("binary \n");
    }

    @Test
    void pingAndCloseAreAnswered() throws Exception {
        Page page = new Page().connect();

        page.socket.sendPing(ISO_8859_1.encode("hi")).join();
        assertThat(page.next()).isEqualTo("pong hi");
        page.socket.sendClose(WebSocket.NORMAL_CLOSURE, "").join();
        assertThat(page.next()).isEqualTo("close 1000");
    }

    @Test
    void onlyThePathAndTheAllowedOriginsGetIn() throws Exception {
        use(Framing.TEXT, Set.of("https://shop.example"), false);

        assertRefused(404, "/stomp", request -> request);
        assertRefused(404, "/ws/info", request -> request);
        new Page("/ws/?a=b", request -> request).connect();
        assertRefused(403, "/ws", request -> request.header("Origin", "https://shop.example.test"));
        new Page("/ws", request -> request.header("Origin", "https://Shop.example")).connect();
        new Page().connect();
    }

    @Test
    void httpAuthenticationReplacesTheLoginOfConnect() throws Exception {
        use(Framing.TEXT, Set.of(), true);
        String basic = "Basic " + Base64.getEncoder().encodeToString("ro:ro".getBytes(UTF_8));
        Page page = new Page("/ws", request -> request.header("Authorization", basic));

        page.send("CONNECT\nlogin:guest\npasscode:guest\n\n\0SEND\ndestination:q\n\n\0");

        assertThat(page.next()).contains("CONNECTED");
        assertThat(page.next()).contains("ERROR", "refused for user 'ro'");
        assertThat(page.next()).isEqualTo("close 1000");
        assertRefused(400, "/ws", request -> request.header("Authorization", "Bearer x"));
    }

    /** The JDK's client splits long texts, but not binary messages. */
    @ParameterizedTest
    @CsvSource({"true, web_stomp.ws_opts.max_frame_size", "false, CONNECT may have"})
    void anOversizedFrameGetsAnError(boolean isLoggedIn, String words) throws Exception {
        Page page = isLoggedIn ? new Page().connect() : new Page();

        page.socket.sendBinary(
                UTF_8.encode((isLoggedIn ? "SEND" : "CONNECT") + "\n\n" + "x".repeat(2 * MAX_BODY_BYTES)), true);

        assertThat(page.next()).contains("Frame too large", words);
    }

    /** Logs in, and begins a WebSocket frame of 2 MiB that never ends. Its mask is zero. */
    private Socket upload(String start) throws Exception {
        broker();
        Socket socket = closedLater(new Socket(InetAddress.getLoopbackAddress(), port));
        socket.setSoTimeout(60_000);
        socket.getOutputStream()
                .write(("GET /ws HTTP/1.1\r\nHost: x\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                                + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n")
                        .getBytes(UTF_8));
        readUpTo(socket, "\r\n\r\n");
        socket.getOutputStream().write(HexFormat.of().parseHex("82ff" + "0000000000200000" + "00000000"));
        socket.getOutputStream().write("CONNECT\n\n\0".getBytes(UTF_8));
        readUpTo(socket, "CONNECTED");
        socket.getOutputStream().write(start.getBytes(UTF_8));
        return socket;
    }

    private static void readUpTo(Socket socket, String end) throws IOException {
        StringBuilder seen = new StringBuilder();
        while (seen.indexOf(end) < 0) {
            int next = socket.getInputStream().read();
            assertThat(next).as("'%s' after %s", end, seen).isNotNegative();
            seen.append((char) next);
        }
    }

    /** Heartbeats are judged by the same count of bytes. */
    @Test
    void anIncompleteWebSocketFrameCountsAsTrafficAndInTheMemoryPool() throws Exception {
        upload("SEND\ndestination:q\ncontent-length:2000000\n\n" + "x".repeat(500_000));

        await().until(() -> broker().memory.bytes() >= 2_000_000);
        await().until(() -> broker().server
                        .connections()
                        .connections()
                        .toCompletableFuture()
                        .get()
                        .get(0)
                        .receivedBytes()
                > 500_000);
    }

    @Test
    void aSmallerMessageSizeAppliesBeforeTheWebSocketFrameIsComplete() throws Exception {
        limits = settings -> settings.withLimits(2047, new ServerLimits(-1, -1, 1_000, Long.MAX_VALUE));

        readUpTo(upload("SEND\ndestination:q\n\n" + "x".repeat(1_001)), "1000 bytes (max_message_size)");
    }

    @Test
    void whatIsNoHttpEndsOnlyItsOwnSocket() throws Exception {
        broker();
        try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), port)) {
            plain.getOutputStream().write("CONNECT\n\n\0".getBytes(UTF_8));

            assertThat(new String(plain.getInputStream().readAllBytes(), UTF_8)).startsWith("HTTP/1.1 400");
        }
        new Page().connect();
    }

    @Test
    void aRequestWithABodyGetsOneResponseAndEndsItsSocket() throws Exception {
        broker();
        try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), port)) {
            plain.getOutputStream()
                    .write("POST /ws HTTP/1.1\r\nContent-Length: 1\r\n\r\nx"
                            .repeat(3)
                            .getBytes(UTF_8));

            assertThat(new String(plain.getInputStream().readAllBytes(), UTF_8))
                    .containsOnlyOnce("HTTP/1.1")
                    .contains("must have no body");
        }
    }

    @Test
    void overTls() throws Exception {
        SelfSignedTls tls = new SelfSignedTls();
        protocol = new WebStompProtocol(
                config(60_000, 0), List.of(), tls.on(port), null, ((WebStompProtocol) protocol).webSocketConfig());
        http = HttpClient.newBuilder().sslContext(tls.context()).build();
        scheme = "wss";
        Page page = new Page().connect();

        page.send("DISCONNECT\nreceipt:1\n\n\0");

        assertThat(page.next()).isEqualTo("text RECEIPT\nreceipt-id:1\n\n\0\n");
        assertThat(page.next()).isEqualTo("close 1000");
    }
}
