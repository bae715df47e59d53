package io.leveret.ctl.verb;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.ControlClient.NodeResponse;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Listing;
import io.leveret.model.PercentEncoding;
import io.leveret.model.view.VerificationView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Runs the steps of {@code standby verify}, and prints their results. One thread. Bound: one row for each queue. */
final class StandbyVerification {
    private static final List<String> COLUMNS =
            List.of("vhost", "name", "result", "compared", "different", "missing", "extra", "skipped", "reason");
    private static final int DIFFERENT = 1;

    private final Invocation call;
    private final List<JsonNode> rows = new ArrayList<>();

    StandbyVerification(Invocation call) {
        this.call = call;
    }

    /** @param queue null for all */
    void run(List<String> vhosts, @Nullable String queue) {
        try {
            vhosts.forEach(each -> verify(each, queue));
        } catch (CtlException e) {
            if (!rows.isEmpty()) {
                new Listing(call, COLUMNS).addAll(rows).printList();
            }
            throw e;
        }
        if (queue != null && count(VerificationView.DELETED) == rows.size()) {
            throw CtlException.error(CtlException.DATA, "neither cluster has a replicated queue '" + queue + "'");
        }
        new Listing(call, COLUMNS).addAll(rows).printList();
        long different = count(VerificationView.DIFFERENT);
        long open = count(VerificationView.BEHIND) + count(VerificationView.UNVERIFIED);
        String ofAll = " of " + rows.size() + " queues";
        if (different > 0) {
            throw CtlException.error(
                    DIFFERENT,
                    "the copy differs from the active cluster in " + different + ofAll
                            + (open > 0 ? ", and " + open + " more could not be verified" : ""));
        } else if (open > 0) {
            throw CtlException.error(
                    CtlException.TIMED_OUT,
                    open + ofAll + " could not be verified. Run the command again when their reasons are gone");
        }
        long skipped = sum("skipped");
        call.say("Compared " + sum("compared") + " messages in " + rows.size() + " queues, and found no difference."
                + (skipped == 0 ? "" : " " + skipped + " more left their queues before they could be compared."));
    }

    private void verify(String vhost, @Nullable String queue) {
        call.say("Verifying virtual host '" + vhost + "' against the active cluster ...");
        Map<String, String> body = new HashMap<>();
        if (queue != null) {
            body.put("queue", queue);
        }
        int before = rows.size();
        long comparedBefore = sum("compared");
        while (true) {
            NodeResponse answer = call.client().ask("POST", PercentEncoding.path("standby", vhost, "verify"), body);
            if (answer.isMissing()) {
                throw CtlException.error(
                        CtlException.UNAVAILABLE,
                        "node " + call.node() + " runs an older release, which cannot verify. Upgrade all nodes first");
            }
            JsonNode step = ControlClient.accepted(answer).body();
            step.path("queues").forEach(each -> rows.add(((ObjectNode) each).put("vhost", vhost)));
            if (!step.has("cursor")) {
                return;
            }
            body.put("cursor", step.path("cursor").asString());
            int done = rows.size() - before;
            long compared = sum("compared")
                    - comparedBefore
                    + step.path("current").path("compared").asLong(0);
            call.say("  " + done + " of "
                    + Math.max(done, step.path("queues_total").asInt(0)) + " queues done, " + compared
                    + " messages compared");
        }
    }

    private long count(String result) {
        return rows.stream()
                .filter(each -> each.path("result").asString().equals(result))
                .count();
    }

    private long sum(String column) {
        return rows.stream().mapToLong(each -> each.path(column).asLong()).sum();
    }
}
