package io.leveret.admin.history;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.BrokerUnavailableException;
import io.leveret.admin.cluster.Caller;
import io.leveret.admin.cluster.ClusterCache;
import io.leveret.admin.cluster.CommandResponse;
import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.cluster.Mutation;
import io.leveret.admin.cluster.NodeClient;
import io.leveret.admin.cluster.UnknownOutcomeException;
import io.leveret.admin.web.text.Json;
import io.leveret.model.timeline.TimelineEntry;
import java.time.Clock;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.annotation.Primary;
import org.springframework.dao.DataAccessException;
import org.springframework.stereotype.Component;
import org.springframework.transaction.TransactionException;
import tools.jackson.databind.JsonNode;

/**
 * Notes every change in the history: once before it is sent, and once with its result. So there is a row even if no node
 * records the change, because none is reached, or it runs release 1.0.0.
 *
 * <p>A failure of the history's database must not stop an operator. The change is then made without a record, and the
 * log says so.
 */
@Component
@Primary
class AuditingBrokerCommands implements BrokerCommands {
    private static final Logger LOG = LoggerFactory.getLogger(AuditingBrokerCommands.class);

    private static final int JSON_CHARS_MAX = 200_000;
    private static final int REASON_CHARS_MAX = 2_000;

    private final NodeClient nodes;
    private final List<ClusterCache> caches;
    private final HistoryWriter changes;
    private final Caller caller;
    private final Clock clock;

    AuditingBrokerCommands(
            NodeClient nodes, List<ClusterCache> caches, HistoryWriter changes, Caller caller, Clock clock) {
        this.nodes = nodes;
        this.caches = List.copyOf(caches);
        this.changes = changes;
        this.caller = caller;
        this.clock = clock;
    }

    @Override
    public CommandResponse apply(Mutation mutation) {
        String id = UUID.randomUUID().toString();
        Change change = saved(
                new Change(id, clock.instant(), caller.name(), caller.via(), mutation, present(mutation)), mutation);
        try {
            CommandResponse answer =
                    sent(mutation.header(TimelineEntry.ID_HEADER, id).header(TimelineEntry.VIA_HEADER, caller.via()));
            ended(change, Change.Outcome.DONE, null, present(mutation));
            return answer;
        } catch (BrokerRefusedException refused) {
            ended(change, Change.Outcome.REFUSED, refused.getMessage(), null);
            throw refused;
        } catch (BrokerUnavailableException unavailable) {
            ended(change, Change.Outcome.UNAVAILABLE, unavailable.getMessage(), null);
            throw unavailable;
        } catch (UnknownOutcomeException unknown) {
            ended(change, Change.Outcome.UNKNOWN, unknown.getMessage(), null);
            throw unknown;
        }
    }

    /** Clears the caches whatever the result is, because even a change without an answer may have been made. */
    private CommandResponse sent(Mutation mutation) {
        try {
            return nodes.apply(mutation);
        } finally {
            caches.forEach(ClusterCache::clear);
        }
    }

    /** The current definition of the object; null when it does not exist. */
    private @Nullable String present(Mutation mutation) {
        ControlPath readable = mutation.subject().readable();
        if (readable == null) {
            return null;
        }
        try {
            JsonNode object = nodes.getIfSmall(readable.withoutStatistics(), JSON_CHARS_MAX)
                    .orElse(null);
            if (object == null) {
                return TimelineEntry.Result.NOT_STORED;
            }
            PasswordRedactor.hideIn(object);
            String text = object.toString();
            return text.length() > JSON_CHARS_MAX ? TimelineEntry.Result.NOT_STORED : text;
        } catch (BrokerRefusedException absent) {
            return null;
        } catch (BrokerUnavailableException unknown) {
            return TimelineEntry.Result.NOT_STORED;
        }
    }

    private @Nullable Change saved(Change change, Mutation mutation) {
        try {
            changes.begin(change);
            return change;
        } catch (DataAccessException | TransactionException broken) {
            LOG.error(
                    "The history database has failed. This change is not recorded: {} {} {}",
                    mutation.verb(),
                    mutation.subject().kind(),
                    mutation.subject().name(),
                    broken);
            return null;
        }
    }

    private void ended(
            @Nullable Change change, Change.Outcome outcome, @Nullable String reason, @Nullable String after) {
        if (change == null) {
            return;
        }
        String shown = reason == null ? null : cut(PasswordRedactor.hiddenIn(reason));
        try {
            changes.end(change.entryId(), row -> row.ended(outcome, shown, after));
        } catch (DataAccessException | TransactionException broken) {
            LOG.error(
                    "The history database has failed. The result of a change is not recorded: {} {}",
                    outcome,
                    Json.text(change.name()),
                    broken);
        }
    }

    private static String cut(String reason) {
        return reason.length() > REASON_CHARS_MAX ? reason.substring(0, REASON_CHARS_MAX) : reason;
    }
}
