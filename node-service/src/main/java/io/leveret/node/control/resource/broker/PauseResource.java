package io.leveret.node.control.resource.broker;

import io.leveret.model.QueueName;
import io.leveret.model.api.QueueOperations;
import io.leveret.model.definition.QueueKind;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.QueuePause;
import io.leveret.node.cluster.metadata.Feature;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.runtime.NodeClock;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Routes that pause and resume the deliveries of a queue. Both are idempotent. */
public final class PauseResource {
    private static final Duration MAX_PAUSE = Duration.ofDays(365);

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
        QueuePause pause = new QueuePause(current == null ? now : current.sinceMillis(), endTime(request.json(), now));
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

    /** Returns the end time that a {@link io.leveret.model.control.PauseRequest} specifies. */
    static long endTime(JsonNode body, long nowMillis) {
        if (body.hasNonNull("until") && body.hasNonNull("seconds")) {
            throw ControlApiException.badRequest("a pause has either 'until' or 'seconds'. Remove one of them");
        }
        if (body.hasNonNull("seconds")) {
            String text = body.path("seconds").asString("");
            long seconds = text.matches("[0-9]{1,9}") ? Long.parseLong(text) : 0;
            if (seconds == 0 || seconds > MAX_PAUSE.toSeconds()) {
                throw ControlApiException.badRequest("the length of a pause must be a whole number from 1 to "
                        + MAX_PAUSE.toSeconds() + " seconds. Omit it to pause until you resume");
            }
            return nowMillis + TimeUnit.SECONDS.toMillis(seconds);
        }
        if (!body.hasNonNull("until")) {
            return QueuePause.INDEFINITE;
        }
        Instant until = parseTime(body.path("until").asString(""));
        Instant now = Instant.ofEpochMilli(nowMillis);
        if (!until.isAfter(now) || until.isAfter(now.plus(MAX_PAUSE))) {
            throw ControlApiException.badRequest("the end of a pause must be within the next " + MAX_PAUSE.toDays()
                    + " days, but it is " + until + ", and the node's time is " + now);
        }
        return until.toEpochMilli();
    }

    private static Instant parseTime(String text) {
        try {
            return text.matches("[0-9]{1,18}")
                    ? Instant.ofEpochMilli(Long.parseLong(text))
                    : OffsetDateTime.parse(text).toInstant();
        } catch (DateTimeParseException e) {
            throw ControlApiException.badRequest("the end of a pause must be a time with an offset, such as"
                    + " 2030-01-31T18:00:00Z, or milliseconds since 1970");
        }
    }
}
