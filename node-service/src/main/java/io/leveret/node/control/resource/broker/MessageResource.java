package io.leveret.node.control.resource.broker;

import io.leveret.model.Causes;
import io.leveret.model.ExchangeName;
import io.leveret.model.LosslessUtf8;
import io.leveret.model.QueueName;
import io.leveret.model.ShortString;
import io.leveret.model.VhostName;
import io.leveret.model.api.ExchangeOperations;
import io.leveret.model.api.HealthOperations;
import io.leveret.model.api.MessageOperations;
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
import io.leveret.node.broker.vhost.VirtualHosts;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.RequestMemory;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.view.JsonProperties;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/** Routes that publish and get individual messages, and the aliveness test, which does both. */
public final class MessageResource {
    private static final String NO_OWNER = "";
    private static final String ALIVENESS_QUEUE = "aliveness-test";
    private static final int MAX_COUNT = 10_000;
    /** Maximum size of a message's properties: a 128 KiB content header frame, less 20 bytes of overhead. */
    private static final int MAX_HEADER_BYTES = (128 << 10) - 20;
    /** Maximum total size of the messages in a response, including headers. May reduce the requested count. */
    static final int MAX_RESPONSE_BYTES = 16 << 20;

    private static final long MAX_FETCH_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** Estimated bytes per message in addition to its header and payload. */
    private static final int MESSAGE_OVERHEAD = 500;

    private final ResourceContext resources;
    private final NodeClock clock;
    private final Supplier<VirtualHosts> vhosts;
    private final Supplier<SerialExecutor> executor;

    public MessageResource(
            ResourceContext resources,
            NodeClock clock,
            Supplier<VirtualHosts> vhosts,
            Supplier<SerialExecutor> executor) {
        this.resources = resources;
        this.clock = clock;
        this.vhosts = vhosts;
        this.executor = executor;
    }

    public void addTo(Routes routes) {
        routes.add(ExchangeOperations.PUBLISH, this::publish)
                .add(MessageOperations.FETCH, this::fetch)
                .add(HealthOperations.ALIVENESS, this::testAliveness);
    }

    private HandlerResponse publish(ControlRequest request) {
        ExchangeName exchange = ExchangeResource.name(request);
        PermissionChecker permissions = resources.permissions(request);
        permissions.checkPublish(exchange); // check access before parsing the body
        String routingKey = parseRoutingKey(request);
        String payload = request.requiredField("payload").asString("");
        request.requiredField("properties");
        JsonNode body = request.json();
        byte[] header = parseProperties(body);
        byte[] bytes = decodePayload(payload, body.path("payload_encoding").asString("string"));
        Message message = new Message(exchange.value(), routingKey, header, bytes, JsonProperties.isPersistent(header));
        VirtualHost vhost = resources.vhost(exchange.vhost());
        return HandlerResponse.ok(publish(
                vhost, vhost.publishPath(PublishSource.HTTP, permissions, () -> traceContext(request)), message));
    }

    static String parseRoutingKey(ControlRequest request) {
        String routingKey = request.requiredField("routing_key").asString("");
        if (!ShortString.fits(routingKey)) {
            throw ControlApiException.badRequest("routing_key is longer than " + ShortString.BYTES_MAX + " bytes");
        }
        return routingKey;
    }

    static byte[] parseProperties(JsonNode body) {
        byte[] header = JsonProperties.toBytes(body.path("properties"));
        String sizeError = PublishPath.validateSize("size of the properties", header.length, MAX_HEADER_BYTES);
        if (sizeError != null) {
            throw toApiError(new BrokerException(BrokerException.Kind.PRECONDITION_FAILED, sizeError));
        }
        return header;
    }

    private static byte[] decodePayload(String payload, String encoding) {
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
        ConfirmAggregator confirms = vhosts.get().newPublisher(executor.get(), false);
        boolean isConfirmed = Await.result(confirms.publishAndClose(path, List.of(routed), false))
                .isEmpty();
        return routed.queues().isEmpty() ? new PublishAnswer(false, null) : new PublishAnswer(true, isConfirmed);
    }

    /** Rejects the request if publishers are blocked. Waiting would tie up an HTTP thread and the message's memory. */
    static void refuseIfBlocked(PublishPath path) {
        String reason = path.blockedReason();
        if (reason != null) {
            throw ControlApiException.unavailable("publishers are blocked: " + reason);
        }
    }

