package io.leveret.system.auth;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.DefaultConsumer;
import io.leveret.system.harness.BrokerCluster;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/**
 * Something that a user tries. An exchange whose name contains "topic" is a topic exchange, and any other a direct one.
 *
 * @param name stands for the probe in results, such as {@code publish / amq.topic a.b}
 * @param queue that must exist; empty for none
 * @param exchange that must exist; empty for none
 */
public record Probe(String name, String vhost, String queue, String exchange, Attempt attempt) {
    public interface Attempt {
        boolean isAllowed(Visitor visitor) throws Exception;
    }

    /** The AMQP login alone, whatever vhosts the user may open. */
    public static Probe login() {
        return new Probe("login", "/", "", "", Visitor::logsIn);
    }

    public static Probe vhost(String vhost) {
        return onChannel("vhost " + vhost, vhost, "", "", Channel::confirmSelect);
    }

    public static Probe declareQueue(String vhost, String queue) {
        return onChannel(
                "declare queue " + vhost + " " + queue,
                vhost,
                "",
                "",
                channel -> channel.queueDeclare(queue, true, false, false, null));
    }

    public static Probe declareExchange(String vhost, String exchange) {
        return onChannel(
                "declare exchange " + vhost + " " + exchange,
                vhost,
                "",
                "",
                channel -> channel.exchangeDeclare(exchange, typeOf(exchange), true));
    }

    public static Probe bind(String vhost, String queue, String exchange, String key) {
        return onChannel(
                String.join(" ", "bind", vhost, queue, exchange, key),
                vhost,
                queue,
                exchange,
                channel -> channel.queueBind(queue, exchange, key));
    }

    /** @param exchange empty for the default exchange, which the probe's name calls amq.default */
    public static Probe publish(String vhost, String exchange, String key) {
        String name = String.join(" ", "publish", vhost, exchange.isEmpty() ? "amq.default" : exchange, key);
        return onChannel(name, vhost, "", exchange, channel -> {
            channel.confirmSelect();
            channel.basicPublish(exchange, key, null, new byte[1]);
            channel.waitForConfirmsOrDie(BrokerCluster.HANDSHAKE_MILLIS);
        });
    }

    public static Probe consume(String vhost, String queue) {
        return onChannel(
                "consume " + vhost + " " + queue,
                vhost,
                queue,
                "",
                channel -> channel.basicCancel(channel.basicConsume(queue, true, new DefaultConsumer(channel))));
    }

    /** A GET of the HTTP API, with Basic authentication. */
    public static Probe get(String path) {
        return new Probe("GET " + path, "/", "", "", visitor -> visitor.get(path, false) != null);
    }

    /** A GET of the HTTP API, with the password as a Bearer token. */
    public static Probe bearer(String path) {
        return new Probe("Bearer GET " + path, "/", "", "", visitor -> visitor.get(path, true) != null);
    }

    /** Whether {@code /api/whoami} lists this tag. */
    public static Probe tag(String tag) {
        return whoami(
                "tag " + tag,
                user -> user.path("tags")
                        .valueStream()
                        .anyMatch(each -> each.asString().equals(tag)));
    }

    /** Whether {@code /api/whoami} gives this name. */
    public static Probe named(String name) {
        return whoami("named " + name, user -> user.path("name").asString().equals(name));
    }

    private static Probe whoami(String name, Predicate<JsonNode> holds) {
        return new Probe(name, "/", "", "", visitor -> {
            JsonNode user = visitor.get("/api/whoami", false);
            return user != null && holds.test(user);
        });
    }

    private static Probe onChannel(String name, String vhost, String queue, String exchange, Visitor.Step step) {
        return new Probe(name, vhost, queue, exchange, visitor -> visitor.succeeds(vhost, step));
    }

    static String typeOf(String exchange) {
        return exchange.contains("topic") ? "topic" : "direct";
    }
}
