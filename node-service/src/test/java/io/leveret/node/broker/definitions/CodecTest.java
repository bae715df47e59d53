package io.leveret.node.broker.definitions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.model.ExchangeName;
import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.BindingDefinition.Destination;
import io.leveret.model.definition.BindingDefinition.Kind;
import io.leveret.model.definition.Creator;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.PermissionDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.TopicPermissionDefinition;
import io.leveret.model.definition.UserDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.broker.diagnosis.ConsumerHistory;
import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.testing.SourceHash;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CodecTest {
    private static final VhostName V = new VhostName("v");
    private static final UserName U = new UserName("u");
    private static final QueueName Q = new QueueName(V, "q");
    private static final ExchangeName X = new ExchangeName(V, "x");
    private static final Map<String, Object> TABLE = Map.ofEntries(
            Map.entry("bool", true),
            Map.entry("bytes", new byte[] {1, -1}),
            Map.entry("byte", (byte) -3),
            Map.entry("short", (short) -300),
            Map.entry("int", 70_000),
            Map.entry("long", Long.MIN_VALUE),
            Map.entry("float", 1.5f),
            Map.entry("double", -2.5),
            Map.entry("decimal", new BigDecimal("12.345")),
            Map.entry("date", new Date(86_400_000)),
            Map.entry("text", "hä€"),
            Map.entry("list", Arrays.asList("a", null, List.of(1L))),
            Map.entry("table", Map.of("inner", Map.of("x", 1))));

    private static final List<DefinitionChange> PAUSES = List.of(
            new DefinitionChange.PauseQueue(Q, new QueuePause(1, 2)),
            new DefinitionChange.ResumeQueue(Q, new QueuePause(1, 3)),
            new DefinitionChange.ResumeQueue(Q, null));

    private static final Silence SILENCE = new Silence(new Silence.Key(V, false, "q", "k"), 1, 2, "n");
    private static final List<DefinitionChange> DIAGNOSIS_CHANGES = List.of(
            new DefinitionChange.PutSilence(SILENCE),
            new DefinitionChange.RecordConsumers(new TreeMap<>(Map.of(Q, ConsumerHistory.SUSTAINED))),
            new DefinitionChange.DeleteSilence(SILENCE.key()));

    private static final DefinitionChange POLICY_BATCH = new DefinitionChange.ReplacePolicies(List.of(
            new PolicyReplacement(true, null, new PolicyDefinition(V, "p", "", ApplyTo.ALL, 1, Map.of())),
            new PolicyReplacement(false, new PolicyDefinition(V, "p", "", ApplyTo.ALL, 1, Map.of()), null)));

    private static final List<DefinitionChange> CONDITIONAL_CHANGES = List.of(
            POLICY_BATCH,
            new DefinitionChange.DeleteQueueIfOwner(Q, null),
            new DefinitionChange.DeleteQueueIfOwner(Q, new QueueOwner(new NodeName("n"), 2, 9)),
            new DefinitionChange.DeleteParameterIfEqual(new ParameterDefinition(V, "shovel", "s", TABLE, null)));

    /** One change of each other kind. Each can be applied after the earlier ones. */
    private static List<DefinitionChange> changes() {
        BindingDefinition binding = new BindingDefinition(X, new Destination(Kind.QUEUE, "q"), "key", TABLE);
        PolicyDefinition policy = new PolicyDefinition(
                V, "p", "^q", ApplyTo.QUEUES, -1, Map.of("ha-mode", "nodes", "ha-params", List.of("a")));
        return List.of(
                new DefinitionChange.PutVhost(new VhostDefinition(V, "text", List.of("tag"))),
                new DefinitionChange.PutUser(new UserDefinition(U, "hash", "sha", List.of("administrator"))),
                new DefinitionChange.SetUserLimit(U, "max-connections", 3L),
                new DefinitionChange.PutPermission(new PermissionDefinition(U, V, "c", "w", "r")),
                new DefinitionChange.PutTopicPermission(new TopicPermissionDefinition(U, V, "amq.topic", "w", "r")),
                new DefinitionChange.PutPolicy(policy),
                new DefinitionChange.PutOperatorPolicy(policy),
                new DefinitionChange.PutParameter(
                        new ParameterDefinition(V, "shovel", "s", TABLE, new Creator(new UserName("u")))),
                new DefinitionChange.PutGlobalParameter(DefinitionsImage.CLUSTER_NAME, "rabbit@home"),
                new DefinitionChange.DeclareExchange(new ExchangeDefinition(X, "topic", true, false, true, TABLE)),
                new DefinitionChange.DeclareQueue(new QueueDefinition(Q, true, false, true, TABLE), null),
                new DefinitionChange.DeclareQueue(
                        new QueueDefinition(new QueueName(V, "mine"), false, true, false, Map.of()),
                        new QueueOwner(new NodeName("n"), 2, 9)),
                new DefinitionChange.Bind(binding),
                new DefinitionChange.Unbind(binding),
                new DefinitionChange.DeleteQueue(Q),
                new DefinitionChange.DeleteExchange(X, true),
                new DefinitionChange.DeleteLost(List.of(Q), List.of(X)),
                new DefinitionChange.DeleteGlobalParameter("g"),
                new DefinitionChange.DeleteParameter(V, "shovel", "s"),
                new DefinitionChange.DeleteOperatorPolicy(V, "p"),
                new DefinitionChange.DeletePolicy(V, "p"),
                new DefinitionChange.DeleteTopicPermission(U, V, null),
                new DefinitionChange.DeletePermission(U, V),
                new DefinitionChange.SetUserLimit(U, "max-connections", null),
                new DefinitionChange.DeleteUser(U),
                new DefinitionChange.DeleteVhost(V));
    }

    private static byte[] encoded(DefinitionChange change) {
        RecordWriter out = new RecordWriter();
        ChangeCodec.write(out, change);
        return out.toByteArray();
    }

    @Test
    void everyKindOfChangeIsDecodedAsItWasEncoded() {
        List<Class<?>> kinds = new ArrayList<>();
        for (DefinitionChange change : Stream.of(
                        changes(),
                        PAUSES,
                        CONDITIONAL_CHANGES,
                        DIAGNOSIS_CHANGES,
                        List.<DefinitionChange>of(new DefinitionChange.SetQueueExpiry(Q, 1)))
                .flatMap(List::stream)
                .toList()) {
            byte[] bytes = encoded(change);
            RecordReader in = new RecordReader(bytes);
            DefinitionChange back = ChangeCodec.read(in);
            in.expectEnd();
            assertThat(back).hasSameClassAs(change);
            assertThat(encoded(back)).isEqualTo(bytes);
            if (!kinds.contains(change.getClass())) {
                kinds.add(change.getClass());
            }
        }
        kinds.add(DefinitionChange.Internal.class); // see InternalStateTest
        kinds.add(DefinitionChange.Replicated.class); // see EpochRangesTest
        assertThat(kinds).containsExactlyInAnyOrder(DefinitionChange.class.getPermittedSubclasses());
    }

    @Test
    void silencesAndConsumerHistoriesHaveStableEncodingsAndEndWithTheirQueue() {
        String silence = "0176000171016b00000000000000010000000000000002016e";
        assertThat(DIAGNOSIS_CHANGES)
                .map(change -> HexFormat.of().formatHex(encoded(change)))
                .containsExactly("35" + silence, "37010176017102", "360176000171016b");
        DefinitionsImage image = DefinitionsImage.EMPTY;
        for (DefinitionChange change : Stream.concat(
                        changes().stream().limit(13), DIAGNOSIS_CHANGES.stream().limit(2))
                .toList()) {
            image = change.applyTo(image).image();
        }

        assertThat(HexFormat.of().formatHex(encoded(image))).startsWith("04").endsWith("01" + silence + "010176017102");
        DefinitionsImage decoded = ImageCodec.read(new RecordReader(encoded(image)));
        assertThat(decoded.silences(V).values()).containsExactly(SILENCE);
        assertThat(decoded.consumerHistory(Q)).isEqualTo(ConsumerHistory.SUSTAINED);
        assertThat(encoded(new DefinitionChange.DeleteQueue(Q).applyTo(decoded).image()))
                .startsWith(1);
    }

    @Test
    void policyBatchHasStableEncoding() {
        String policy = "0176017000000000000100";
        assertThat(HexFormat.of().formatHex(encoded(POLICY_BATCH)))
                .isEqualTo("3402010001" + policy + "0001" + policy + "00");
    }

    @Test
    void onlyAnImageWithAPauseHasTheNewVersion() {
        assertThat(PAUSES)
                .extracting(change -> HexFormat.of().formatHex(encoded(change)))
                .containsExactly(
                        "300176017100000000000000010000000000000002",
                        "31017601710100000000000000010000000000000003",
                        "310176017100");
        DefinitionsImage running = DefinitionsImage.EMPTY;
        for (DefinitionChange change : changes().subList(0, 13)) {
            running = change.applyTo(running).image();
        }
        DefinitionsImage paused = PAUSES.get(0).applyTo(running).image();

        assertThat(HexFormat.of().formatHex(encoded(paused)))
                .isEqualTo("03" + HexFormat.of().formatHex(encoded(running)).substring(2) + "00"
                        + "010176017100000000000000010000000000000002");
        assertThat(ImageCodec.read(new RecordReader(encoded(paused))).pause(Q)).isEqualTo(new QueuePause(1, 2));
        assertThat(PAUSES.get(1).applyTo(paused).outcome())
                .as("the end of a pause that has been replaced")
                .isEqualTo(Outcome.UNCHANGED);
        assertThat(encoded(PAUSES.get(2).applyTo(paused).image())).isEqualTo(encoded(running));
    }

    @Test
    void valuesKeepTheirTypes() {
        RecordWriter out = new RecordWriter();
        FieldValueCodec.writeTable(out, TABLE);
        Map<String, Object> back = FieldValueCodec.readTable(new RecordReader(out.toByteArray()));
        assertThat(back).usingRecursiveComparison().isEqualTo(TABLE);
        assertThat(back.get("byte")).isEqualTo((byte) -3);
        assertThat(back.get("short")).isEqualTo((short) -300);
    }

    @Test
    void theImageIsDecodedAsItWasEncodedAfterEveryChange() {
        DefinitionsImage image = DefinitionsImage.EMPTY;
        for (DefinitionChange change : changes()) {
            DefinitionChange.AppliedChange applied = change.applyTo(image);
            assertThat(applied.outcome().isRefused())
                    .as("%s", applied)
                    .isEqualTo(change instanceof DefinitionChange.DeleteGlobalParameter);
            image = applied.image();
            byte[] bytes = encoded(image);
            RecordReader in = new RecordReader(bytes);
            DefinitionsImage back = ImageCodec.read(in);
            in.expectEnd();
            assertThat(encoded(back)).isEqualTo(bytes);
        }
    }

    private static byte[] encoded(DefinitionsImage image) {
        RecordWriter out = new RecordWriter();
        ImageCodec.write(out, image);
        return out.toByteArray();
    }

    /**
     * Later releases must read the bytes of earlier ones. So if this test fails, add a new tag or version instead of
     * changing the golden file.
     */
    @Test
    void theBytesMatchTheGoldenFile() throws IOException {
        List<String> lines = new ArrayList<>();
        DefinitionsImage image = DefinitionsImage.EMPTY;
        for (DefinitionChange change : changes().subList(0, 13)) {
            lines.add(HexFormat.of().formatHex(encoded(change)));
            image = change.applyTo(image).image();
        }
        for (DefinitionChange change : changes().subList(13, changes().size())) {
            lines.add(HexFormat.of().formatHex(encoded(change)));
        }
        lines.add(HexFormat.of().formatHex(encoded(image)));
        try (InputStream golden = CodecTest.class.getResourceAsStream("definitions-v2.hex")) {
            assertThat(golden)
                    .as("golden file; expected content:%n%s", String.join("\n", lines))
                    .isNotNull();
            assertThat(new String(golden.readAllBytes(), java.nio.charset.StandardCharsets.US_ASCII).lines())
                    .containsExactlyElementsOf(lines);
        }
    }

    @Test
    void corruptBytesThrowOnlyTheExpectedException() {
        long seed = SourceHash.value();
        Random random = new Random(seed);
        List<byte[]> samples =
                new ArrayList<>(changes().stream().map(CodecTest::encoded).toList());
        for (int round = 0; round < 20_000; round++) {
            byte[] bytes = samples.get(random.nextInt(samples.size())).clone();
            for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            }
            byte[] cut = Arrays.copyOf(bytes, random.nextInt(bytes.length + 1));
            try {
                ChangeCodec.read(new RecordReader(random.nextBoolean() ? bytes : cut));
            } catch (CodecException expected) {
                continue;
            } catch (RuntimeException e) {
                throw new AssertionError("seed " + seed + " round " + round, e);
            }
        }
    }

    @Test
    void theChecksumDetectsAFlippedBit() {
        RecordWriter out = new RecordWriter();
        out.putText("text");
        byte[] sealed = out.finishWithChecksum();
        assertThat(RecordReader.ofChecksummed(sealed).getText()).isEqualTo("text");
        sealed[2] ^= 1;
        assertThatThrownBy(() -> RecordReader.ofChecksummed(sealed)).isInstanceOf(CodecException.class);
    }

    @Test
    void nestingIsBounded() {
        Object value = "end";
        for (int i = 0; i < 131; i++) {
            value = List.of(value);
        }
        Object deep = value;
        assertThatThrownBy(() -> FieldValueCodec.write(new RecordWriter(), deep))
                .isInstanceOf(CodecException.class);
        RecordWriter out = new RecordWriter();
        for (int i = 0; i < 131; i++) {
            out.putByte(13);
            out.putVarint(1);
        }
        out.putByte(0);
        assertThatThrownBy(() -> FieldValueCodec.read(new RecordReader(out.toByteArray())))
                .isInstanceOf(CodecException.class);
    }
}
