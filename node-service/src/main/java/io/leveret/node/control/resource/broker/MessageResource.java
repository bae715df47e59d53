package io.leveret.node.control.resource.broker;

import io.leveret.model.Causes;
import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.ShortString;
import io.leveret.model.VhostName;
import io.leveret.model.control.FetchRequest;
import io.leveret.model.control.PublishAnswer;
import io.leveret.model.view.FetchedMessage;
import io.leveret.node.broker.auth.PermissionChecker;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.QueueHandle;
import io.leveret.node.broker.queue.Subscription.Settlement;
import io.leveret.node.broker.vhost.BrokerException;
import io.leveret.node.broker.vhost.ConfirmAggregator;
import io.leveret.node.broker.vhost.Firehose;
import io.leveret.node.broker.vhost.PublishPath;
import io.leveret.node.broker.vhost.PublishSource;
import io.leveret.node.broker.vhost.QueueDeclaration;
import io.leveret.node.broker.vhost.RoutedMessage;
import io.leveret.node.broker.vhost.StaleDefinitionsException;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.RequestMemory;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.view.JsonProperties;
import io.leveret.node.runtime.NodeClock;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;

/** Publishes and gets single messages. The aliveness test does both. */
public final class MessageResource {
    private static final String NOBODY = "";
    private static final String ALIVENESS_QUEUE = "aliveness-test";
    private static final int COUNT_MAX = 10_000;
    /** A consumer gets the properties in one frame of at most 128 KiB, which has 20 further bytes. */
    private static final int HEADER_BYTES_MAX = (128 << 10) - 20;
    /** An answer has fewer messages than asked for when they have more bytes, with their headers. */
    static final int ANSWER_BYTES_MAX = 16 << 20;

