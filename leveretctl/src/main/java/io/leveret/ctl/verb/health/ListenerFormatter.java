package io.leveret.ctl.verb.health;

import io.leveret.ctl.command.ValueFormatter;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Formats a node's listener as text and as JSON. */
public final class ListenerFormatter {
    private ListenerFormatter() {}

    /** Formats a listener as {@code interface: [::], port: 5672, …}, with {@code label} as the first word. */
    public static String text(String label, JsonNode listener) {
        return label + ": " + formatAddress(listener) + ", port: "
                + ValueFormatter.toPlainText(listener.path("port")) + ", protocol: " + protocol(listener)
                + ", purpose: " + purpose(listener);
    }

    public static ObjectNode json(JsonNode listener) {
        return ValueFormatter.newObject()
                .put("interface", formatAddress(listener))
                .put("node", listener.path("node").asString(""))
                .put("port", listener.path("port").asInt(0))
                .put("protocol", protocol(listener))
                .put("purpose", purpose(listener));
    }

    private static String formatAddress(JsonNode listener) {
        String address = listener.path("ip_address").asString("");
        return address.contains(":") ? "[" + address + "]" : address;
    }

    private static String protocol(JsonNode listener) {
        return listener.path("protocol").asString("");
    }

    private static String purpose(JsonNode listener) {
        return switch (protocol(listener)) {
            case "amqp" -> "AMQP 0-9-1";
            case "amqp/ssl" -> "AMQP 0-9-1 over TLS";
            case "stomp" -> "STOMP";
            case "stomp/ssl" -> "STOMP over TLS";
            case "http/web-stomp" -> "STOMP over WebSockets";
            case "https/web-stomp" -> "STOMP over WebSockets and TLS (HTTPS)";
            case "mqtt" -> "MQTT";
            case "mqtt/ssl" -> "MQTT over TLS";
            case "http/web-mqtt" -> "MQTT over WebSockets";
            case "https/web-mqtt" -> "MQTT over WebSockets and TLS (HTTPS)";
            case "clustering" -> "inter-node and CLI tool communication";
            case "http" -> "control API for the admin and CLI tools";
            case "http/prometheus" -> "Prometheus exporter API over HTTP";
            case "https/prometheus" -> "Prometheus exporter API over TLS (HTTPS)";
            default -> protocol(listener);
        };
    }
}
