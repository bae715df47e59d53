package io.leveret.admin.history;

import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiException;
import io.leveret.admin.web.page.PageQuery;
import io.leveret.model.timeline.TimelineQuery;
import io.leveret.model.view.TimelineView;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;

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
    ResponseEntity<Object> list(HttpServletRequest request, SignedInUser user) {
        History.Listing listing = history.listVisible(user, parseQuery(request), false);
        List<TimelineView> items = listing.rows().stream().map(ChangeRow::view).toList();
        return listing.isCurrent()
                ? ResponseEntity.ok(items)
                : ResponseEntity.ok().header(STALE_HEADER, "true").body(items);
    }

    private TimelineQuery parseQuery(HttpServletRequest request) {
        try {
            return history.parseQuery(PageQuery.of(request).parameters());
        } catch (IllegalArgumentException e) {
            throw ApiException.badRequest(String.valueOf(e.getMessage()));
        }
    }
}
