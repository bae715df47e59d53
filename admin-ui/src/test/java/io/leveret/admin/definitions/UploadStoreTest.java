package io.leveret.admin.definitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.definitions.Upload.Source;
import io.leveret.admin.definitions.Upload.Step;
import io.leveret.model.view.DefinitionsPlan;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class UploadStoreTest {
    private static final UploadResult RESULT = UploadResult.failed("refused");

    private final AtomicReference<Instant> now = new AtomicReference<>(Instant.EPOCH);
    private final UploadStore store = new UploadStore(((InstantSource) now::get).withZone(ZoneOffset.UTC));

    @Test
    void evictsTheOldestUploadsByNumberAndBySize() {
        for (int i = 0; i <= UploadStore.MAX_UPLOADS; i++) {
            run("small" + i, 1, () -> RESULT);
        }
        assertThat(find("small0")).isEmpty();
        assertThat(find("small1")).isPresent();

        run("large", UploadStore.MAX_TOTAL_BYTES / 2 + 1, () -> RESULT);
        run("larger", UploadStore.MAX_TOTAL_BYTES / 2 + 1, () -> RESULT);
        assertThat(find("large")).isEmpty();
        assertThat(find("larger")).isPresent();
    }

    @Test
    void countsTheLargePlanOfASmallFile() {
        var removal = new DefinitionsPlan.PlannedChange("remove", "queue", "/", "q", List.of());
        var removals = Collections.nCopies(UploadStore.MAX_TOTAL_BYTES / UploadResult.BYTES_PER_LINE / 2, removal);
        UploadResult plan =
                UploadResult.of(new DefinitionsPlan("1d", false, removals, List.of(), List.of(), List.of()));

        run("first", 1, () -> plan);
        run("second", 1, () -> plan);

        assertThat(find("first")).isEmpty();
        assertThat(find("second")).isPresent();
    }

    @Test
    void keepsAResultUntilItExpires() {
        run("a", 1, () -> RESULT);
        now.set(Instant.EPOCH.plus(UploadStore.RETENTION));
        assertThat(find("a")).isPresent();
        now.set(Instant.EPOCH.plus(UploadStore.RETENTION).plus(Duration.ofSeconds(1)));
        assertThat(find("a")).isEmpty();
    }

    @Test
    void startsOnlyOneStepFromTheSameState() {
        Upload planned = run("a", 1, () -> RESULT);
        assertThat(store.start(planned, planned.startStep(Step.APPLY), () -> RESULT))
                .isTrue();
        awaitResult("a");
        assertThat(store.start(planned, planned.startStep(Step.APPLY), () -> RESULT))
                .isFalse();
    }

    @Test
    void anUnexpectedErrorEndsTheStep() {
        Upload upload = run("a", 1, () -> {
            throw new IllegalStateException("expected by the test");
        });
        assertThat(upload.result())
                .isNotNull()
                .extracting(UploadResult::errors)
                .asString()
                .contains("unexpectedly");
    }

    private Upload run(String id, int size, Supplier<UploadResult> step) {
        Upload upload = new Upload(id, "ops", new Source("a.json", new byte[size], "", ""), Step.PLAN, null);
        assertThat(store.start(null, upload, step)).isTrue();
        return awaitResult(id);
    }

    private Upload awaitResult(String id) {
        return Awaitility.await()
                .pollDelay(Duration.ZERO)
                .until(() -> find(id).orElseThrow(), upload -> !upload.isRunning());
    }

    private Optional<Upload> find(String id) {
        return store.findLatest("ops", upload -> upload.id().equals(id));
    }
}
