package io.leveret.admin.policy;

import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Json;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.control.PolicyTie;
import io.leveret.model.control.PolicyUsage;
import io.leveret.model.view.PolicyView;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A row of the policy list, with the numbers of queues that the policy matches and applies to. */
public record PolicyRow(PolicyView policy, @Nullable PolicyUsage usage, String path) {

    /** A higher priority alone would replace the other policy, and could end its mirroring. */
    static final String TIE_ADVICE =
            "To put this policy on top and keep the other’s keys, give it inherit = true and a higher priority.";

    public record Entry(String key, String value) {}

    public String name() {
        return policy.name();
    }

    public List<Entry> definition() {
        return new TreeMap<>(policy.definition())
                .entrySet().stream().map(PolicyRow::entry).toList();
    }

    public String applied() {
        return usage == null ? Formats.UNKNOWN : "applies to " + Formats.number(usage.applied());
    }

    /** Returns the link to the queues that {@link #applied} counts, or null if there are none. */
    public @Nullable String queuesLink() {
        return usage == null || usage.applied() == 0 ? null : Paths.queuesWithPolicy(policy.vhost(), policy.name());
    }

    public String matched() {
        return usage == null ? "" : "matches " + Formats.number(usage.matched());
    }

    public boolean matchesNothing() {
        return usage != null && usage.matched() == 0 && policy.applyTo().endsWith("queues");
    }

    /** Whether the policy matches some queues, but is overridden by other policies on every one of them. */
    public boolean neverApplies() {
        return usage != null && usage.matched() > 0 && usage.applied() == 0;
    }

    public boolean isTied() {
        return usage != null && !usage.ties().isEmpty();
    }

    /** Describes each tie with a policy of equal priority, including which one wins and why. */
    public List<String> ties() {
        return usage == null
                ? List.of()
                : usage.ties().stream().map(this::describeTie).toList();
    }

    public String editLink() {
        return Paths.editPolicy(path, policy.vhost(), policy.name());
    }

    public String historyLink() {
        return Paths.history(path.equals("policies") ? "policy" : "operator policy", policy.vhost(), policy.name());
    }

    private String describeTie(PolicyTie tie) {
        String description = "with " + tie.with() + " on " + Formats.count(tie.queues(), "queue") + "; " + tie.applies()
                + " applies, its name sorts first";
        return tie.applies().equals(policy.name()) ? description : description + ". " + TIE_ADVICE;
    }

    private static Entry entry(Map.Entry<String, Object> entry) {
        Object value = entry.getValue();
        return new Entry(entry.getKey(), value instanceof String text ? text : Json.serialize(value));
    }
}
