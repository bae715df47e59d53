package io.leveret.node.control.resource.broker;

import io.leveret.model.PercentEncoding;
import io.leveret.model.QueueName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.view.SetAsideSummary;
import io.leveret.model.view.SetAsideView;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DelayQueue;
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

/**
 * Lists, restores and discards the messages that this node has set aside: see docs/operating/recovery.md. Only for the
 * operator.
 */
public final class SetAsideResource {
    private static final Logger LOG = LoggerFactory.getLogger(SetAsideResource.class);

    private static final int PART_BYTES = 16 << 20;

    private final ResourceContext resources;

    public SetAsideResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.addForOperator("GET", "node/process/set-aside", request -> HandlerResponse.of(views(resources)))
                .addForOperator("DELETE", "node/process/set-aside/{id}", this::discard)
                .addForOperator("POST", "node/set-aside/{id}/restore", this::restore);
    }

    public static SetAsideView view(SetAsideQueue kept) {
        QueueDefinition queue = kept.queue();
        return new SetAsideView(
                kept.id(),
                queue == null ? null : queue.name().vhost().value(),
                queue == null ? null : queue.name().value(),
                kept.messages(),
                kept.bytes(),
                Instant.ofEpochMilli(kept.sinceMillis())
                        .truncatedTo(ChronoUnit.SECONDS)
                        .toString(),
                kept.reason());
    }

    private static List<SetAsideView> views(ResourceContext resources) {
        return onDisk(resources.node().setAside()::list).stream()
                .map(SetAsideResource::view)
                .toList();
    }

    /** Null if the folder cannot be read: a status must answer all the same. */
    public static @Nullable SetAsideSummary summary(ResourceContext resources) {
        List<SetAsideQueue> all = resources.node().setAside().glance();
        return all == null
                ? null
                : SetAsideSummary.of(all.stream().map(SetAsideResource::view).toList());
    }

    private SetAsideStore folder() {
        return resources.node().setAside();
    }

    private SetAsideQueue find(ControlRequest request) {
        return onDisk(folder()::list).stream()
                .filter(each -> each.id().equals(request.part("id")))
                .findFirst()
                .orElseThrow(ControlApiException::notFound);
    }

    private HandlerResponse discard(ControlRequest request) {
        SetAsideQueue kept = find(request);
        delete(kept);
        LOG.warn("discard_set_aside: deleted {}", kept);
        return HandlerResponse.done();
    }

    private void delete(SetAsideQueue kept) {
        onDisk(() -> {
            folder().delete(kept);
            return true;
        });
    }

    /**
     * One step of a restore. The caller sends each answer as the next request.
     *
     * @param vhost with {@code name}: the queue to fill; null for the one that the messages came from
     * @param next null: the queue tells how many it has got already
     */
    record RestoreStep(
            @Nullable String vhost,
            @Nullable String name,
            SetAsideStore.@Nullable Cursor next,
            @Nullable Boolean done) {}

    private HandlerResponse restore(ControlRequest request) {
        SetAsideQueue kept = find(request);
        RestoreStep step = request.json(RestoreStep.class);
        QueuePlacement queue = target(kept, step, request.author());
        SetAsideStore.Cursor given = step.next();
        SetAsideStore.Cursor from =
                given != null ? given : reading(request, () -> folder().skip(kept, put(queue, kept, 1, List.of())));
        SetAsideStore.Page page = reading(request, () -> folder().read(kept, from));
        // The count of a queue begins again when it is purged or deleted.
        boolean isTaken = put(queue, kept, from.messages() + 1, page.messages())
                >= page.next().messages();
        boolean isDone = isTaken && page.messages().isEmpty();
        if (isDone) {
            delete(kept);
            LOG.info("restore_set_aside: restored {} to queue {}", kept, queue.queue());
        }
        return HandlerResponse.of(new RestoreStep(
                queue.queue().vhost().value(), queue.queue().value(), isTaken ? page.next() : null, isDone));
    }

    /** Declares the queue as it was, if it does not exist. */
    private QueuePlacement target(SetAsideQueue kept, RestoreStep step, String author) {
        QueueDefinition former = kept.queue();
        String vhost = step.vhost();
        String given = step.name();
        QueueName name =
                vhost != null && given != null ? QueueName.of(vhost, given) : former == null ? null : former.name();
        if (name == null) {
            throw ControlApiException.badRequest(
                    "the original queue of these messages is unknown. Name one with --queue");
        }
        MetadataStore store = resources.writable().store();
        ClusterImage image = Await.result(store.clusterUpToDate());
        if (image.placement(name) == null) {
            if (image.definitions().vhosts().get(name.vhost()) == null) {
                throw ControlApiException.badRequest("vhost '" + name.vhost()
                        + "' does not exist. Add it, or name another queue with --vhost and --queue");
            }
            if (former != null && DelayQueue.isOne(former)) {
                throw ControlApiException.badRequest(
                        "the messages belong to a delayed-message exchange that does not exist. Declare it first");
            }
            if (former == null || !former.name().equals(name)) {
                throw ControlApiException.badRequest("queue " + name + " does not exist. Declare it first");
            }
            try {
                Await.outcome(store.submit(new DefinitionChange.DeclareQueue(former, null), author));
            } catch (ControlApiException e) {
                // A client may have declared it meanwhile, with other arguments.
                if (store.cluster().placement(name) == null) {
                    throw e;
                }
            }
        }
        ClusterImage now = store.cluster();
        QueuePlacement queue = now.placement(name);
        if (queue == null || queue.leader() == null) {
            throw ControlApiException.unavailable("queue " + name + " has no leader");
        }
        QueueDefinition definition = now.definitions().queue(name);
        if (definition == null || !definition.isDurable() || definition.isExclusive()) {
            throw ControlApiException.badRequest("queue " + name
                    + " is exclusive or not durable, so it could lose the messages. Name another with --queue");
        }
        return queue;
    }

    /** Gives messages to the leader, as the restore of a backup does. @return how many of all the queue has got */
    private long put(QueuePlacement queue, SetAsideQueue kept, long first, List<SetAsideStore.StoredMessage> messages) {
        long restore = UUID.nameUUIDFromBytes((kept.id() + kept.sinceMillis()).getBytes(StandardCharsets.UTF_8))
                        .getLeastSignificantBits()
                >>> 2;
        QueueDefinition former = kept.queue();
        boolean isDelayed =
                former != null && DelayQueue.isOne(former) && former.name().equals(queue.queue());
        String path = PercentEncoding.path(
                "backup", queue.queue().vhost().value(), queue.queue().value(), "restore");
        // A large message is alone on its page.
        int bytes = messages.isEmpty() ? 0 : messages.get(0).message().body().length;
        for (int offset = 0; ; offset += PART_BYTES) {
            int from = offset;
            List<BackupMessage> parts = messages.stream()
                    .map(each -> BackupMessage.of(
                            each.message(), isDelayed ? each.deadlineMillis() : null, from, PART_BYTES))
                    .toList();
            HandlerResponse answer = resources
                    .cluster()
                    .forward(
                            Objects.requireNonNull(queue.leader()),
                            "POST",
                            path,
                            Json.bytes(new BackupResource.RestoreRequest(restore, first, parts)));
            JsonNode body = answer.body() instanceof JsonNode json ? json : Json.parse(new byte[0]);
            if (!body.has("restored")) {
                throw ControlApiException.unavailable("queue " + queue.queue() + " did not accept the messages: "
                        + body.path("reason").asString("no response"));
            }
            if (offset + PART_BYTES >= bytes) {
                return body.path("restored").asLong();
            }
        }
    }

    @FunctionalInterface
    private interface DiskOperation<T> {
        T run() throws IOException;
    }

    /** Not found if another command has restored or discarded the messages during the work. */
    private <T> T reading(ControlRequest request, DiskOperation<T> work) {
        try {
            return onDisk(work);
        } catch (ControlApiException e) {
            find(request);
            throw e;
        }
    }

    private static <T> T onDisk(DiskOperation<T> work) {
        try {
            return work.run();
        } catch (IOException e) {
            throw ControlApiException.badRequest(String.valueOf(e.getMessage()));
        }
    }
}
