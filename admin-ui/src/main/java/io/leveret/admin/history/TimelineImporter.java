package io.leveret.admin.history;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.BrokerUnavailableException;
import io.leveret.admin.cluster.ControlPath;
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

/** Copies the cluster's timeline into the database, where it can be read while no node answers. Any thread. */
@Component
@Lazy(false)
class TimelineImporter {
    private static final Logger LOG = LoggerFactory.getLogger(TimelineImporter.class);
    private static final long EVERY_MILLIS = 10_000;

    /** Readers must not queue up behind a node that hangs. */
    private static final long WAIT_SECONDS_MAX = 3;

    private static final ControlPath PAGES = ControlPath.of("node", "timeline");

    private final BrokerQueries queries;
    private final HistoryWriter table;
    private final ReentrantLock copying = new ReentrantLock();
    private String cursor = "";

    TimelineImporter(BrokerQueries queries, HistoryWriter table) {
        this.queries = queries;
        this.table = table;
    }

    @Scheduled(initialDelay = EVERY_MILLIS, fixedDelay = EVERY_MILLIS)
    void follow() {
        catchUp();
        try {
            table.prune();
        } catch (DataAccessException | TransactionException broken) {
            LOG.warn("Database error: cannot prune the history: {}", broken.toString());
        }
    }

    /** @return whether the copy has all that a node knew at the call */
    boolean catchUp() {
        try {
            if (!copying.tryLock(WAIT_SECONDS_MAX, TimeUnit.SECONDS)) {
                return false;
            }
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return false;
        }
        try {
            copyPages();
            return true;
        } catch (BrokerUnavailableException | BrokerRefusedException noAnswer) {
            LOG.debug("The timeline cannot be read. Nodes of release 1.0.0 have none", noAnswer);
            return false;
        } catch (DataAccessException | TransactionException broken) {
            LOG.warn("Database error: cannot copy the timeline: {}", broken.toString());
            return false;
        } finally {
            copying.unlock();
        }
    }

    private void copyPages() {
        TimelinePage page;
        do {
            page = queries.get(PAGES.with("after", cursor), TimelinePage.class);
            if (!page.entries().isEmpty()) {
                table.copy(page.entries());
            }
            cursor = page.next();
        } while (page.hasMore());
    }
}
