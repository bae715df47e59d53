package io.leveret.ctl.verb;

import io.leveret.ctl.client.CtlFailure;
import io.leveret.ctl.command.Call;
import io.leveret.ctl.command.Help;
import io.leveret.ctl.command.Verb;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The list of commands, in the order of the help text. */
public final class Verbs {
    public static final List<Verb> ALL = Stream.of(
                    List.of(new Verb(
                            "help",
                            "Help",
                            "Displays usage information for a command",
                            "(<command> | --list-commands)",
                            List.of("--list-commands"),
                            0,
                            1,
                            Verbs::help)),
                    NodeVerbs.version(),
                    NodeVerbs.nodes(),
                    ProcessVerbs.all(),
                    NodeVerbs.cluster(),
                    MemberVerbs.all(),
                    SetAsideVerbs.all(),
                    QueueVerbs.replication(),
                    UserVerbs.all(),
                    PermissionVerbs.all(),
                    ListingVerbs.all(),
                    HealthVerbs.all(),
                    ListenerVerbs.all(),
                    LoginVerbs.all(),
                    LogVerbs.all(),
                    ThreadVerbs.all(),
                    MachineVerbs.all(),
                    ParameterVerbs.all(),
                    ShovelVerbs.all(),
                    FederationVerbs.all(),
                    MigrateVerb.all(),
                    StandbyVerbs.all(),
                    PolicyVerbs.all(),
                    VhostVerbs.all(),
                    NodeVerbs.settings(),
                    UnsupportedVerbs.algorithms(),
                    DefinitionVerbs.all(),
                    BackupVerbs.all(),
                    FeatureVerbs.all(),
                    ConnectionVerbs.all(),
                    ListenerVerbs.operations(),
                    QueueVerbs.queues(),
                    QuorumVerbs.all(),
                    PluginVerbs.all(),
                    UpgradeVerbs.all(),
                    SupportVerbs.reports(),
                    SupportVerbs.formalities(),
                    NodeVerbs.deprecated(),
                    UnsupportedVerbs.all())
            .flatMap(List::stream)
            .toList();

    private static final double NEAR = 0.85;

    private Verbs() {}

    private static void help(Call call) {
        if (call.has("list-commands")) {
            call.print(Help.commands(ALL));
            return;
        }
        if (call.arguments().isEmpty()) {
            call.print(Help.overview(call.program(), ALL));
            return;
        }
        Verb verb = find(call.argument(0));
        if (verb == null) {
            throw CtlFailure.error(CtlFailure.USAGE, "\nCommand '" + call.argument(0) + "' not found.");
        }
        call.print(Help.of(verb, call.program()));
    }

    public static @Nullable Verb find(String name) {
        return ALL.stream().filter(verb -> verb.name().equals(name)).findFirst().orElse(null);
    }

    /** The command with the most similar name, or null when none is similar enough. */
    public static @Nullable String nearest(String name) {
        String best = null;
        double bestLikeness = NEAR;
        for (Verb verb : ALL) {
            int longer = Math.max(verb.name().length(), name.length());
            double likeness = 1.0 - (double) edits(verb.name(), name) / longer;
            if (likeness > bestLikeness) {
                bestLikeness = likeness;
                best = verb.name();
            }
        }
        return best;
    }

    /** The Levenshtein distance of two texts. */
    private static int edits(String a, String b) {
        int[] row = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int changed = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(changed, Math.min(row[j], row[j - 1]) + 1);
            }
        }
        return row[b.length()];
    }
}
