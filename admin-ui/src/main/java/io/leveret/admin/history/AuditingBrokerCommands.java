package io.leveret.admin.history;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.BrokerUnavailableException;
import io.leveret.admin.cluster.Caller;
import io.leveret.admin.cluster.ClusterCache;
import io.leveret.admin.cluster.ClusterClock;
import io.leveret.admin.cluster.CommandResponse;
import io.leveret.admin.cluster.NodeClient;
import io.leveret.admin.cluster.UnknownOutcomeException;
import io.leveret.admin.web.text.Json;
import io.leveret.model.PasswordRedactor;
import io.leveret.model.api.Operation;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.timeline.TimelineEntry;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.annotation.Primary;
import org.springframework.dao.DataAccessException;
import org.springframework.stereotype.Component;
import org.springframework.transaction.TransactionException;
import tools.jackson.databind.JsonNode;

/**
 * Records every change in the history, before it is sent and again with its result. A row thus exists even if no node
 * records the change, because none is reachable or the node runs release 1.0.0. A database failure must not block an
 * operator, so it is only logged, and the change is applied unrecorded.
 */
@Component
@Primary
class AuditingBrokerCommands implements BrokerCommands {
    private static final Logger LOG = LoggerFactory.getLogger(AuditingBrokerCommands.class);

    private static final int MAX_JSON_CHARS = 200_000;
    private static final int MAX_REASON_CHARS = 2_000;

    private final NodeClient client;
    private final List<ClusterCache> caches;
    private final HistoryWriter writer;
    private final Caller caller;
    private final ClusterClock clock;

    AuditingBrokerCommands(
            NodeClient client, List<ClusterCache> caches, HistoryWriter writer, Caller caller, ClusterClock clock) {
        this.client = client;
        this.caches = List.copyOf(caches);
        this.writer = writer;
        this.caller = caller;
        this.clock = clock;
    }

    @Override
    public CommandResponse apply(Call<?> call) {
        String id = UUID.randomUUID().toString();
        Change change = recordStart(
                new Change(id, clock.instant(), caller.name(), caller.via(), describe(call), fetchState(call)));
        try {
            CommandResponse response = send(
                    call.withHeader(TimelineEntry.ID_HEADER, id).withHeader(TimelineEntry.VIA_HEADER, caller.via()));
            recordOutcome(change, Change.Outcome.DONE, null, fetchState(call));
            return response;
        } catch (BrokerRefusedException e) {
            recordOutcome(change, Change.Outcome.REFUSED, e.getMessage(), null);
            throw e;
        } catch (BrokerUnavailableException e) {
            recordOutcome(change, Change.Outcome.UNAVAILABLE, e.getMessage(), null);
            throw e;
        } catch (UnknownOutcomeException e) {
            recordOutcome(change, Change.Outcome.UNKNOWN, e.getMessage(), null);
            throw e;
        }
    }

    private static TimelineEntry.Action describe(Call<?> call) {
        return Objects.requireNonNull(call.operation().audit()).describe(call.variables(), field -> {
            JsonNode value = Json.toTree(call.body()).path(field);
            return value.isArray()
                    ? value.valueStream().map(JsonNode::asString).collect(Collectors.joining(", "))
                    : value.asString("");
        });
    }

    /** Sends the change and clears the caches, even on failure, because the change may still have been applied. */
    private CommandResponse send(Call<?> call) {
        try {
            return client.apply(call);
        } finally {
            caches.forEach(ClusterCache::clear);
        }
    }

    /** Returns the object's current definition as JSON, or null if it does not exist. */
    private @Nullable String fetchState(Call<?> call) {
        Operation<?> getter = call.operation().auditedState();
        if (getter == null) {
            return null;
        }
        try {
            JsonNode object = client.getIfSmall(getter.at(call.variables()).withoutStats(), MAX_JSON_CHARS)
                    .orElse(null);
            if (object == null) {
                return TimelineEntry.Result.NOT_STORED;
            }
            String text = Json.redactPasswords(object).toString();
            return text.length() > MAX_JSON_CHARS ? TimelineEntry.Result.NOT_STORED : text;
        } catch (BrokerRefusedException e) {
            return null;
        } catch (BrokerUnavailableException e) {
            return TimelineEntry.Result.NOT_STORED;
        }
    }

    private @Nullable Change recordStart(Change change) {
        try {
            writer.insert(change);
            return change;
        } catch (DataAccessException | TransactionException e) {
            LOG.error(
                    "The history database has failed. This change is not recorded: {} {} {}",
                    change.verb(),
                    change.kind(),
                    change.name(),
                    e);
            return null;
        }
    }

    private void recordOutcome(
            @Nullable Change change, Change.Outcome outcome, @Nullable String reason, @Nullable String after) {
        if (change == null) {
            return;
        }
        String redactedReason = reason == null ? null : truncate(PasswordRedactor.NOT_STORED.redact(reason));
        try {
            writer.complete(change.entryId(), row -> row.complete(outcome, redactedReason, after));
        } catch (DataAccessException | TransactionException e) {
            LOG.error(
                    "The history database has failed. The result of a change is not recorded: {} {}",
                    outcome,
                    Json.serialize(change.name()),
                    e);
        }
    }

    private static String truncate(String reason) {
        return reason.length() > MAX_REASON_CHARS ? reason.substring(0, MAX_REASON_CHARS) : reason;
    }
}
