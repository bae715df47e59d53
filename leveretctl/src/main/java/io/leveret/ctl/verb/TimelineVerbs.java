package io.leveret.ctl.verb;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Listing;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import io.leveret.model.PercentEncoding;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/** The {@code timeline} command. */
final class TimelineVerbs {
    private static final String DEFAULT_COUNT = "50";
    private static final List<String> COLUMNS = List.of("time", "user", "via", "summary", "outcome", "reason");

    private TimelineVerbs() {}

    static List<Verb> all() {
        return List.of(Verb.of(
                        "timeline",
                        Group.CLUSTER,
                        "Lists the latest changes and events of the cluster, the newest last",
                        TimelineVerbs::list)
                .withOptions(
                        Option.withValue(
                                "--last", "<count>", "How many entries to list; " + DEFAULT_COUNT + " by default"),
                        Option.withValue(
                                "--kind", "<kind>", "Lists only one kind of object, such as policy, user or node")));
    }

    private static void list(Invocation call) {
        String query = "last=" + PercentEncoding.encode(call.options().getOrDefault("last", DEFAULT_COUNT)) + "&kind="
                + PercentEncoding.encode(call.options().getOrDefault("kind", ""));
        ControlClient.Response response = call.request("GET", "/timeline?" + query, null);
        if (response.isMissing()) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE, "timeline needs Leveret 1.1.0 or later on " + call.node());
        }
        ArrayNode entries = ValueFormatter.NODES.arrayNode();
        for (JsonNode entry : ControlClient.requireOk(response).body()) {
            entries.insert(0, entry);
        }
        call.printInfo("Listing the timeline of the cluster ...");
        new Listing(call, COLUMNS).addAll(entries).printStream();
    }
}
