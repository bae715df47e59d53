package io.leveret.node.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.leveret.model.NodeName;
import io.leveret.node.cluster.raft.MetadataSettings.Voter;
import io.leveret.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class LocalRaftServerTest {
    private static final int ASKED = 12;
    private static final int MAX_HELD = 8;

    @TempDir
    private Path directory;

    private static ServerSocket socket() throws IOException {
        return new ServerSocket(0, ASKED, InetAddress.getByName("127.0.0.1"));
    }

    @Test
    @Timeout(60)
    void requestsToAFrozenPeerBeyondTheBoundFail() throws Exception {
        int own = FreePorts.choose(1).get(0);
        ExecutorService threads = Executors.newFixedThreadPool(ASKED);
        try (ServerSocket frozen = socket();
                LocalRaftServer link = link(own, frozen.getLocalPort())) {
            List<CompletableFuture<Throwable>> asked = new ArrayList<>();
            for (int i = 0; i < ASKED; i++) {
                asked.add(CompletableFuture.supplyAsync(
                        () -> catchThrowable(() -> link.adminClient().getGroupInfo(RaftPeerId.valueOf("b"))), threads));
            }
            await().until(() -> asked.stream().filter(CompletableFuture::isDone).count() >= ASKED - MAX_HELD);
            frozen.close();
            assertThat(asked).allSatisfy(each -> assertThat(each.get()).isInstanceOf(IOException.class));
        } finally {
            threads.shutdownNow();
        }
    }

    /** See {@link LogAppenderMonitor#resendConfiguration}. */
    @Test
    @Timeout(120)
    void aNewLeaderGetsReadyAlthoughTheAnswerToItsFirstEntryIsLost() throws Exception {
        List<Integer> ports = FreePorts.choose(2);
        List<Voter> voters = List.of(
                new Voter(new NodeName("a"), "127.0.0.1", ports.get(0)),
                new Voter(new NodeName("b"), "127.0.0.1", ports.get(1)));
        List<LocalRaftServer> links = new CopyOnWriteArrayList<>();
        AtomicBoolean isLost = new AtomicBoolean();
        try {
            for (Voter each : voters) {
                int own = links.size();
                MetadataSettings settings = MetadataSettings.of(
                        each.node(),
                        voters,
                        "127.0.0.1",
                        directory.resolve(each.node().value()),
                        "test",
                        Duration.ofSeconds(1));
                links.add(new LocalRaftServer(settings, MetadataStores.VOTER, group -> new BaseStateMachine(), () -> {
                    if (links.get(own).division().getRaftLog().getFlushIndex() >= 0
                            && isLost.compareAndSet(false, true)) {
                        LocalRaftServer leader = links.get(1 - own);
                        leader.reconnect(links.get(own).self());
                        await().until(() -> RatisInternals.appenders(leader.division())
                                .noneMatch(sending -> ((LogAppenderBase) sending).hasPendingDataRequests()));
                    }
                }));
            }
            for (LocalRaftServer each : links) {
                each.start();
            }
            await().until(() -> {
                links.forEach(each -> RaftMaintenance.repairAppenders(each, 0));
                return links.stream().anyMatch(each -> each.division().getInfo().isLeaderReady());
            });
            assertThat(isLost).isTrue();
        } finally {
            for (LocalRaftServer each : links) {
                each.close();
            }
        }
    }

    private LocalRaftServer link(int own, int other) throws IOException {
        MetadataSettings settings = MetadataSettings.of(
                new NodeName("a"),
                List.of(
                        new Voter(new NodeName("a"), "127.0.0.1", own),
                        new Voter(new NodeName("b"), "127.0.0.1", other)),
                "127.0.0.1",
                directory,
                "test",
                Duration.ofSeconds(1));
        return new LocalRaftServer(settings, settings.readState(), group -> new BaseStateMachine(), () -> {});
    }
}
