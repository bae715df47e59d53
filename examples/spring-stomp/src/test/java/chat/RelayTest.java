package chat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.junit.LeveretCluster;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Type;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.messaging.converter.StringMessageConverter;
import org.springframework.messaging.simp.SimpMessagingTemplate;
import org.springframework.messaging.simp.stomp.StompBrokerRelayMessageHandler;
import org.springframework.messaging.simp.stomp.StompHeaders;
import org.springframework.messaging.simp.stomp.StompSession;
import org.springframework.messaging.simp.stomp.StompSessionHandlerAdapter;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.web.socket.client.standard.StandardWebSocketClient;
import org.springframework.web.socket.messaging.WebSocketStompClient;

@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT)
// The application must not outlive its cluster.
@DirtiesContext
class RelayTest {
    private static final int STOMP_PORT = freePort();

    @RegisterExtension
    static final LeveretCluster CLUSTER = LeveretCluster.ofNodes(1)
            .withSetting("LEVERET_STOMP", "true")
            .withSetting("LEVERET_STOMP_PORT", String.valueOf(STOMP_PORT));

    @Autowired
    StompBrokerRelayMessageHandler relay;

    @Autowired
    SimpMessagingTemplate application;

    @Value("${local.server.port}")
    int port;

    /** Below the ports of outgoing connections, one of which could take it before the node does. */
    private static int freePort() {
        for (int port = 25_000; ; port++) {
            try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return socket.getLocalPort();
            } catch (IOException taken) {
                if (port == 25_500) {
                    throw new UncheckedIOException(taken);
                }
            }
        }
    }

    @DynamicPropertySource
    static void broker(DynamicPropertyRegistry properties) {
        CLUSTER.ports(); // starts the node, so that the relay's first attempt succeeds
        properties.add("broker.port", () -> STOMP_PORT);
    }

    @Test
    void aBrowserGetsItsOwnMessagesAndThoseOfTheApplication() throws Exception {
        await().atMost(Duration.ofMinutes(1)).until(relay::isBrokerAvailable);
        BlockingQueue<Object> received = new LinkedBlockingQueue<>();
        StompSessionHandlerAdapter page = new StompSessionHandlerAdapter() {
            @Override
            public Type getPayloadType(StompHeaders headers) {
                return String.class;
            }

            @Override
            public void handleFrame(StompHeaders headers, Object payload) {
                received.add(payload);
            }
        };
        WebSocketStompClient client = new WebSocketStompClient(new StandardWebSocketClient());
        client.setMessageConverter(new StringMessageConverter());
        StompSession browser = client.connectAsync("ws://127.0.0.1:" + port + "/ws", page).get(1, TimeUnit.MINUTES);
        browser.subscribe("/topic/chat", page);
        await().atMost(Duration.ofMinutes(2)).until(() -> CLUSTER.rabbitmqctl("list_bindings").contains("chat"));

        browser.send("/topic/chat", "from the browser");
        assertThat(received.poll(1, TimeUnit.MINUTES)).isEqualTo("from the browser");
        application.convertAndSend("/topic/chat", "from the application");
        assertThat(received.poll(1, TimeUnit.MINUTES)).isEqualTo("from the application");
        browser.disconnect();
    }

    @Test
    void thePageFindsItsLibrary() throws IOException {
        assertThat(get(get("/").replaceFirst("(?s).*<script src=\"([^\"]+)\".*", "$1"))).contains("StompJs");
    }

    private String get(String path) throws IOException {
        try (InputStream body = URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
            return new String(body.readAllBytes());
        }
    }
}
