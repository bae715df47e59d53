package io.leveret.node.broker.definitions;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.leveret.model.QueueName;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.Creator;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.DefinitionChange.SetFeatureFlag;
import io.leveret.node.broker.definitions.DefinitionChange.SetMigration;
import io.leveret.node.broker.definitions.DefinitionChange.SetRelease;
import io.leveret.node.broker.definitions.DefinitionChange.SetVhostSettings;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import java.io.IOException;
import java.io.InputStream;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Release 0.3.0 has written {@code definitions-0.3.0.hex}. Each line has a change, its outcome there, and the image after it.
 */
class InternalStateTest {
    private static final VhostName V = new VhostName("v");
    private static final HexFormat HEX = HexFormat.of();

    private record Line(String change, String outcome, String image) {}

    private static List<Line> lines() throws IOException {
        try (InputStream file = InternalStateTest.class.getResourceAsStream("definitions-0.3.0.hex")) {
            return new String(Objects.requireNonNull(file).readAllBytes(), US_ASCII)
                    .lines()
                    .map(line -> line.split(" "))
                    .map(words -> new Line(words[0], words[1], words[2]))
                    .toList();
        }
    }

    private static DefinitionChange change(String hex) {
        return ChangeCodec.read(new RecordReader(HEX.parseHex(hex)));
    }

    private static DefinitionsImage image(String hex) {
        return ImageCodec.read(new RecordReader(HEX.parseHex(hex)));
    }

    private static String hex(DefinitionChange change) {
        RecordWriter out = new RecordWriter();
        ChangeCodec.write(out, change);
        return HEX.formatHex(out.toByteArray());
    }

    private static String hex(DefinitionsImage image) {
        RecordWriter out = new RecordWriter();
        ImageCodec.write(out, image);
        return HEX.formatHex(out.toByteArray());
    }

    /** So the two releases can be one cluster, and a node can go back. */
    @Test
    void theLogOfTheLastReleaseGivesTheSameOutcomesAndBytes() throws IOException {
        DefinitionsImage image = DefinitionsImage.EMPTY;
        Set<Class<?>> kinds = new HashSet<>();
        for (Line each : lines()) {
            DefinitionChange change = change(each.change());
            DefinitionChange.AppliedChange applied = change.applyTo(image);
            image = applied.image();
            kinds.add(change.getClass());

            assertThat(hex(change)).isEqualTo(each.change());
            assertThat(applied.outcome().kind().name()).as("%s", change).isEqualTo(each.outcome());
            assertThat(hex(image)).as("after %s", change).isEqualTo(each.image());
            assertThat(hex(image(each.image()))).isEqualTo(each.image());
        }
        kinds.add(DefinitionChange.SetReplication.class); // newer, and behind a feature flag
        assertThat(kinds).contains(DefinitionChange.Internal.class.getPermittedSubclasses());
    }

    @Test
    void aSnapshotOfTheLastReleaseHasTypedStateAndInternalQueues() throws IOException {
        DefinitionsImage image = image(lines().stream()
                .map(Line::image)
                .max(Comparator.comparing(String::length))
                .orElseThrow());

        assertThat(image.internal().featureFlags()).containsExactly("queue_backup");
        assertThat(image.internal().releases())
                .isEqualTo(Map.of(
                        "a", new InternalState.Release("0.3.0", 1, List.of("queue_backup", "node_renaming"), null)));
        assertThat(image.internal().migration())
                .isEqualTo(new Migration(
                        "http://u:p@old",
                        List.of("amqp://u:p@old"),
                        false,
                        List.of("^q"),
                        7,
                        List.of(Map.of("name", "held")),
                        null));
        assertThat(image.vhostSettings(V)).isEqualTo(new VhostSettings(true, "quorum"));
        assertThat(image.globalParameters()).containsOnlyKeys("a", "z");
        assertThat(image.parameters(V))
                .extracting(ParameterDefinition::component)
                .containsExactly("vhost-limits");
        assertThat(image.internalQueues(V)).containsOnlyKeys("amq.delayed.e", "amq.standby");
        assertThat(image.queues(V)).containsOnlyKeys("a", "marked");
    }

    @Test
    void aQueueThatAClientHasMarkedAsADelayQueueObeysPoliciesAndKeepsItsMirrors() {
        QueueDefinition marked = new QueueDefinition(
                new QueueName(V, "marked"), true, false, false, Map.of(DelayQueue.MARKER_ARGUMENT, true));
        PolicyDefinition cap = new PolicyDefinition(V, "cap", "", ApplyTo.ALL, 0, Map.of("max-length", 1L));

        EffectivePolicy policy = new PolicyMatcher(List.of(), List.of(cap)).forQueue(marked);

        assertThat(policy.operatorPolicy()).isEqualTo("cap");
        assertThat(policy.mirroring()).isEqualTo(MirroringPolicy.ofQuorumQueue(marked.arguments()));
    }

    @Test
    void theAuthorOfAMigrationIsStored() {
        DefinitionChange change = new SetMigration(
                new Migration("s", List.of(), true, List.of(), 1, List.of(), new Creator(new UserName("ann"))));
        assertThat(change(hex(change))).isEqualTo(change);
    }

    @Test
    void theGrantOfAnExternalAuthorIsStored() {
        UserName ann = new UserName("ann");
        Creator ofMigration = new Creator(ann, new Creator.Grant("ldap", List.of("administrator"), List.of()));
        Creator ofShovel = new Creator(ann, new Creator.Grant("oauth2", List.of("policymaker"), List.of("read:v/q")));
        for (DefinitionChange each : List.of(
                new SetMigration(new Migration("s", List.of(), true, List.of(), 1, List.of(), ofMigration)),
                new DefinitionChange.PutParameter(
                        new ParameterDefinition(new VhostName("v"), "shovel", "s", Map.of(), ofShovel)))) {
            assertThat(change(hex(each))).isEqualTo(each);
        }
    }

    @Test
    void anyValueThatAUserHasStoredUnderAReservedNameCanBeRead() {
        for (Object odd :
                List.of(5, "", List.of(1), Map.of("held", List.of(1), "boot", "x", "author", "x".repeat(300)))) {
            assertThat(InternalStateCodec.decodeGlobal("leveret-feature:", odd)).isInstanceOf(SetFeatureFlag.class);
            assertThat(InternalStateCodec.decodeGlobal("leveret-release:", odd)).isInstanceOf(SetRelease.class);
            assertThat(InternalStateCodec.decodeGlobal("leveret-migration", odd))
                    .isInstanceOf(SetMigration.class);
            assertThat(InternalStateCodec.decodePut(
                            new ParameterDefinition(V, "vhost-settings", "settings", odd, null)))
                    .isInstanceOf(SetVhostSettings.class);
        }
    }

    @Test
    void noChangeOfAParameterCanImitateOneOfTheInternalState() {
        for (String name : List.of("leveret-feature:x", "leveret-release:x", "leveret-migration")) {
            assertThatIllegalArgumentException().isThrownBy(() -> new DefinitionChange.PutGlobalParameter(name, true));
            assertThatIllegalArgumentException().isThrownBy(() -> new DefinitionChange.DeleteGlobalParameter(name));
        }
        ParameterDefinition settings = new ParameterDefinition(V, "vhost-settings", "settings", Map.of(), null);
        assertThatIllegalArgumentException().isThrownBy(() -> new DefinitionChange.PutParameter(settings));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new DefinitionChange.DeleteParameter(V, "vhost-settings", "settings"));
    }
}
