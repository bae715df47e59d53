package io.leveret.node.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.SnapshotCodec;
import io.leveret.node.cluster.raft.MemberState.JoinState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.StringUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** The test acts as the Raft leader of a follower whose log consists of uncommitted configuration entries. */
@Timeout(120)
class SnapshotConfigurationTest extends MetadataStores {
    private static final String FOLLOWER = "a@host";
    private static final String LEADER = "b@host";
    private static final long TERM = 2;
    private static final long LAST_INDEX = 200;
    private static final long SNAPSHOT_INDEX = 1_000;
    private static final long CONFIGURATION_INDEX = 900;
    private static final long LATER_SNAPSHOT_INDEX = 2_000;
    private static final long LATER_CONFIGURATION_INDEX = 1_900;

    private final Logger storageLogger = (Logger) LoggerFactory.getLogger(RaftStorage.class);
    private final ListAppender<ILoggingEvent> storageErrors = new ListAppender<>();
    private RaftServer.Division follower;
    private ManagedChannel channel;

    @BeforeEach
    void startFollower() throws Exception {
        storageErrors.start();
        storageLogger.setLevel(Level.ERROR);
        storageLogger.addAppender(storageErrors);
        electionMin = Duration.ofMinutes(10);
        MetadataSettings settings = settings(FOLLOWER);
        Files.createDirectories(settings.groupDirectory(0));
        settings.files().writeJoinState(JoinState.WITH_VOTERS);
        start(FOLLOWER);
        follower = stores.get(FOLLOWER).raft().division();
        for (long index = 0; index <= LAST_INDEX; index++) {
            get(follower.getRaftLog().appendEntry(configurationEntry(index)));
        }
        channel = NettyChannelBuilder.forAddress(
                        "127.0.0.1", settings.localVoter().port())
                .usePlaintext()
                .build();
    }

    @AfterEach
    void checkStorageErrors() {
        channel.shutdownNow();
        storageLogger.detachAppender(storageErrors);
        storageLogger.setLevel(null);
        assertThat(storageErrors.list).isEmpty();
    }

