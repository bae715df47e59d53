package io.leveret.node.cluster.raft;

import static io.leveret.node.cluster.metadata.Scenario.n;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.VhostName;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.LoggedErrors;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.cluster.metadata.NodeIdentity;
import io.leveret.node.cluster.raft.MetadataSettings.Voter;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SecureRandomness;
import io.leveret.node.runtime.SystemClock;
import io.leveret.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Starts metadata stores that form one Raft group, each in a directory of its own. */
abstract class MetadataStores {
    static final List<String> NAMES = List.of("a@host", "b@host", "c@host");
    static final MemberState VOTER =
            new MemberState(false, 0, MemberState.LogState.OWN, MemberState.JoinState.WITH_VOTERS, false, false, null);

    @TempDir
    Path directory;

    final Map<String, RatisMetadataStore> stores = new LinkedHashMap<>();
    final List<String> faults = new CopyOnWriteArrayList<>();
    List<Voter> voters = List.of();
    Duration electionMin = Duration.ofMillis(300);

    @BeforeEach
    void choosePorts() {
        List<Integer> ports = FreePorts.choose(NAMES.size());
        voters = IntStream.range(0, NAMES.size())
                .mapToObj(i -> new Voter(n(NAMES.get(i)), "127.0.0.1", ports.get(i)))
                .toList();
    }

    @BeforeEach
    void watchErrors() {
        LoggedErrors.watch();
    }

    @AfterEach
    @Timeout(
            value = 60,
            threadMode = Timeout.ThreadMode.SEPARATE_THREAD) // Ratis waits forever for a stuck apply thread
    void closeAll() throws IOException {
        for (RatisMetadataStore store : stores.values()) {
            store.close();
        }
        assertThat(faults).isEmpty();
    }

    MetadataSettings settings(String name) {
        return new MetadataSettings(
                n(name),
                voters,
                "127.0.0.1",
                directory.resolve(name).resolve("metadata"),
                "test",
                electionMin,
                Duration.ofSeconds(1),
                Duration.ofSeconds(15),
                1_000_000,
                null);
    }

    CompletionStage<?> start(String name) throws IOException {
        return start(name, new SystemClock());
    }

    CompletionStage<?> start(String name, NodeClock clock) throws IOException {
        Path home = directory.resolve(name);
        MetadataSettings settings = settings(name);
        RatisMetadataStore store = new RatisMetadataStore(
                settings,
                NodeIdentity.incrementBoot(home, new SecureRandomness(), clock),
                (image, change, client) -> List.of(client),
                clock,
                this::fault);
        stores.put(name, store);
        return store.start();
    }

    private void fault(String what, Throwable cause) {
        faults.add(what + ": " + cause);
    }

    void stop(String name) throws IOException {
        stores.remove(name).close();
    }

    void startAll() throws Exception {
        List<CompletionStage<?>> starting = new ArrayList<>();
        for (String name : NAMES) {
            starting.add(start(name));
        }
        for (CompletionStage<?> each : starting) {
            get(each);
        }
    }

    static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(30, TimeUnit.SECONDS);
    }

    static DefinitionChange vhost(String name) {
        return new DefinitionChange.PutVhost(new VhostDefinition(new VhostName(name), "", List.of()));
    }

    String leader() {
        // One look, because a leader may give up just after it was seen.
        return await().until(
                        () -> stores.entrySet().stream()
                                .filter(each -> each.getValue().isRaftLeader())
                                .map(Map.Entry::getKey)
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }
}
