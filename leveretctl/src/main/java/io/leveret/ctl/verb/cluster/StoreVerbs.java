package io.leveret.ctl.verb.cluster;

import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Listing;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import io.leveret.model.api.NodeOperations;
import java.util.List;
import java.util.Map;

/** Commands for the metadata store and the statistics database. */
public final class StoreVerbs {
    private StoreVerbs() {}

    public static List<Verb> all() {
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
                                StoreVerbs::resetStats)
                        .withOptions(Option.flag("--all", "Resets those of all nodes")
                                .withAlias("-a")));
    }

    private static void printMetadataStore(Invocation call) {
        call.announce("Status of metadata store on node " + call.node() + " ...");
        Listing listing = new Listing(call, List.of("Metadata Store"));
        listing.add(Map.of("Metadata Store", ValueFormatter.toNode("raft")));
        listing.printList();
    }

    private static void resetStats(Invocation call) {
        call.printInfo(
                "Resetting statistics database " + (call.has("all") ? "in all nodes" : "on node " + call.node()));
        call.send(call.has("all") ? NodeOperations.RESET_ALL_STATS.at() : NodeOperations.RESET_STATS.at(call.node()));
    }
}
