package io.leveret.node.control.resource.broker;

import io.leveret.model.QueueName;
import io.leveret.model.api.MessageOperations;
import io.leveret.model.view.TailedMessage;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.core.RecentMessages;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.QueueTail;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.RequestForwarder;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.spi.LocalLeaders;
import io.leveret.node.control.view.MessageContents;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/** Shows the newest messages of a queue without consuming them. */
public final class TailResource {
    private static final String NO_OWNER = "";

    private final ResourceContext resources;
    private final Supplier<LocalLeaders> leaders;

    public TailResource(ResourceContext resources, Supplier<LocalLeaders> leaders) {
        this.resources = resources;
        this.leaders = leaders;
    }

    public void addTo(Routes routes) {
        routes.add(MessageOperations.TAIL, this::tail);
    }

    private HandlerResponse tail(ControlRequest request) {
        QueueName name = QueueResource.name(request);
        resources.permissions(request).checkBrowseQueue(name);
        RequestForwarder forwarder = new RequestForwarder(resources.cluster());
        QueuePlacement queue = forwarder.requireQueue(name);
        // Open the queue only to reject exclusive queues, which only the owning connection may read.
        Await.result(resources.vhost(name.vhost()).openQueue(name.value(), NO_OWNER));
        String path = MessageOperations.TAIL.path(request.pathParam("vhost"), request.pathParam("name"));
        return forwarder.handleOrForward(
                forwarder.requireLeader(queue), request, path, () -> tailLocally(request, queue));
    }

    private HandlerResponse tailLocally(ControlRequest request, QueuePlacement queue) {
        List<TailedMessage> views = new ArrayList<>();
        for (QueueTail.Entry entry : Await.result(leaders.get().tail(queue))) {
            RecentMessages.Arrival arrival = entry.message();
            Message message = arrival.preview();
            if (message != null && !request.memory().tryReserve(message.memoryBytes())) {
                throw MessageScan.outOfMemory();
            }
            views.add(new TailedMessage(
                    arrival.id().toString(),
                    entry.state().name().toLowerCase(Locale.ROOT),
                    arrival.bodyBytes(),
                    message == null ? null : MessageContents.of(message, arrival.bodyBytes(), Integer.MAX_VALUE)));
        }
        return HandlerResponse.ok(views);
    }
}
