package chat;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.messaging.simp.config.MessageBrokerRegistry;
import org.springframework.web.socket.config.annotation.EnableWebSocketMessageBroker;
import org.springframework.web.socket.config.annotation.StompEndpointRegistry;
import org.springframework.web.socket.config.annotation.WebSocketMessageBrokerConfigurer;

/** Browsers connect to /ws, and Spring relays their frames to the broker, over one connection each. */
@SpringBootApplication
@EnableWebSocketMessageBroker
public class Chat implements WebSocketMessageBrokerConfigurer {
    private final String host;
    private final int port;

    Chat(@Value("${broker.host}") String host, @Value("${broker.port}") int port) {
        this.host = host;
        this.port = port;
    }

    public static void main(String[] arguments) {
        SpringApplication.run(Chat.class, arguments);
    }

    @Override
    public void registerStompEndpoints(StompEndpointRegistry registry) {
        registry.addEndpoint("/ws");
    }

    @Override
    public void configureMessageBroker(MessageBrokerRegistry registry) {
        registry.enableStompBrokerRelay("/topic")
                .setRelayHost(host)
                .setRelayPort(port)
                // Otherwise the header "host" of each browser would choose the vhost.
                .setVirtualHost("/");
    }
}
