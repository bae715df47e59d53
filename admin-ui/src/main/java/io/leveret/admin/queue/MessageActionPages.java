package io.leveret.admin.queue;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.ClusterClock;
import io.leveret.admin.web.form.FormAction;
import io.leveret.admin.web.form.InvalidFormFieldException;
import io.leveret.admin.web.page.NoAccessException;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.PercentEncoding;
import io.leveret.model.api.MessageOperations;
import io.leveret.model.control.MessageFilter;
import io.leveret.model.control.MoveRequest;
import io.leveret.model.view.MoveView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.ui.Model;
import org.springframework.util.MultiValueMap;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/**
 * Sends back, moves or deletes the messages that a user has chosen in the message browser. Each action starts as a dry
 * run, whose result the user confirms.
 */
@Page
class MessageActionPages {
    private static final String DRY_RUN_MISSING = "The dry run is no longer available. Choose the messages again.";
    private static final Duration MAX_DRY_RUN_AGE = Duration.ofHours(1);

    private final BrokerQueries queries;
    private final MessageBrowser browser;
    private final ClusterClock clock;

    MessageActionPages(BrokerQueries queries, MessageBrowser browser, ClusterClock clock) {
        this.queries = queries;
        this.browser = browser;
        this.clock = clock;
    }

    @PostMapping("/queue/messages")
    String startDryRun(
            @RequestParam String in,
            @RequestParam String name,
            @RequestParam MultiValueMap<String, String> form,
            @ModelAttribute("frame") PageFrame frame,
            RedirectAttributes flash) {
        NoAccessException.requireVhostAccess(frame.user(), in);
        Map<String, String> fields = form.toSingleValueMap();
        MessageFilter filter = MessageFilter.ALL;
        try {
            filter = SearchForm.toFilter(fields);
            MoveView dryRun = browser.startMove(in, name, toDryRun(fields, form.getOrDefault("id", List.of()), filter));
            return "redirect:" + reviewPath(in, name, dryRun.id())
                    + MessageListing.toSuffix(SearchForm.toFields(filter));
        } catch (IllegalArgumentException e) {
            flash.addFlashAttribute("refused", FormAction.toSentence(String.valueOf(e.getMessage())));
        } catch (BrokerRefusedException e) {
            flash.addFlashAttribute("refused", QueueActionPages.describeMoveRefusal(e));
        }
        return "redirect:" + MessageListing.link(in, name, SearchForm.toFields(filter));
    }

    private static MoveRequest toDryRun(Map<String, String> fields, List<String> ids, MessageFilter filter) {
        String action = fields.getOrDefault("do", "");
        String destination = action.equals(MoveRequest.MOVE) ? fields.getOrDefault("destination", "") : null;
        boolean isByFilter = "matching".equals(fields.get("scope"));
        if (isByFilter ? filter.isEmpty() : ids.isEmpty()) {
            throw new IllegalArgumentException("select at least one message, or search and choose all matches");
        }
        if (destination != null && destination.isEmpty()) {
            throw new IllegalArgumentException("name the queue to which the messages should move");
        }
        return new MoveRequest(
                action, destination, null, isByFilter ? null : ids, isByFilter ? filter : null, null, true);
    }

    @GetMapping("/queue/messages/review")
    String review(
            @RequestParam String in,
            @RequestParam String name,
            @RequestParam String move,
            @ModelAttribute("frame") PageFrame frame,
            Model model) {
        QueueActionPages.preparePage(in, name, frame, model);
        MoveView dryRun = findDryRun(in, name, move);
        MessageFilter filter = dryRun == null ? null : dryRun.request().filter();
        model.addAttribute("row", dryRun == null ? null : new MoveRow(in, dryRun))
                .addAttribute("problem", dryRun == null ? DRY_RUN_MISSING : null)
                .addAttribute(
                        "back",
                        MessageListing.link(
                                in,
                                name,
                                filter == null ? MessageListing.searchOf(frame) : SearchForm.toFields(filter)));
        return "queue/review";
    }

    @PostMapping("/queue/messages/review")
    String confirm(
            @RequestParam String in,
            @RequestParam String name,
            @RequestParam String move,
            @RequestParam(defaultValue = "") String rate,
            @ModelAttribute("frame") PageFrame frame,
            RedirectAttributes flash) {
        NoAccessException.requireVhostAccess(frame.user(), in);
        MoveView dryRun = findDryRun(in, name, move);
        if (dryRun == null || !new MoveRow(in, dryRun).isConfirmable()) {
            return "redirect:" + reviewPath(in, name, move);
        }
        try {
            MoveView started = browser.startMove(in, name, toConfirmed(dryRun, QueueActionPages.parseRate(rate)));
            return "redirect:" + Paths.moves(in, name) + "&started=" + PercentEncoding.encode(started.id());
        } catch (InvalidFormFieldException e) {
            flash.addFlashAttribute("refused", e.getMessage());
        } catch (BrokerRefusedException e) {
            flash.addFlashAttribute("refused", QueueActionPages.describeMoveRefusal(e));
        }
        return "redirect:" + reviewPath(in, name, move);
    }

    /** Returns the request that the dry run stands for, which excludes messages that arrived after it. */
    private static MoveRequest toConfirmed(MoveView dryRun, @Nullable Integer rate) {
        MoveRequest request = dryRun.request();
        Integer count = request.filter() == null
                ? request.count()
                : Integer.valueOf((int) Math.min(dryRun.moved(), Integer.MAX_VALUE));
        return new MoveRequest(
                request.action(),
                request.destination(),
                count,
                request.ids(),
                request.filter(),
                rate,
                false,
                request.lastId());
    }

    private @Nullable MoveView findDryRun(String vhost, String queue, String id) {
        List<MoveView> moves = queries.get(MessageOperations.MOVES.at(vhost, queue));
        return moves.stream()
                .filter(move -> move.id().equals(id)
                        && move.request().isDryRun()
                        && move.request().isSelective())
                .filter(dryRun -> dryRun.request().filter() == null || !isOutdated(dryRun, moves))
                .findFirst()
                .orElse(null);
    }

    /** Whether the messages that a filter matched may have left, so that a confirmation would take others. */
    private boolean isOutdated(MoveView dryRun, List<MoveView> moves) {
        return clock.millis() - dryRun.startedAtMillis() > MAX_DRY_RUN_AGE.toMillis()
                || moves.stream()
                        .anyMatch(move ->
                                !move.request().isDryRun() && move.startedAtMillis() >= dryRun.startedAtMillis());
    }

    private static String reviewPath(String vhost, String queue, String id) {
        return "/queue/messages/review?in=" + PercentEncoding.encode(vhost) + "&name=" + PercentEncoding.encode(queue)
                + "&move=" + PercentEncoding.encode(id);
    }
}
