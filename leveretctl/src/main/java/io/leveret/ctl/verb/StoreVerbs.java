package io.leveret.ctl.verb;

import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Listing;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import io.leveret.model.PercentEncoding;
import java.util.List;
import java.util.Map;

/** Commands for the metadata store and the statistics database. */
final class StoreVerbs {
    private StoreVerbs() {}

    static List<Verb> all() {
        return List.of(
                Verb.of(
                        "metadata_store_status",
                        Group.MONITORING,
                        "Names the metadata store; 'cluster_status' shows its members",
                        StoreVerbs::printMetadataStore),
                Verb.of(
                                "reset_stats_db",
                                Group.OPERATIONS,
                                "Resets the rates and samples of the node",
                                StoreVerbs::resetStatistics)
                        .withOptions(Option.flag("--all", "Resets those of all nodes")
                                .withAlias("-a")));
    }

    private static void printMetadataStore(Invocation invocation) {
        invocation.announce("Status of metadata store on node " + invocation.node() + " ...");
        Listing listing = new Listing(invocation, List.of("Metadata Store"));
        listing.add(Map.of("Metadata Store", ValueFormatter.toNode("raft")));
        listing.printList();
    }

    private static void resetStatistics(Invocation invocation) {
        invocation.printInfo("Resetting statistics database "
                + (invocation.has("all") ? "in all nodes" : "on node " + invocation.node()));
        invocation.call(
                "DELETE", invocation.has("all") ? "/reset" : PercentEncoding.path("reset", invocation.node()), null);
    }
}
