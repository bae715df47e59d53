package io.leveret.ctl.verb.bridge;

import io.leveret.ctl.client.ControlClient.Response;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Listing;
import io.leveret.model.api.StandbyOperations;
import io.leveret.model.view.VerificationView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Runs {@code passive verify} and prints the results. Holds one result row per queue. Not thread-safe. */
final class CopyVerification {
    private static final List<String> COLUMNS =
            List.of("vhost", "name", "result", "compared", "different", "missing", "extra", "skipped", "reason");
    private static final int EXIT_DIFFERENT = 1;

    private final Invocation call;
    private final List<JsonNode> rows = new ArrayList<>();

    CopyVerification(Invocation call) {
        this.call = call;
    }

    /** Verifies the given queue in each of the vhosts, or all queues if {@code queue} is null. */
    void run(List<String> vhosts, @Nullable String queue) {
        try {
            vhosts.forEach(vhost -> verify(vhost, queue));
        } catch (CtlException e) {
            if (!rows.isEmpty()) {
                new Listing(call, COLUMNS).addAll(rows).printList();
            }
            throw e;
        }
        if (queue != null && count(VerificationView.DELETED) == rows.size()) {
            throw CtlException.error(CtlException.DATA_ERROR, "neither cluster has a replicated queue '" + queue + "'");
        }
        new Listing(call, COLUMNS).addAll(rows).printList();
        long different = count(VerificationView.DIFFERENT);
        long unverified = count(VerificationView.BEHIND) + count(VerificationView.UNVERIFIED);
        String totalSuffix = " of " + rows.size() + " queues";
        if (different > 0) {
            throw CtlException.error(
                    EXIT_DIFFERENT,
                    "the copy differs from the active cluster in " + different + totalSuffix
                            + (unverified > 0 ? ", and " + unverified + " more could not be verified" : ""));
        } else if (unverified > 0) {
            throw CtlException.error(
                    CtlException.TIMED_OUT,
                    unverified + totalSuffix
                            + " could not be verified. Run the command again when their reasons are gone");
        }
        long skipped = sum("skipped");
        call.printInfo("Compared " + sum("compared") + " messages in " + rows.size()
                + " queues, and found no difference."
                + (skipped == 0 ? "" : " " + skipped + " more left their queues before they could be compared."));
    }

    private void verify(String vhost, @Nullable String queue) {
        call.printInfo("Verifying virtual host '" + vhost + "' against the active cluster ...");
        Map<String, String> body = new HashMap<>();
        if (queue != null) {
            body.put("queue", queue);
        }
        int rowsBefore = rows.size();
        long comparedBefore = sum("compared");
        while (true) {
            Response response = call.request(StandbyOperations.VERIFY.at(vhost).withBody(body));
            JsonNode step = response.bodyOrThrow(
                    "node " + call.node() + " runs an older release, which cannot verify. Upgrade all nodes first");
            step.path("queues").forEach(row -> rows.add(((ObjectNode) row).put("vhost", vhost)));
            if (!step.has("cursor")) {
                return;
            }
            body.put("cursor", step.path("cursor").asString());
            int done = rows.size() - rowsBefore;
            long compared = sum("compared")
                    - comparedBefore
                    + step.path("current").path("compared").asLong(0);
            call.printInfo("  " + done + " of "
                    + Math.max(done, step.path("queues_total").asInt(0)) + " queues done, " + compared
                    + " messages compared");
        }
    }

    private long count(String result) {
        return rows.stream()
                .filter(row -> row.path("result").asString().equals(result))
                .count();
    }

    private long sum(String column) {
        return rows.stream().mapToLong(row -> row.path(column).asLong()).sum();
    }
}
