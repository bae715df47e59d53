package io.leveret.admin.history;

import io.leveret.admin.web.page.DeletionLog;
import java.util.List;
import java.util.Optional;
import org.springframework.dao.DataAccessException;
import org.springframework.data.domain.Limit;
import org.springframework.stereotype.Component;

/** Reads the recorded changes, for the management UI. */
@Component
public class History implements DeletionLog {
    private final ChangeRepository changes;

    History(ChangeRepository changes) {
        this.changes = changes;
    }

    /** The last changes, the newest first. */
    public List<ChangeRow> newest(int count) {
        return changes.findAllByOrderByIdDesc(Limit.of(count)).stream()
                .map(ChangeRow::new)
                .toList();
    }

    /** The last changes of one object, the newest first. */
    public List<ChangeRow> of(String kind, String vhost, String name, int count) {
        return changes.findByKindAndVhostAndNameOrderByIdDesc(kind, vhost, name, Limit.of(count)).stream()
                .map(ChangeRow::new)
                .toList();
    }

    @Override
    public Optional<String> lastDeletion(String kind, String vhost, String name) {
        try {
            return of(kind, vhost, name, 1).stream()
                    .filter(row -> row.isDone() && row.change().verb().equals("delete"))
                    .map(row -> "It was deleted at " + row.when() + " UTC by " + row.who() + ".")
                    .findFirst();
        } catch (DataAccessException broken) {
            // The page says what is missing all the same.
            return Optional.empty();
        }
    }
}
