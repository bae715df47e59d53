package io.leveret.node.stomp;

import io.leveret.model.LosslessUtf8;
import java.util.HexFormat;
import java.util.List;

/**
 * A parsed {@code destination} header. Deterministic.
 *
 * @param exchange the exchange that a SEND is published to, and that a subscription's dedicated queue is bound to
 * @param key the routing key, or the queue name
 */
record Destination(Kind kind, String exchange, String key) {

    static final String TEMP_PREFIX = "/temp-queue/";

    private static final String REPLY_PREFIX = "/reply-queue/";
    private static final List<String> PREFIXES = List.of("/exchange", "/topic", "/queue", "/amq/queue", REPLY_PREFIX);
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    enum Kind {
        /** {@code /queue/Q}, which is declared on first use. */
        QUEUE,
        /** {@code /amq/queue/Q} and {@code /reply-queue/Q}, which are never declared. */
        EXISTING_QUEUE,
        TOPIC,
        EXCHANGE
    }

    static Destination of(Frame frame, String topicExchange) {
        String text = frame.header(Frame.DESTINATION);
        if (text == null) {
            throw StompException.nonFatal(
                    "Missing destination", '"' + frame.command() + "\" must include a 'destination' header\n");
        } else if (text.startsWith(TEMP_PREFIX)) {
            throw invalid("'" + text + "' is not a valid destination for '" + frame.command() + "'\n");
        }
        return parse(text, topicExchange);
    }

    static Destination parse(String text, String topicExchange) {
        if (text.isEmpty()) {
            throw invalid("Destination cannot be blank");
        } else if (text.indexOf('/') < 0) {
            return new Destination(Kind.QUEUE, "", unescape(text));
        } else if (hasPathPrefix(text, "/queue")) {
            return new Destination(Kind.QUEUE, "", parseName(text, "/queue", "queue"));
        } else if (hasPathPrefix(text, "/topic")) {
            return new Destination(Kind.TOPIC, topicExchange, parseName(text, "/topic", "topic"));
        } else if (hasPathPrefix(text, "/amq/queue")) {
            return new Destination(Kind.EXISTING_QUEUE, "", parseName(text, "/amq/queue", "amqqueue"));
        } else if (hasPathPrefix(text, "/exchange")) {
            return parseExchange(text.substring("/exchange".length()));
        } else if (text.startsWith(REPLY_PREFIX) && text.length() > REPLY_PREFIX.length()) {
            return new Destination(Kind.EXISTING_QUEUE, "", unescape(text.substring(REPLY_PREFIX.length())));
        }
        throw StompException.nonFatal(
                "Unknown destination",
                "'" + text + "' is not a valid destination.\nValid destination types are: /temp-queue, "
                        + String.join(", ", PREFIXES) + ".\n");
    }

    private static boolean hasPathPrefix(String text, String prefix) {
        return text.startsWith(prefix) && (text.length() == prefix.length() || text.charAt(prefix.length()) == '/');
    }

    private static String parseName(String text, String prefix, String type) {
        int start = prefix.length() + 1;
        if (text.length() <= start || text.indexOf('/', start) >= 0) {
            throw invalid("'" + text.substring(prefix.length()) + "' is not a valid " + type + " destination\n");
        }
        return unescape(text.substring(start));
    }

    private static Destination parseExchange(String path) {
        String[] segments = path.split("/", -1);
        if (segments.length < 2 || segments.length > 3 || segments[1].isEmpty()) {
            throw invalid("'" + path + "' is not a valid exchange destination\n");
        }
        return new Destination(Kind.EXCHANGE, unescape(segments[1]), segments.length == 2 ? "" : unescape(segments[2]));
    }

    private static String unescape(String name) {
        if (name.indexOf('\n') >= 0 || name.indexOf('\r') >= 0) {
            throw invalid("A destination cannot have line breaks");
        }
        return Frame.requireShortString("A name in 'destination'", name.replace("%2F", "/"));
    }

    private static StompException invalid(String detail) {
        return StompException.nonFatal("Invalid destination", detail);
    }

    /** Whether a subscription to this destination gets a dedicated queue. */
    boolean needsDedicatedQueue() {
        return kind == Kind.TOPIC || kind == Kind.EXCHANGE;
    }

    /** Formats the {@code destination} header of a MESSAGE. */
    static String format(String exchange, String key) {
        if (exchange.isEmpty()) {
            return "/queue/" + escape(key);
        } else if (exchange.equals("amq.topic")) {
            return "/topic/" + escape(key);
        }
        return "/exchange/" + escape(exchange) + (key.isEmpty() ? "" : "/" + escape(key));
    }

    private static String escape(String name) {
        StringBuilder escaped = new StringBuilder(name.length());
        for (byte b : LosslessUtf8.encode(name)) {
            if (b < ' ' || b == '/' || b == '%') {
                escaped.append('%').append(HEX.toHexDigits(b));
            } else {
                escaped.append((char) b);
            }
        }
        return escaped.toString();
    }

    /** Formats the {@code reply-to} header of a MESSAGE as a destination that the client can send its reply to. */
    static String formatReplyTo(String replyTo) {
        return PREFIXES.stream().anyMatch(replyTo::startsWith) ? replyTo : REPLY_PREFIX + replyTo;
    }
}
