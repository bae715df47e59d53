package io.leveret.node.control.resource.broker;

import io.leveret.model.QueueName;
import io.leveret.model.api.LocalOperations;
import io.leveret.model.api.MessageOperations;
import io.leveret.model.api.ProcessOperations;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.view.SetAsideSummary;
import io.leveret.model.view.SetAsideView;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.setaside.SetAsideQueue;
import io.leveret.node.setaside.SetAsideStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/** CLI routes that list, restore and discard messages set aside for manual recovery. See docs/operating/recovery.md. */
public final class SetAsideResource {
    private static final Logger LOG = LoggerFactory.getLogger(SetAsideResource.class);

    private static final int PART_BYTES = 16 << 20;

    private final ResourceContext resources;

    public SetAsideResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add(ProcessOperations.SET_ASIDE, request -> HandlerResponse.ok(views(resources)))
                .add(ProcessOperations.DISCARD_SET_ASIDE, this::discard)
                .add(LocalOperations.RESTORE_SET_ASIDE, this::restore);
    }

    public static SetAsideView view(SetAsideQueue entry) {
        QueueDefinition queue = entry.queue();
        return new SetAsideView(
                entry.id(),
                queue == null ? null : queue.name().vhost().value(),
                queue == null ? null : queue.name().value(),
                entry.messages(),
                entry.bytes(),
                Instant.ofEpochMilli(entry.sinceMillis())
                        .truncatedTo(ChronoUnit.SECONDS)
                        .toString(),
                entry.reason());
    }

    private static List<SetAsideView> views(ResourceContext resources) {
        return runOnDisk(resources.node().setAside()::list).stream()
                .map(SetAsideResource::view)
                .toList();
    }

    /** Summarises the messages set aside for recovery. Returns null, rather than failing, if they are unreadable. */
    public static @Nullable SetAsideSummary summary(ResourceContext resources) {
        List<SetAsideQueue> queues = resources.node().setAside().listWithTimeout();
        return queues == null
                ? null
                : SetAsideSummary.of(queues.stream().map(SetAsideResource::view).toList());
    }

    private SetAsideStore setAside() {
        return resources.node().setAside();
    }

    private SetAsideQueue requireEntry(ControlRequest request) {
        return runOnDisk(setAside()::list).stream()
                .filter(queue -> queue.id().equals(request.pathParam("id")))
                .findFirst()
                .orElseThrow(ControlApiException::notFound);
    }

    private HandlerResponse discard(ControlRequest request) {
        SetAsideQueue entry = requireEntry(request);
        delete(entry);
        LOG.warn("discard_set_aside: deleted {}", entry);
        return HandlerResponse.noContent();
    }

    private void delete(SetAsideQueue entry) {
        runOnDisk(() -> {
            setAside().delete(entry);
            return true;
        });
    }

    /**
     * Request and response body for one step of a restore; the caller sends each response back as the next request. A
     * null {@code vhost} or {@code name} selects the original queue. A null {@code next} resumes after the messages
     * that the queue has already received.
     */
    record RestoreStep(
            @Nullable String vhost,
            @Nullable String name,
            SetAsideStore.@Nullable Cursor next,
            @Nullable Boolean done) {}

    private HandlerResponse restore(ControlRequest request) {
        SetAsideQueue source = requireEntry(request);
        RestoreStep step = request.json(RestoreStep.class);
        QueuePlacement queue = resolveTarget(source, step, request.author());
        SetAsideStore.Cursor requested = step.next();
        SetAsideStore.Cursor cursor = requested != null
                ? requested
                : readFromDisk(request, () -> setAside().skip(source, sendToLeader(queue, source, 1, List.of())));
        SetAsideStore.Page page = readFromDisk(request, () -> setAside().read(source, cursor));
        // The leader reports too few restored messages if the queue was purged or deleted meanwhile.
        boolean isAccepted = sendToLeader(queue, source, cursor.messages() + 1, page.messages())
                >= page.next().messages();
        boolean isDone = isAccepted && page.messages().isEmpty();
        if (isDone) {
            delete(source);
            LOG.info("restore_set_aside: restored {} to queue {}", source, queue.queue());
        }
        return HandlerResponse.ok(new RestoreStep(
                queue.queue().vhost().value(), queue.queue().value(), isAccepted ? page.next() : null, isDone));
    }

    /** Returns the target queue, redeclaring the original queue if it no longer exists. */
    private QueuePlacement resolveTarget(SetAsideQueue source, RestoreStep step, String author) {
        QueueDefinition original = source.queue();
        String vhost = step.vhost();
        String queueName = step.name();
        QueueName name = vhost != null && queueName != null
                ? QueueName.of(vhost, queueName)
                : original == null ? null : original.name();
        if (name == null) {
            throw ControlApiException.badRequest(
                    "the original queue of these messages is unknown. Name one with --queue");
        }
        MetadataStore store = resources.requireWritable();
        ClusterImage image = Await.result(store.clusterUpToDate());
        if (image.placement(name) == null) {
            if (image.definitions().vhosts().get(name.vhost()) == null) {
                throw ControlApiException.badRequest("vhost '" + name.vhost()
                        + "' does not exist. Add it, or name another queue with --vhost and --queue");
            }
            if (original != null && original.type().holdsUntilDue()) {
                throw ControlApiException.badRequest(
                        "the messages belong to a delayed-message exchange that does not exist. Declare it first");
            }
            if (original == null || !original.name().equals(name)) {
                throw ControlApiException.badRequest("queue " + name + " does not exist. Declare it first");
            }
            try {
                Await.outcome(store.submit(new DefinitionChange.DeclareQueue(original, null), author));
            } catch (ControlApiException e) {
                // Ignore the failure if a client has meanwhile declared the queue with other arguments.
                if (store.cluster().placement(name) == null) {
                    throw e;
                }
            }
        }
        ClusterImage currentImage = store.cluster();
        QueuePlacement queue = currentImage.placement(name);
        if (queue == null || queue.leader() == null) {
            throw ControlApiException.unavailable("queue " + name + " has no leader");
        }
        QueueDefinition definition = currentImage.definitions().queue(name);
        if (definition == null || !definition.isDurable() || definition.isExclusive()) {
            throw ControlApiException.badRequest("queue " + name
                    + " is exclusive or not durable, so it could lose the messages. Name another with --queue");
        }
        return queue;
    }

    /** Sends messages to the queue's leader through the backup restore route. Returns the total restored so far. */
    private long sendToLeader(
            QueuePlacement queue, SetAsideQueue source, long first, List<SetAsideStore.StoredMessage> messages) {
        long restoreId = UUID.nameUUIDFromBytes((source.id() + source.sinceMillis()).getBytes(StandardCharsets.UTF_8))
                        .getLeastSignificantBits()
                >>> 2;
        QueueDefinition original = source.queue();
        boolean isDelayed = original != null
                && original.type().holdsUntilDue()
                && original.name().equals(queue.queue());
        String path = MessageOperations.BACKUP_RESTORE.path(
                queue.queue().vhost().value(), queue.queue().value());
        // Only the first body's size matters, because a message that must be split is always alone in its batch.
        int bodyBytes = messages.isEmpty() ? 0 : messages.get(0).message().body().length;
        for (int offset = 0; ; offset += PART_BYTES) {
            int partOffset = offset;
            List<BackupMessage> parts = messages.stream()
                    .map(message -> BackupMessage.of(
                            message.message(), isDelayed ? message.deadlineMillis() : null, partOffset, PART_BYTES))
                    .toList();
            HandlerResponse response = resources
                    .cluster()
                    .forward(
                            Objects.requireNonNull(queue.leader()),
                            "POST",
                            path,
                            Json.toBytes(new BackupResource.RestoreRequest(restoreId, first, parts)));
            JsonNode body = response.body() instanceof JsonNode json ? json : Json.parse(new byte[0]);
            if (!body.has("restored")) {
                throw ControlApiException.unavailable("queue " + queue.queue() + " did not accept the messages: "
                        + body.path("reason").asString("no response"));
            }
            if (offset + PART_BYTES >= bodyBytes) {
                return body.path("restored").asLong();
            }
        }
    }

    @FunctionalInterface
    private interface DiskOperation<T> {
        T run() throws IOException;
    }

    /** Runs a disk read. Responds with 404 if another command has restored or discarded the messages meanwhile. */
    private <T> T readFromDisk(ControlRequest request, DiskOperation<T> operation) {
        try {
            return runOnDisk(operation);
        } catch (ControlApiException e) {
            requireEntry(request);
            throw e;
        }
    }

    private static <T> T runOnDisk(DiskOperation<T> operation) {
        try {
            return operation.run();
        } catch (IOException e) {
            throw ControlApiException.badRequest(String.valueOf(e.getMessage()));
        }
    }
}