    private static final long ANSWER_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);
    /** What a message takes besides its header and payload. */
    private static final int MESSAGE_OVERHEAD = 500;

    private final ResourceContext resources;
    private final NodeClock clock;

    public MessageResource(ResourceContext resources, NodeClock clock) {
        this.resources = resources;
        this.clock = clock;
    }

    public void addTo(Routes routes) {
        routes.add("POST", "exchanges/{vhost}/{exchange}/publish", this::publish)
                .add("POST", "queues/{vhost}/{queue}/get", this::fetch)
                .add("GET", "aliveness-test/{vhost}", this::aliveness);
    }

    private HandlerResponse publish(ControlRequest request) {
        ExchangeName exchange = ExchangeResource.name(request);
        PermissionChecker rights = resources.rights(request);
        rights.publish(exchange); // before the body is parsed
        String routingKey = request.required("routing_key").asString("");
        if (!ShortString.fits(routingKey)) {
            throw ControlApiException.badRequest("routing_key is longer than " + ShortString.BYTES_MAX + " bytes");
        }
        String payload = request.required("payload").asString("");
        request.required("properties");
        JsonNode body = request.json();
        byte[] header = JsonProperties.toBytes(body.path("properties"));
        String tooLarge = PublishPath.sizeFault("size of the properties", header.length, HEADER_BYTES_MAX);
        if (tooLarge != null) {
            throw asTold(new BrokerException(BrokerException.Kind.PRECONDITION_FAILED, tooLarge));
        }
        byte[] bytes = bytes(payload, body.path("payload_encoding").asString("string"));
        Message message = new Message(exchange.value(), routingKey, header, bytes, JsonProperties.isPersistent(header));
        VirtualHost vhost = resources.vhost(exchange.vhost());
        return HandlerResponse.of(publish(vhost, vhost.path(PublishSource.HTTP, rights, () -> tap(request)), message));
    }

    private static byte[] bytes(String payload, String encoding) {
        if (!encoding.equals("base64")) {
            return payload.getBytes(StandardCharsets.UTF_8);
        }
        try {
            return Base64.getDecoder().decode(payload);
        } catch (IllegalArgumentException e) {
            throw ControlApiException.badRequest(List.of("not_base64", payload));
        }
    }

    private PublishAnswer publish(VirtualHost vhost, PublishPath path, Message message) {
        RoutedMessage routed = admit(vhost, path, message, false);
        refuseIfBlocked(path);
        ConfirmAggregator confirms =
                resources.scope().vhosts().confirms(resources.scope().executor(), false);
        int refused = Await.result(confirms.publishAndClose(path, List.of(routed), false));
        return routed.queues().isEmpty() ? new PublishAnswer(false, null) : new PublishAnswer(true, refused == 0);
    }

    /** A request cannot wait for the end of an alarm: it would hold a thread, and its body. */
    static void refuseIfBlocked(PublishPath path) {
        String blocked = path.blockedBy();
        if (blocked != null) {
            throw ControlApiException.unavailable("publishers are blocked: " + blocked);
        }
    }

    private static Firehose.TraceContext tap(ControlRequest request) {
        return new Firehose.TraceContext("HTTP API", 0, request.author());
    }

    private static RoutedMessage admit(VirtualHost vhost, PublishPath path, Message message, boolean isUpToDate) {
        try {
            return path.admit(message);
        } catch (StaleDefinitionsException e) {
            Await.result(path.whenCurrent());
            return admit(vhost, path, message, isUpToDate);
        } catch (BrokerException e) {
            if (e.kind() != BrokerException.Kind.NOT_FOUND) {
                throw asTold(e);
            } else if (isUpToDate) {
                throw new ControlApiException(404, "not_found", String.valueOf(e.getMessage()));
            }
            Await.result(vhost.upToDate());
            return admit(vhost, path, message, true);
        }
    }

    /** The refusal with the reply text that would close a channel. */
    private static ControlApiException asTold(BrokerException refusal) {
        String code = switch (refusal.kind()) {
            case NOT_FOUND -> "404 NOT_FOUND";
            case ACCESS_REFUSED -> "403 ACCESS_REFUSED";
            case RESOURCE_LOCKED -> "405 RESOURCE_LOCKED";
            case RESOURCE_ERROR -> "506 RESOURCE_ERROR";
            default -> "406 PRECONDITION_FAILED";
        };
        return ControlApiException.badRequest(code + " - " + refusal.getMessage());
    }

    private HandlerResponse fetch(ControlRequest request) {
        QueueName queue = QueueResource.name(request);
        resources.rights(request).readQueue(queue);
        FetchRequest asked = request.json(FetchRequest.class);
        if (asked.count() < 0 || asked.count() > COUNT_MAX) {
            throw ControlApiException.badRequest("count must be from 0 to " + COUNT_MAX);
        }
        QueueHandle handle = Await.result(resources
                .vhost(queue.vhost())
                .openQueue(queue.value(), NOBODY)
                .exceptionallyCompose(fault -> CompletableFuture.failedFuture(asTold(queue, fault))));
        Integer truncate = asked.truncate();
        MessageFetcher fetch = new MessageFetcher(
                resources.scope().executor(),
                handle,
                truncate == null ? ANSWER_BYTES_MAX : Math.min(ANSWER_BYTES_MAX, Math.max(0, truncate)),
                new SizeAndTimeBudget(request.memory(), clock));
        Firehose firehose = resources.vhost(queue.vhost()).firehose();
        if (firehose.isOn()) {
            Firehose.TraceContext tap = tap(request);
            fetch.traceWith((message, isRedelivered) -> firehose.delivered(tap, message, queue.value(), isRedelivered));
        }
        List<MessageFetcher.FetchedEntry> fetched =
                Await.result(fetch.take(asked.count(), settlement(String.valueOf(asked.ackMode()))));
        return HandlerResponse.of(
                fetched.stream().map(each -> view(each, asked)).toList());
    }

    /** Always takes the first message, if other requests leave memory for it: else nobody could get it. */
    private static final class SizeAndTimeBudget implements MessageFetcher.ResponseBudget {
        private final RequestMemory memory;
        private final NodeClock clock;
        private final long startNanos;
        private long bytes;

        SizeAndTimeBudget(RequestMemory memory, NodeClock clock) {
            this.memory = memory;
            this.clock = clock;
            this.startNanos = clock.nanoTime();
        }

        @Override
        public boolean isFor(long more) {
            boolean isFirst = bytes == 0;
            bytes += more + MESSAGE_OVERHEAD;
            boolean isWithin = bytes <= ANSWER_BYTES_MAX && clock.nanoTime() - startNanos <= ANSWER_NANOS_MAX;
            return (isFirst || isWithin) && memory.take(more + MESSAGE_OVERHEAD);
        }
    }

    private static Throwable asTold(QueueName queue, Throwable fault) {
        Throwable cause = Causes.unwrap(fault);
        if (!(cause instanceof BrokerException refusal)) {
            return cause;
        }
        return refusal.kind() == BrokerException.Kind.NOT_FOUND
                ? new ControlApiException(404, "not_found", "NOT_FOUND - no queue " + queue)
                : asTold(refusal);
    }

    private static Settlement settlement(String mode) {
        return switch (mode) {
            case "ack_requeue_true", "reject_requeue_true" -> Settlement.REQUEUE;
            case "ack_requeue_false" -> Settlement.ACK;
            case "reject_requeue_false" -> Settlement.REJECT;
            default -> throw ControlApiException.badRequest("unknown ackmode " + mode);
        };
    }

    private static FetchedMessage view(MessageFetcher.FetchedEntry fetched, FetchRequest asked) {
        byte[] shown = fetched.payload();
        String text = asked.encoding().equals("auto") ? new String(shown, StandardCharsets.UTF_8) : "";
        boolean isText = asked.encoding().equals("auto") && Arrays.equals(text.getBytes(StandardCharsets.UTF_8), shown);
        Map<String, Object> properties = JsonProperties.of(fetched.header());
        return new FetchedMessage(
                fetched.payloadBytes(),
                fetched.isRedelivered(),
                fetched.exchange(),
                fetched.routingKey(),
                fetched.remaining(),
                properties.isEmpty() ? List.of() : properties,
                isText ? text : Base64.getEncoder().encodeToString(shown),
                isText ? "string" : "base64");
    }

    private HandlerResponse aliveness(ControlRequest request) {
        VhostName name = request.vhost();
        if (resources.cluster().image().definitions().vhost(name) == null) {
            throw ControlApiException.notFound();
        }
        QueueName queue = new QueueName(name, ALIVENESS_QUEUE);
        PermissionChecker rights = resources.rights(request);
        rights.declareQueue(queue, Map.of());
        rights.publish(new ExchangeName(name, "")).check(ALIVENESS_QUEUE);
        rights.readQueue(queue);
        VirtualHost vhost = resources.vhost(name);
        PublishPath path = vhost.path(PublishSource.HTTP, rights, () -> tap(request));
        String blocked = path.blockedBy();
        if (blocked != null) {
            return new HandlerResponse(
                    503, Map.of("status", "failed", "reason", "publishers are blocked: " + blocked), Map.of());
        }
        Await.result(vhost.declareQueue(
                new QueueDeclaration(ALIVENESS_QUEUE, false, false, false, false, Map.of()), NOBODY));
        byte[] body = "test_message".getBytes(StandardCharsets.UTF_8);
        PublishAnswer published =
                publish(vhost, path, new Message("", ALIVENESS_QUEUE, JsonProperties.none(), body, false));
        QueueHandle handle = Await.result(vhost.openQueue(ALIVENESS_QUEUE, NOBODY));
        List<MessageFetcher.FetchedEntry> fetched = Await.result(
                new MessageFetcher(resources.scope().executor(), handle, 0, bytes -> true).take(1, Settlement.ACK));
        boolean isAlive = Boolean.TRUE.equals(published.isConfirmed()) && !fetched.isEmpty();
        return isAlive
                ? HandlerResponse.of(Map.of("status", "ok"))
                : new HandlerResponse(
                        503,
                        Map.of("status", "failed", "reason", "the test message was published, but not received"),
                        Map.of());
    }
}