    private static Firehose.TraceContext traceContext(ControlRequest request) {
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
                throw toApiError(e);
            } else if (isUpToDate) {
                throw new ControlApiException(404, "not_found", String.valueOf(e.getMessage()));
            }
            Await.result(vhost.catchUp());
            return admit(vhost, path, message, true);
        }
    }

    /** Converts the exception to a 400 error whose reason is the AMQP reply text. */
    private static ControlApiException toApiError(BrokerException exception) {
        String code = switch (exception.kind()) {
            case NOT_FOUND -> "404 NOT_FOUND";
            case ACCESS_REFUSED -> "403 ACCESS_REFUSED";
            case RESOURCE_LOCKED -> "405 RESOURCE_LOCKED";
            case RESOURCE_ERROR -> "506 RESOURCE_ERROR";
            default -> "406 PRECONDITION_FAILED";
        };
        return ControlApiException.badRequest(code + " - " + exception.getMessage());
    }

    private HandlerResponse fetch(ControlRequest request) {
        QueueName queue = QueueResource.name(request);
        resources.permissions(request).checkReadQueue(queue);
        FetchRequest options = request.json(FetchRequest.class);
        if (options.count() < 0 || options.count() > MAX_COUNT) {
            throw ControlApiException.badRequest("count must be from 0 to " + MAX_COUNT);
        }
        QueueHandle handle = Await.result(resources
                .vhost(queue.vhost())
                .openQueue(queue.value(), NO_OWNER)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(toApiError(queue, failure))));
        Integer truncate = options.truncate();
        MessageFetcher fetcher = new MessageFetcher(
                executor.get(),
                handle,
                truncate == null ? MAX_RESPONSE_BYTES : Math.min(MAX_RESPONSE_BYTES, Math.max(0, truncate)),
                new SizeAndTimeBudget(request.memory(), clock));
        Firehose firehose = resources.vhost(queue.vhost()).firehose();
        if (firehose.isEnabled()) {
            Firehose.TraceContext trace = traceContext(request);
            fetcher.setTraceListener(
                    (message, isRedelivered) -> firehose.traceDelivery(trace, message, queue.value(), isRedelivered));
        }
        Settlement settlement = settlement(String.valueOf(options.ackMode()));
        List<MessageFetcher.Fetched> fetched = Await.result(fetcher.fetch(options.count(), settlement));
        HandlerResponse response = HandlerResponse.ok(
                fetched.stream().map(entry -> view(entry, options)).toList());
        if (settlement == Settlement.REQUEUE || fetched.isEmpty()) {
            return response;
        }
        return response.withAuditNote(String.format(
                Locale.ROOT,
                fetched.size() == 1 ? "%,d message was removed." : "%,d messages were removed.",
                fetched.size()));
    }

    /**
     * Limits a response by size and time. The first message is exempt from both limits, so that a large message can
     * always be fetched, but it still counts against the memory quota for HTTP requests.
     */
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
        public boolean tryReserve(long messageBytes) {
            boolean isFirst = bytes == 0;
            bytes += messageBytes + MESSAGE_OVERHEAD;
            boolean isWithinLimits = bytes <= MAX_RESPONSE_BYTES && clock.nanoTime() - startNanos <= MAX_FETCH_NANOS;
            return (isFirst || isWithinLimits) && memory.tryReserve(messageBytes + MESSAGE_OVERHEAD);
        }
    }

    private static Throwable toApiError(QueueName queue, Throwable failure) {
        Throwable cause = Causes.unwrap(failure);
        if (!(cause instanceof BrokerException exception)) {
            return cause;
        }
        return exception.kind() == BrokerException.Kind.NOT_FOUND
                ? new ControlApiException(404, "not_found", "NOT_FOUND - no queue " + queue)
                : toApiError(exception);
    }

    private static Settlement settlement(String mode) {
        return switch (mode) {
            case "ack_requeue_true", "reject_requeue_true" -> Settlement.REQUEUE;
            case "ack_requeue_false" -> Settlement.ACK;
            case "reject_requeue_false" -> Settlement.REJECT;
            default -> throw ControlApiException.badRequest("unknown ackmode " + mode);
        };
    }

    private static FetchedMessage view(MessageFetcher.Fetched fetched, FetchRequest options) {
        byte[] payload = fetched.payload();
        String text = options.encoding().equals("auto") ? new String(payload, StandardCharsets.UTF_8) : "";
        boolean isText =
                options.encoding().equals("auto") && Arrays.equals(text.getBytes(StandardCharsets.UTF_8), payload);
        Map<String, Object> properties = JsonProperties.toMap(fetched.header());
        return new FetchedMessage(
                fetched.payloadBytes(),
                fetched.isRedelivered(),
                fetched.exchange(),
                LosslessUtf8.toDisplayString(fetched.routingKey()),
                fetched.remaining(),
                properties.isEmpty() ? List.of() : properties,
                isText ? text : Base64.getEncoder().encodeToString(payload),
                isText ? "string" : "base64");
    }

    private HandlerResponse testAliveness(ControlRequest request) {
        resources.requireInService();
        VhostName name = request.vhost();
        if (resources.cluster().image().definitions().vhost(name) == null) {
            throw ControlApiException.notFound();
        }
        QueueName queue = new QueueName(name, ALIVENESS_QUEUE);
        PermissionChecker permissions = resources.permissions(request);
        permissions.checkDeclareQueue(queue, Map.of());
        permissions.checkPublish(new ExchangeName(name, "")).check(ALIVENESS_QUEUE);
        permissions.checkReadQueue(queue);
        VirtualHost vhost = resources.vhost(name);
        PublishPath path = vhost.publishPath(PublishSource.HTTP, permissions, () -> traceContext(request));
        String reason = path.blockedReason();
        if (reason != null) {
            return new HandlerResponse(
                    503, Map.of("status", "failed", "reason", "publishers are blocked: " + reason), Map.of());
        }
        Await.result(vhost.declareQueue(
                new QueueDeclaration(ALIVENESS_QUEUE, false, false, false, false, Map.of()), NO_OWNER));
        byte[] body = "test_message".getBytes(StandardCharsets.UTF_8);
        PublishAnswer result =
                publish(vhost, path, new Message("", ALIVENESS_QUEUE, JsonProperties.none(), body, false));
        QueueHandle handle = Await.result(vhost.openQueue(ALIVENESS_QUEUE, NO_OWNER));
        List<MessageFetcher.Fetched> fetched =
                Await.result(new MessageFetcher(executor.get(), handle, 0, bytes -> true).fetch(1, Settlement.ACK));
        boolean isAlive = Boolean.TRUE.equals(result.isConfirmed()) && !fetched.isEmpty();
        return isAlive
                ? HandlerResponse.ok(Map.of("status", "ok"))
                : new HandlerResponse(
                        503,
                        Map.of("status", "failed", "reason", "the test message was published, but not received"),
                        Map.of());
    }
}
