package io.leveret.node.control.definitions;

import static io.leveret.node.broker.schedule.Changes.VHOST;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.settings.VhostDefaults;
import io.leveret.node.broker.schedule.Flags;
import io.leveret.node.broker.schedule.RandomTransition;
import io.leveret.node.broker.schedule.RecordingStore;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.spi.VhostInitializer;
import io.leveret.node.runtime.SecureRandomness;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks each state that the metadata passes through while a random file replaces random definitions. */
class IntermediateStatesTest {
    private static final int SEEDS = 60;

    private static LocalDefinitions target(RecordingStore recording) {
        return new LocalDefinitions(
                recording.store(), new VhostInitializer(null, VhostDefaults.parse("")), new SecureRandomness(), "");
    }

    private static byte[] export(RandomTransition transition) {
        return DefinitionsExport.toJson(transition.after(), "");
    }

    /** A restore, a migration and the definition sync of a standby are such imports. */
    @ParameterizedTest
    @EnumSource
    void anImport(Flags flags) {
        RecordingStore.forEachTransition(flags, SEEDS, transition -> {
            RecordingStore recording = new RecordingStore(transition.oldChanges());

            DefinitionsImport done = target(recording)
                    .planImport(DefinitionsFile.of(Json.parse(export(transition))), null)
                    .apply("author");

            assertThat(done.omissionReasons()).isEmpty();
            recording.check(transition);
            if (flags == Flags.ALL && !transition.isLarge()) {
                assertThat(recording.states()).hasSizeLessThanOrEqualTo(2);
            }
        });
    }

    @Test
    void theReportNamesQueuesThatMustPrecedeTheirPolicy() {
        RecordingStore recording = new RecordingStore(new RandomTransition(1, Flags.ALL, false).oldChanges());
        String queues = IntStream.range(0, 300)
                .mapToObj(i -> "{'name':'dlq" + i + "','durable':true}")
                .collect(Collectors.joining(","));
        String json = "{'queues':[" + queues + "],'policies':[{'name':'all','pattern':'.*','priority':99,"
                + "'definition':{'dead-letter-exchange':''}}]}";
        DefinitionsFile file = new DefinitionsFile(VHOST)
                .add("", Json.parse(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8)));
        DefinitionsImport plan = target(recording).planImport(file, null);

        plan.noteEarlyQueues(plan.changes().toList());

        assertThat(plan.report().remarks())
                .anyMatch(line -> line.contains("it and 299 more start under the old policies"));
    }

    @ParameterizedTest
    @EnumSource
    void aStart(Flags flags, @TempDir Path directory) {
        RecordingStore.forEachTransition(flags, SEEDS / 3, transition -> {
            RecordingStore recording = new RecordingStore(transition.oldChanges());
            try {
                StartupDefinitions.read(Files.write(directory.resolve("definitions.json"), export(transition)))
                        .load(target(recording));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            recording.check(transition);
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"RELEASE_1_3", "ALL"})
    void aPlanThatPrunes(Flags flags) throws GeneralSecurityException {
        Mac digest = Mac.getInstance("HmacSHA256");
        digest.init(new SecretKeySpec(new byte[32], "HmacSHA256"));
        RecordingStore.forEachTransition(flags, SEEDS, transition -> {
            RecordingStore recording = new RecordingStore(transition.oldChanges());
            DefinitionsFile file = DefinitionsFile.of(Json.parse(export(transition)));
            DefinitionsImport additions = target(recording).planImport(file, null);
            PrunePlanner pruning = new PrunePlanner(
                    file, additions, "policies,operator_policies,bindings,permissions,topic_permissions", null);
            DefinitionsReconciler reconciler = new DefinitionsReconciler(
                    recording.store(), additions, pruning, new QueuePruner(queue -> null, names -> List.of()));

            reconciler.plan(digest, after -> List.of());
            reconciler.apply("author", done -> {});

            recording.check(transition);
            assertThat(DefinitionsExport.toJson(recording.store().image(), ""))
                    .isEqualTo(DefinitionsExport.toJson(pruning.result(), ""));
            assertThat(recording.store().image().policies(VHOST))
                    .isEqualTo(transition.after().policies(VHOST));
        });
    }
}
