package io.leveret.node.control.resource.broker;

import io.leveret.model.PercentEncoding;
import io.leveret.model.QueueName;
import io.leveret.model.view.TailedMessage;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.core.RecentMessages;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.QueueTail;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.RequestForwarder;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.view.JsonProperties;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;

/** Shows the newest messages of a queue without consuming them. */
public final class TailResource {
    private static final String NO_OWNER = "";

    private final ResourceContext resources;

    public TailResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add("GET", "queues/{vhost}/{queue}/tail", this::tail);
    }

    private HandlerResponse tail(ControlRequest request) {
        QueueName name = QueueResource.name(request);
        resources.permissions(request).checkBrowseQueue(name);
        RequestForwarder forwarder = new RequestForwarder(resources.cluster());
        QueuePlacement queue = forwarder.requireQueue(name);
        // Open the queue only to reject exclusive queues, which only the owning connection may read.
        Await.result(resources.vhost(name.vhost()).openQueue(name.value(), NO_OWNER));
        String path = PercentEncoding.path("queues", request.pathParam("vhost"), request.pathParam("queue"), "tail");
        return forwarder.handleOrForward(
                forwarder.requireLeader(queue), request, path, () -> tailLocally(request, queue));
    }

    private HandlerResponse tailLocally(ControlRequest request, QueuePlacement queue) {
        List<TailedMessage> views = new ArrayList<>();
        for (QueueTail.Entry entry : Await.result(resources.context().replicas().tail(queue))) {
            RecentMessages.Arrival arrival = entry.message();
            Message message = arrival.preview();
            if (message != null && !request.memory().tryReserve(message.memoryBytes())) {
                throw ControlApiException.unavailable(
                        "not enough memory for messages while other requests are in progress. Try again later");
            }
            views.add(new TailedMessage(
                    arrival.id().toString(),
                    entry.state().name().toLowerCase(Locale.ROOT),
                    arrival.bodyBytes(),
                    message == null ? null : content(message, message.body().length < arrival.bodyBytes())));
        }
        return HandlerResponse.ok(views);
    }

    private static TailedMessage.Content content(Message message, boolean isTruncated) {
        byte[] body = message.body();
        CharBuffer text = CharBuffer.allocate(body.length);
        // A preview that is cut off in the middle of a UTF-8 sequence is still treated as text.
        boolean isText = !StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(body), text, !isTruncated)
                .isError();
        return new TailedMessage.Content(
                message.exchange(),
                message.routingKey(),
                JsonProperties.toMap(message.header()),
                isText ? text.flip().toString() : Base64.getEncoder().encodeToString(body),
                isText ? "string" : "base64",
                isTruncated);
    }
}
