package io.leveret.admin.history;

import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiException;
import io.leveret.model.view.TimelineView;
import java.util.List;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;

/** Serves /api/timeline. */
@Api
class TimelineApi {
    /** Response header that is set if the result may be stale because no node could be reached. */
    private static final String STALE_HEADER = "Leveret-Stale";

    private final History history;

    TimelineApi(History history) {
        this.history = history;
    }

    @GetMapping("/timeline")
    ResponseEntity<Object> list(
            @RequestParam(defaultValue = "") String kind,
            @RequestParam(defaultValue = "") String vhost,
            @RequestParam(defaultValue = "") String name,
            @RequestParam(defaultValue = "200") String last,
            SignedInUser user) {
        if ((kind.isEmpty() && !name.isEmpty()) || (name.isEmpty() && !vhost.isEmpty())) {
            throw ApiException.badRequest("'vhost' needs 'name', and 'name' needs 'kind'");
        }
        History.Listing listing = history.listVisible(user, new History.Selection(kind, vhost, name), parseLimit(last));
        List<TimelineView> items = listing.rows().stream().map(ChangeRow::view).toList();
        return listing.isCurrent()
                ? ResponseEntity.ok(items)
                : ResponseEntity.ok().header(STALE_HEADER, "true").body(items);
    }

    private static int parseLimit(String last) {
        try {
            return TimelineView.last(last);
        } catch (IllegalArgumentException e) {
            throw ApiException.badRequest(String.valueOf(e.getMessage()));
        }
    }
}
