package io.leveret.ctl.verb;

import io.leveret.ctl.command.Verb;
import io.leveret.ctl.verb.access.AuthBackendVerbs;
import io.leveret.ctl.verb.access.LoginVerbs;
import io.leveret.ctl.verb.access.PermissionVerbs;
import io.leveret.ctl.verb.access.UserVerbs;
import io.leveret.ctl.verb.bridge.FederationVerbs;
import io.leveret.ctl.verb.bridge.MigrateVerb;
import io.leveret.ctl.verb.bridge.PassiveVerbs;
import io.leveret.ctl.verb.bridge.ShovelVerbs;
import io.leveret.ctl.verb.cluster.FeatureVerbs;
import io.leveret.ctl.verb.cluster.MemberVerbs;
import io.leveret.ctl.verb.cluster.NodeVerbs;
import io.leveret.ctl.verb.cluster.SetAsideVerbs;
import io.leveret.ctl.verb.cluster.StoreVerbs;
import io.leveret.ctl.verb.cluster.TimelineVerbs;
import io.leveret.ctl.verb.cluster.UpgradeVerbs;
import io.leveret.ctl.verb.definition.BackupVerbs;
import io.leveret.ctl.verb.definition.DefinitionVerbs;
import io.leveret.ctl.verb.definition.ParameterVerbs;
import io.leveret.ctl.verb.definition.PlanVerbs;
import io.leveret.ctl.verb.definition.PolicySearchVerbs;
import io.leveret.ctl.verb.definition.PolicyVerbs;
import io.leveret.ctl.verb.definition.VhostVerbs;
import io.leveret.ctl.verb.health.AlarmVerbs;
import io.leveret.ctl.verb.health.HealthVerbs;
import io.leveret.ctl.verb.health.ListenerVerbs;
import io.leveret.ctl.verb.health.ProblemVerbs;
import io.leveret.ctl.verb.health.SafetyVerbs;
import io.leveret.ctl.verb.health.ThresholdVerbs;
import io.leveret.ctl.verb.listing.ConnectionVerbs;
import io.leveret.ctl.verb.listing.ListingVerbs;
import io.leveret.ctl.verb.listing.MqttVerbs;
import io.leveret.ctl.verb.process.EvalVerbs;
import io.leveret.ctl.verb.process.LogVerbs;
import io.leveret.ctl.verb.process.MachineVerbs;
import io.leveret.ctl.verb.process.PluginVerbs;
import io.leveret.ctl.verb.process.ProcessVerbs;
import io.leveret.ctl.verb.process.ThreadVerbs;
import io.leveret.ctl.verb.queue.BrowseVerbs;
import io.leveret.ctl.verb.queue.DiagnosisVerbs;
import io.leveret.ctl.verb.queue.MoveVerbs;
import io.leveret.ctl.verb.queue.OutcomeVerbs;
import io.leveret.ctl.verb.queue.PauseVerbs;
import io.leveret.ctl.verb.queue.QueueVerbs;
import io.leveret.ctl.verb.queue.QuorumMemberVerbs;
import io.leveret.ctl.verb.queue.QuorumVerbs;
import io.leveret.ctl.verb.queue.RouteVerbs;
import io.leveret.ctl.verb.queue.SilenceVerbs;
import io.leveret.model.EditDistance;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Registry of all commands, in the order of the help text. Each new verb class must be added here. */
public final class Verbs {
    public static final List<Verb> ALL = Stream.of(
                    AlarmVerbs.all(),
                    AuthBackendVerbs.all(),
                    BackupVerbs.all(),
                    BrowseVerbs.all(),
                    ConnectionVerbs.all(),
                    DefinitionVerbs.all(),
                    PlanVerbs.all(),
                    DiagnosisVerbs.all(),
                    SilenceVerbs.all(),
                    MqttVerbs.all(),
                    EvalVerbs.all(),
                    FeatureVerbs.all(),
                    FederationVerbs.all(),
                    HealthVerbs.all(),
                    HelpVerbs.all(() -> Verbs.ALL),
                    ListenerVerbs.all(),
                    ListingVerbs.all(),
                    LogVerbs.all(),
                    LoginVerbs.all(),
                    MachineVerbs.all(),
                    MemberVerbs.all(),
                    MigrateVerb.all(),
                    MoveVerbs.all(),
                    NodeVerbs.all(),
                    OutcomeVerbs.all(),
                    ParameterVerbs.all(),
                    PauseVerbs.all(),
                    PermissionVerbs.all(),
                    PluginVerbs.all(),
                    PolicySearchVerbs.all(),
                    PolicyVerbs.all(),
                    ProblemVerbs.all(),
                    ProcessVerbs.all(),
                    QueueVerbs.all(),
                    QuorumMemberVerbs.all(),
                    QuorumVerbs.all(),
                    RouteVerbs.all(),
                    SafetyVerbs.all(),
                    TimelineVerbs.all(),
                    SetAsideVerbs.all(),
                    ShovelVerbs.all(),
                    PassiveVerbs.all(),
                    StoreVerbs.all(),
                    SupportVerbs.all(() -> Verbs.ALL),
                    ThreadVerbs.all(),
                    ThresholdVerbs.all(),
                    UnsupportedVerbs.all(),
                    UpgradeVerbs.all(),
                    UserVerbs.all(),
                    VhostVerbs.all())
            .flatMap(List::stream)
            .sorted(Comparator.comparing(Verb::group).thenComparing(Verb::name))
            .toList();

    private static final double MIN_SIMILARITY = 0.85;

    private Verbs() {}

    public static @Nullable Verb find(String name) {
        return Verb.find(ALL, name);
    }

    /** Returns the most similar command name, or null if none is similar enough. */
    public static @Nullable String findMostSimilar(String name) {
        String best = null;
        double bestSimilarity = MIN_SIMILARITY;
        for (Verb verb : ALL) {
            int maxLength = Math.max(verb.name().length(), name.length());
            double similarity = 1.0 - (double) EditDistance.between(verb.name(), name) / maxLength;
            if (similarity > bestSimilarity) {
                bestSimilarity = similarity;
                best = verb.name();
            }
        }
        return best;
    }
}
