package io.leveret.admin.overview;

import io.leveret.admin.web.page.PageFrame;
import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.problem.AffectedObject;
import io.leveret.model.problem.ObjectType;
import io.leveret.model.problem.Problem;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.view.DiagnosisKind;
import io.leveret.model.view.SafetyReason;
import io.leveret.model.view.SilenceKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A link or button that resolves a problem. It is offered only to users whose tags allow it.
 *
 * @param fields the fields that a button posts to {@code path}; empty for a link
 */
public record Remedy(String label, String path, Map<String, String> fields) {
    /** Returns the remedies that apply to all objects of a problem together. */
    static List<Remedy> forAll(Problem problem, PageFrame frame) {
        if (problem.hasKind(ProblemKind.QUEUE_NOT_MIRRORED) && frame.isPolicymaker()) {
            return List.of(link("Add a policy", "/policies#edit"));
        } else if (!frame.isAdministrator()) {
            return List.of();
        } else if (problem.hasKind(ProblemKind.LEADERS_UNBALANCED)) {
            return List.of(
                    new Remedy("Rebalance leaders…", "/cluster", Map.of("do", "rebalance", "leaders_only", "on")));
        } else if (problem.hasKind(ProblemKind.NODE_DRAINED)) {
            return List.of(link("Revive…", "/maintenance"));
        }
        boolean needsSync = problem.objects().stream()
                .anyMatch(object -> SafetyReason.NOT_SYNCHRONISED.word().equals(object.reason()));
        return needsSync
                ? List.of(new Remedy("Synchronise now", "/synchronise", Map.of("in", frame.vhost())))
                : List.of();
    }

    static List<Remedy> forObject(@Nullable ProblemKind kind, AffectedObject object, PageFrame frame) {
        String vhost = object.vhost();
        if (kind == null || vhost == null) {
            return List.of();
        }
        String name = object.name().isEmpty() ? Formats.DEFAULT_EXCHANGE : object.name();
        boolean isExchange = object.hasType(ObjectType.EXCHANGE);
        boolean exists = isExchange || object.hasType(ObjectType.QUEUE);
        String page = ProblemLinks.toObject(kind, object, frame);
        List<Remedy> remedies = new ArrayList<>();
        switch (kind) {
            case QUEUE_PAUSED ->
                remedies.add(new Remedy("Resume deliveries", "/queue/resume", Map.of("in", vhost, "name", name)));
            case STUCK_CONSUMER -> remedies.add(link("Find the consumer", page + "#consumers"));
            case UNROUTABLE -> remedies.add(link("Bindings", Paths.exchange(vhost, name)));
            case REDELIVERY_LOOP -> {
                if (frame.isPolicymaker()) {
                    remedies.add(link("Add retries", Paths.addRetries(vhost, name)));
                }
            }
            case BRIDGE_DOWN, BRIDGE_BLOCKED -> {
                if (page != null) {
                    remedies.add(link("Repair it", page));
                }
            }
            case DISCARDING, QUEUE_FULL, DEAD_LETTERS_BLOCKED -> {
                if (frame.isPolicymaker()) {
                    remedies.add(link("Review its settings", Paths.queue(vhost, name) + "#pol-h"));
                }
            }
            case MESSAGES_LOST, LARGE_DISCARD, RECENT_DISCARDS -> remedies.add(acknowledge(object, ""));
            case MESSAGES_REMOVED -> {
                if (object.reason() != null) {
                    remedies.add(acknowledge(object, object.reason()));
                }
            }
            default -> {}
        }
        DiagnosisKind silence = kind.silence();
        if (silence != null && exists) {
            String word = SilenceKind.of(silence, object.reason()).word();
            remedies.add(link("This is expected", Paths.silence(vhost, name, word)));
        }
        return remedies;
    }

    /** An empty reason stands for all reasons, which the evidence of an object lists. */
    private static Remedy acknowledge(AffectedObject object, String reason) {
        String vhost = String.valueOf(object.vhost());
        return new Remedy(
                "Acknowledge",
                "/discards/acknowledge",
                Map.of("in", vhost, "name", object.name(), "type", object.type(), "reason", reason));
    }

    private static Remedy link(String label, String path) {
        return new Remedy(label, path, Map.of());
    }
}
