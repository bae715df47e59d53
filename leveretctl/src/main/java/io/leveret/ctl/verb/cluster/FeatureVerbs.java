package io.leveret.ctl.verb.cluster;

import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Listing;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.Verb;
import io.leveret.ctl.verb.health.HealthVerbs;
import io.leveret.model.api.ClusterOperations;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/** The commands for feature flags. */
public final class FeatureVerbs {
    private static final Set<String> COLUMNS = Set.of("name", "state", "stability", "provided_by", "desc", "doc_url");

    private FeatureVerbs() {}

    public static List<Verb> all() {
        return List.of(
                Verb.of(
                                "enable_feature_flag",
                                Group.FEATURE_FLAGS,
                                "Enables a feature flag, or names the nodes that are too old for it",
                                FeatureVerbs::enable)
                        .withArguments("<all | feature_flag>")
                        .withOptions(Option.ignored("--experimental", "").withAlias("-e")),
                Verb.of(
                                "list_deprecated_features",
                                Group.FEATURE_FLAGS,
                                "Lists deprecated features: there are none",
                                FeatureVerbs::listDeprecated)
                        .withColumns(List.of("name", "deprecation_phase", "provided_by", "desc", "doc_url"))
                        .withOptions(Option.flag("--used", "Lists only those in use")),
                Verb.of(
                        "check_if_any_deprecated_features_are_used",
                        Group.MONITORING,
                        "Always passes: Leveret deprecates nothing",
                        call -> HealthVerbs.printPassed(
                                call,
                                "Checking if any deprecated features are used ...",
                                "Cluster reported no deprecated features in use")),
                Verb.of("list_feature_flags", Group.FEATURE_FLAGS, "Lists feature flags", FeatureVerbs::list)
                        .withColumns(COLUMNS));
    }

    private static void list(Invocation call) {
        Listing listing = new Listing(call, Listing.requestedColumns(call, List.of("name", "state"), COLUMNS));
        JsonNode flags = call.send(ClusterOperations.LIST_FEATURES.at());
        call.printInfo("Listing feature flags ...");
        listing.addAll(flags).printStream();
    }

    private static void listDeprecated(Invocation call) {
        call.announce("Listing deprecated features" + (call.has("used") ? " in use" : "") + " ...");
        new Listing(call, List.of()).printStream();
    }

    private static void enable(Invocation call) {
        String name = call.arg(0);
        boolean isAll = name.equals("all");
        List<JsonNode> flags = call.send(ClusterOperations.LIST_FEATURES.at()).values().stream()
                .filter(flag -> isAll || flag.path("name").asString("").equals(name))
                .toList();
        call.printInfo(isAll ? "Enabling all feature flags ..." : "Enabling feature flag \"" + name + "\" ...");
        if (!isAll && flags.isEmpty()) {
            throw CtlException.error(CtlException.USAGE, "This feature flag is not supported by node " + call.node());
        }
        for (JsonNode flag : flags) {
            if (!flag.path("state").asString("").equals("enabled")) {
                call.send(ClusterOperations.ENABLE_FEATURE.at(flag.path("name").asString("")));
            }
        }
    }
}
