package io.leveret.system.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.AuthenticationFailureException;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.PossibleAuthenticationFailureException;
import com.rabbitmq.client.ShutdownSignalException;
import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.RabbitMqCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * One user and password at the first node of a broker. It repeats no refused login, because failed logins are delayed. RabbitMQ
 * refuses some things by crashing, but from Leveret any answer other than success or a refusal fails the test.
 */
public final class Visitor implements AutoCloseable {
    private final BrokerCluster broker;
    private final String user;
    private final String password;
    private final Map<String, Connection> connections = new HashMap<>();
    private final Set<String> refusedVhosts = new HashSet<>();
    private final Map<String, BrokerCluster.Answer> answers = new HashMap<>();
    private boolean isRefused;

    public interface Step {
        void run(Channel channel) throws Exception;
    }

    public Visitor(BrokerCluster broker, String user, String password) {
        this.broker = broker;
        this.user = user;
        this.password = password;
    }

    /** Opens a connection that the caller closes. A refusal is an exception. */
    public Connection connect(String vhost) throws IOException, TimeoutException {
        return connectionFactory(vhost).newConnection();
    }

    ConnectionFactory connectionFactory(String vhost) {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost(broker.host(1));
        factory.setPort(broker.amqpPort(1));
        factory.setUsername(user);
        factory.setPassword(password);
        factory.setVirtualHost(vhost);
        factory.setAutomaticRecoveryEnabled(false);
        factory.setHandshakeTimeout(BrokerCluster.HANDSHAKE_MILLIS);
        return factory;
    }

    public boolean logsIn() throws TimeoutException {
        connection("/");
        return !isRefused;
    }

    private @Nullable Connection connection(String vhost) throws TimeoutException {
        Connection known = connections.get(vhost);
        if (known != null && known.isOpen()) {
            return known;
        }
        if (isRefused || refusedVhosts.contains(vhost)) {
            return null;
        }
        try {
            connections.put(vhost, connect(vhost));
            return connections.get(vhost);
        } catch (AuthenticationFailureException e) {
            isRefused = true;
        } catch (IOException e) {
            checkRefusal(e);
            refusedVhosts.add(vhost);
            isRefused = e instanceof PossibleAuthenticationFailureException;
        }
        return null;
    }

    /** Whether the broker allows the step, on a new channel. */
    public boolean succeeds(String vhost, Step step) throws Exception {
        Connection connection = connection(vhost);
        if (connection == null) {
            return false;
        }
        try {
            Channel channel = connection.createChannel();
            step.run(channel);
            channel.close();
            return true;
        } catch (IOException | ShutdownSignalException e) {
            checkRefusal(e);
            return false;
        }
    }

    private void checkRefusal(Exception failure) {
        int code = replyCode(failure instanceof IOException ? failure.getCause() : failure);
        boolean isCrash = broker instanceof RabbitMqCluster && (code == AMQP.INTERNAL_ERROR || code == 0);
        if (code != AMQP.ACCESS_REFUSED && code != AMQP.NOT_ALLOWED && !isCrash) {
            throw new AssertionError("no refusal for " + user + ", see " + broker.directory(), failure);
        }
    }

    static int replyCode(@Nullable Throwable failure) {
        Object reason = failure instanceof ShutdownSignalException signal ? signal.getReason() : null;
        if (reason instanceof AMQP.Channel.Close close) {
            return close.getReplyCode();
        }
        return reason instanceof AMQP.Connection.Close close ? close.getReplyCode() : 0;
    }

    /** The response of the HTTP API, or null if it refuses. Each request is sent once. */
    public @Nullable JsonNode get(String path, boolean isBearer) throws IOException, InterruptedException {
        String key = isBearer + path;
        if (!answers.containsKey(key)) {
            answers.put(key, send(path, isBearer));
        }
        BrokerCluster.Answer answer = answers.get(key);
        if (broker instanceof Cluster) {
            assertThat(answer.status())
                    .as("GET %s as %s: %s", path, user, answer.body())
                    .isIn(200, 401, 403, 404);
        }
        return answer.status() == 200 ? answer.json() : null;
    }

    /** Sends a GET to the HTTP API, whatever comes of it. */
    public BrokerCluster.Answer send(String path, boolean isBearer) throws IOException, InterruptedException {
        String url = broker instanceof Cluster leveret ? leveret.adminUrl() : ((RabbitMqCluster) broker).httpUrl();
        String basic = Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
        HttpRequest request = HttpRequest.newBuilder(URI.create(url + path))
                .timeout(Duration.ofMinutes(1))
                .header("Authorization", isBearer ? "Bearer " + password : "Basic " + basic)
                .build();
        HttpResponse<String> response = broker.http.send(request, HttpResponse.BodyHandlers.ofString());
        return new BrokerCluster.Answer(response.statusCode(), response.body());
    }

    @Override
    public void close() {
        connections.values().forEach(each -> each.abort(BrokerCluster.HANDSHAKE_MILLIS));
    }
}
