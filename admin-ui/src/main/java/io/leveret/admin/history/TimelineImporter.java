package io.leveret.admin.history;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.BrokerUnavailableException;
import io.leveret.model.api.PeerOperations;
import io.leveret.model.server.ConditionLog;
import io.leveret.model.timeline.TimelinePage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.annotation.Lazy;
import org.springframework.dao.DataAccessException;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.transaction.TransactionException;

/** Copies the cluster's event timeline to the local database, so that it is readable in an outage. Thread-safe. */
@Component
@Lazy(false)
class TimelineImporter {
    private static final Logger LOG = LoggerFactory.getLogger(TimelineImporter.class);
    private static final long POLL_INTERVAL_MILLIS = 10_000;

    /** Maximum wait for the lock, so that readers do not pile up behind an unresponsive node. */
    private static final long LOCK_TIMEOUT_SECONDS = 3;

    private final BrokerQueries queries;
    private final ConditionLog pruneFailure = new ConditionLog(LOG);
    private final ConditionLog copyFailure = new ConditionLog(LOG);
    private final HistoryWriter writer;
    private final ReentrantLock lock = new ReentrantLock();
    private String cursor = "";

    TimelineImporter(BrokerQueries queries, HistoryWriter writer) {
        this.queries = queries;
        this.writer = writer;
    }

    @Scheduled(initialDelay = POLL_INTERVAL_MILLIS, fixedDelay = POLL_INTERVAL_MILLIS)
    void poll() {
        catchUp();
        try {
            writer.prune();
            pruneFailure.resolve("The history is pruned again");
        } catch (DataAccessException | TransactionException e) {
            pruneFailure.report("Database error: cannot prune the timeline: {}", e.toString());
        }
    }

    /** Imports new entries. Returns true if the local copy has caught up with the node that was queried. */
    boolean catchUp() {
        try {
            if (!lock.tryLock(LOCK_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                return false;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
        try {
            importPages();
            copyFailure.resolve("The timeline is copied again");
            return true;
        } catch (BrokerUnavailableException | BrokerRefusedException e) {
            LOG.debug("The timeline cannot be read. Nodes of release 1.0.0 have none", e);
            return false;
        } catch (DataAccessException | TransactionException e) {
            copyFailure.report("Database error: cannot copy the timeline: {}", e.toString());
            return false;
        } finally {
            lock.unlock();
        }
    }

    private void importPages() {
        TimelinePage page;
        do {
            page = queries.get(PeerOperations.TIMELINE.at().with("after", cursor));
            if (!page.entries().isEmpty()) {
                writer.importEntries(page.entries());
            }
            cursor = page.next();
        } while (page.hasMore());
    }
}
