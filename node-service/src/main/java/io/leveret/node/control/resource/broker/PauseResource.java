package io.leveret.node.control.resource.broker;

import io.leveret.model.QueueName;
import io.leveret.model.api.QueueOperations;
import io.leveret.model.definition.QueueKind;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.QueuePause;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.runtime.NodeClock;
import org.jspecify.annotations.Nullable;

/** Routes that pause and resume the deliveries of a queue. Both are idempotent. */
public final class PauseResource {

    private final ResourceContext resources;
    private final NodeClock clock;

    public PauseResource(ResourceContext resources, NodeClock clock) {
        this.resources = resources;
        this.clock = clock;
    }

    public void addTo(Routes routes) {
        routes.add(QueueOperations.PAUSE, this::pause).add(QueueOperations.RESUME, this::resume);
    }

    private HandlerResponse pause(ControlRequest request) {
        QueueName name = QueueResource.name(request);
        QueuePause current = currentPause(request, name);
        if (QueueKind.of(name).isInternal()) {
            throw ControlApiException.badRequest(
                    "queue " + name + " is internal and has no consumers. Pause the queues that receive its messages");
        }
        long now = clock.currentTimeMillis();
        QueuePause pause = new QueuePause(
                current == null ? now : current.sinceMillis(),
                EndTimeParser.parse("pause", request.json(), now).orElse(QueuePause.INDEFINITE));
        resources.requireFeature(Feature.QUEUE_PAUSE);
        return resources.submitAndRespond(request, new DefinitionChange.PauseQueue(name, pause));
    }

    private HandlerResponse resume(ControlRequest request) {
        QueueName name = QueueResource.name(request);
        // Only a paused queue shows that the feature flag is on, so that every node can apply the change.
        return currentPause(request, name) == null
                ? HandlerResponse.noContent()
                : resources.submitAndRespond(request, new DefinitionChange.ResumeQueue(name, null));
    }

    /** Checks the caller's permission and that the queue exists, and returns its pause from up-to-date metadata. */
    private @Nullable QueuePause currentPause(ControlRequest request, QueueName name) {
        resources.permissions(request).checkPauseQueue(name);
        resources.requireWritable();
        DefinitionsImage image = resources.cluster().image().definitions();
        if (image.queue(name) == null) {
            throw ControlApiException.notFound();
        }
        return image.pause(name);
    }
}