    @Test
    void declinedSnapshotDoesNotRaceWithTheApplyThread() throws Exception {
        do {
            assertThat(sendSnapshot(TERM, LAST_INDEX, LAST_INDEX)).isEqualTo(InstallSnapshotResult.ALREADY_INSTALLED);
        } while (follower.getInfo().getLastAppliedIndex() < LAST_INDEX);

        assertThat(storedConfiguration()).isEqualTo(configurationEntry(LAST_INDEX));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void installedSnapshotReplacesTheConfigurationOfEntriesBeingApplied(int chunks) throws Exception {
        FollowerCommitAdvancer.commit(follower, TermIndex.valueOf(TERM, LAST_INDEX));

        assertThat(sendSnapshot(TERM, SNAPSHOT_INDEX, CONFIGURATION_INDEX, chunks))
                .isEqualTo(InstallSnapshotResult.SUCCESS);

        assertThat(follower.getRaftConf().getLogEntryIndex()).isEqualTo(CONFIGURATION_INDEX);
        await().until(() -> follower.getInfo().getLastAppliedIndex() == SNAPSHOT_INDEX);
        assertThat(storedConfiguration()).isEqualTo(configurationEntry(CONFIGURATION_INDEX));
    }

    @Test
    void restartCompletesAnInterruptedInstallation() throws Exception {
        crashBeforeTheSnapshotIsLoaded();

        start(FOLLOWER);

        assertThat(stores.get(FOLLOWER).raft().division().getRaftConf().getLogEntryIndex())
                .isEqualTo(CONFIGURATION_INDEX);
    }

    @Test
    void forcedBootCompletesAnInterruptedInstallation() throws Exception {
        crashBeforeTheSnapshotIsLoaded();

        ForceBoot.prepare(settings(FOLLOWER), Set.of());

        assertThat(storedConfiguration().getIndex()).isEqualTo(CONFIGURATION_INDEX + 1);
    }

    @Test
    void makeSoleVoterSupersedesAStagedConfiguration() throws Exception {
        crashBeforeTheSnapshotIsLoaded();
        Path groupDir = settings(FOLLOWER).logDirectory();

        ForceBoot.makeSoleVoter(settings(FOLLOWER), groupDir);

        assertThat(ForceBoot.countVoters(groupDir)).hasValue(1);
    }

    @Test
    void countVotersReadsAStagedConfiguration() throws Exception {
        crashBeforeTheSnapshotIsLoaded();
        Path groupDir = settings(FOLLOWER).logDirectory();
        // A node that joins with a snapshot has no earlier configuration.
        Files.delete(StoredLog.configurationFile(groupDir));

        assertThat(ForceBoot.countVoters(groupDir)).hasValue(voters.size());
    }

    @Test
    void deposedLeaderCannotRevertTheConfiguration() throws Exception {
        assertThat(sendSnapshot(TERM, SNAPSHOT_INDEX, CONFIGURATION_INDEX)).isEqualTo(InstallSnapshotResult.SUCCESS);

        assertThat(sendSnapshot(TERM - 1, LAST_INDEX, LAST_INDEX)).isEqualTo(InstallSnapshotResult.NOT_LEADER);

        assertThat(follower.getRaftConf().getLogEntryIndex()).isEqualTo(CONFIGURATION_INDEX);
        await().until(() -> follower.getInfo().getLastAppliedIndex() == SNAPSHOT_INDEX);
        assertThat(storedConfiguration()).isEqualTo(configurationEntry(CONFIGURATION_INDEX));
    }

    @Test
    void snapshotThatArrivesDuringALoadIsLoadedToo() throws Exception {
        CompletableFuture<Boolean> loading = new CompletableFuture<>();
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        stores.get(FOLLOWER).addListener((ClusterDelta delta, ClusterImage image) -> {
            if (follower.getInfo().getLastAppliedIndex() == SNAPSHOT_INDEX) {
                loading.complete(true);
                resumed.join();
            }
        });
        try {
            sendSnapshot(TERM, SNAPSHOT_INDEX, CONFIGURATION_INDEX);
            get(loading);
            trySendSnapshot(TERM, LATER_SNAPSHOT_INDEX, LATER_CONFIGURATION_INDEX, 1);
        } finally {
            resumed.complete(true);
        }
        sendSnapshot(TERM, LATER_SNAPSHOT_INDEX, LATER_CONFIGURATION_INDEX);

        await().until(() -> follower.getInfo().getLastAppliedIndex() == LATER_SNAPSHOT_INDEX);
        assertThat(storedConfiguration()).isEqualTo(configurationEntry(LATER_CONFIGURATION_INDEX));
    }

    @Test
    void receivedSnapshotWaitsForTheFollowersOwn() throws Exception {
        StateMachine stateMachine = follower.getStateMachine();
        AtomicBoolean isDone = new AtomicBoolean();
        FutureTask<Boolean> writer = new FutureTask<>(() -> {
            while (!isDone.get()) {
                stateMachine.takeSnapshot();
                stateMachine.getStateMachineStorage().cleanupOldSnapshots(new SnapshotRetentionPolicy() {});
            }
            return true;
        });
        new Thread(writer).start();
        try {
            for (long index = SNAPSHOT_INDEX; index < SNAPSHOT_INDEX + 20 && !writer.isDone(); index++) {
                long expected = index;
                assertThat(sendSnapshot(TERM, index, CONFIGURATION_INDEX)).isEqualTo(InstallSnapshotResult.SUCCESS);
                await().until(() -> follower.getInfo().getLastAppliedIndex() == expected);
            }
        } finally {
            isDone.set(true);
        }

        assertThat(writer.get()).isTrue();
    }

    @Test
    void stagedConfigurationThatAnEarlierReleaseIgnoredIsDiscarded() throws Exception {
        crashBeforeTheSnapshotIsLoaded();
        Path groupDir = settings(FOLLOWER).logDirectory();
        // That release has applied the removal of a voter, taken a snapshot, and purged the log.
        LogEntryProto.Builder later = configurationEntry(LATER_CONFIGURATION_INDEX).toBuilder();
        later.getConfigurationEntryBuilder().removePeers(2);
        Files.write(StoredLog.configurationFile(groupDir), later.build().toByteArray());
        Files.write(
                StoredLog.snapshotDirectory(groupDir).resolve("snapshot." + TERM + "_" + LATER_SNAPSHOT_INDEX),
                SnapshotCodec.encode(ClusterImage.EMPTY));

        start(FOLLOWER);

        assertThat(stores.get(FOLLOWER).raft().currentVoters()).hasSize(2);

        assertThat(StoredLog.stagedConfigurationFile(StoredLog.snapshotDirectory(groupDir)))
                .doesNotExist();
    }

    @Test
    void stagedConfigurationReplacesAnUncommittedOneWithAHigherIndex() throws Exception {
        crashBeforeTheSnapshotIsLoaded();
        Files.write(
                StoredLog.configurationFile(settings(FOLLOWER).logDirectory()),
                configurationEntry(CONFIGURATION_INDEX + 1).toByteArray());

        start(FOLLOWER);

        assertThat(storedConfiguration()).isEqualTo(configurationEntry(CONFIGURATION_INDEX));
    }

    @Test
    void restartRestoresTheSnapshotThatWasBeingReplaced() throws Exception {
        sendSnapshot(TERM, SNAPSHOT_INDEX, CONFIGURATION_INDEX);
        await().until(() -> follower.getInfo().getLastAppliedIndex() == SNAPSHOT_INDEX);
        stop(FOLLOWER);
        // The first of the two renames with which Ratis publishes a snapshot.
        FileUtils.move(
                StoredLog.snapshotDirectory(settings(FOLLOWER).logDirectory()).toFile(),
                ".tmp" + StringUtils.currentDateTime());

        start(FOLLOWER);

        assertThat(stores.get(FOLLOWER).raft().division().getInfo().getLastAppliedIndex())
                .isEqualTo(SNAPSHOT_INDEX);
    }

    /** Leaves the files of a node that died after publishing a snapshot, while it was applying an older entry. */
    private void crashBeforeTheSnapshotIsLoaded() throws Exception {
        assertThat(sendSnapshot(TERM, SNAPSHOT_INDEX, CONFIGURATION_INDEX)).isEqualTo(InstallSnapshotResult.SUCCESS);
        await().until(() -> follower.getInfo().getLastAppliedIndex() == SNAPSHOT_INDEX);
        stop(FOLLOWER);
        Path groupDir = settings(FOLLOWER).logDirectory();
        Path configurationFile = StoredLog.configurationFile(groupDir);
        Files.move(configurationFile, groupDir.resolve("sm").resolve(configurationFile.getFileName()));
        Files.write(configurationFile, configurationEntry(LAST_INDEX).toByteArray());
    }

    private LogEntryProto configurationEntry(long index) {
        RaftConfigurationProto.Builder configuration = RaftConfigurationProto.newBuilder();
        voters.forEach(voter ->
                configuration.addPeers(LocalRaftServer.toRaftPeer(voter).getRaftPeerProto()));
        return LogEntryProto.newBuilder()
                .setTerm(TERM)
                .setIndex(index)
                .setConfigurationEntry(configuration)
                .build();
    }

    private LogEntryProto storedConfiguration() throws IOException {
        return LogEntryProto.parseFrom(Files.readAllBytes(
                StoredLog.configurationFile(settings(FOLLOWER).logDirectory())));
    }

    private InstallSnapshotResult sendSnapshot(long leaderTerm, long snapshotIndex, long configurationIndex)
            throws Exception {
        return sendSnapshot(leaderTerm, snapshotIndex, configurationIndex, 1);
    }

    /** Retries while the follower is unavailable, as a Raft leader does. */
    private InstallSnapshotResult sendSnapshot(long leaderTerm, long snapshotIndex, long configurationIndex, int chunks)
            throws Exception {
        Optional<InstallSnapshotResult> result;
        do {
            result = trySendSnapshot(leaderTerm, snapshotIndex, configurationIndex, chunks);
        } while (result.isEmpty());
        return result.get();
    }

    /** Returns empty if the follower is unavailable. */
    private Optional<InstallSnapshotResult> trySendSnapshot(
            long leaderTerm, long snapshotIndex, long configurationIndex, int chunks) throws Exception {
        try {
            return Optional.of(sendChunks(leaderTerm, snapshotIndex, configurationIndex, chunks));
        } catch (ExecutionException e) {
            if (Status.fromThrowable(e).getCode() != Status.Code.UNAVAILABLE) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** Sends one request per chunk, each with the configuration. Returns the first rejection, or SUCCESS. */
    private InstallSnapshotResult sendChunks(long leaderTerm, long snapshotIndex, long configurationIndex, int chunks)
            throws Exception {
        byte[] snapshot = SnapshotCodec.encode(ClusterImage.EMPTY);
        InstallSnapshotRequestProto.Builder request = InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(ByteString.copyFromUtf8(LEADER))
                        .setReplyId(follower.getId().toByteString())
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(
                                follower.getGroup().getGroupId())))
                .setLeaderTerm(leaderTerm)
                .setLastRaftConfigurationLogEntryProto(configurationEntry(configurationIndex));
        SnapshotChunkProto.Builder chunk = SnapshotChunkProto.newBuilder()
                .setRequestId(UUID.randomUUID().toString())
                .setTermIndex(TermIndex.valueOf(TERM, snapshotIndex).toProto());
        FileChunkProto.Builder file = FileChunkProto.newBuilder()
                .setFilename("sm/snapshot." + TERM + "_" + snapshotIndex)
                .setFileDigest(
                        ByteString.copyFrom(MessageDigest.getInstance("MD5").digest(snapshot)));
        for (int index = 0; index < chunks; index++) {
            int start = snapshot.length * index / chunks;
            int end = snapshot.length * (index + 1) / chunks;
            boolean last = index == chunks - 1;
            file.setChunkIndex(index).setOffset(start).setDone(last);
            file.setData(ByteString.copyFrom(snapshot, start, end - start));
            chunk.setRequestIndex(index).clearFileChunks().addFileChunks(file).setDone(last);
            InstallSnapshotResult result = send(request.setSnapshotChunk(chunk).build());
            if (result != InstallSnapshotResult.SUCCESS) {
                return result;
            }
        }
        return InstallSnapshotResult.SUCCESS;
    }

    private InstallSnapshotResult send(InstallSnapshotRequestProto request) throws Exception {
        CompletableFuture<InstallSnapshotResult> result = new CompletableFuture<>();
        StreamObserver<InstallSnapshotRequestProto> requests = RaftServerProtocolServiceGrpc.newStub(channel)
                .installSnapshot(new StreamObserver<>() {
                    @Override
                    public void onNext(InstallSnapshotReplyProto response) {
                        result.complete(response.getResult());
                    }

                    @Override
                    public void onError(Throwable cause) {
                        result.completeExceptionally(cause);
                    }

                    @Override
                    public void onCompleted() {
                        result.completeExceptionally(new IOException("the follower sent no response"));
                    }
                });
        requests.onNext(request);
        requests.onCompleted();
        return get(result);
    }
}
