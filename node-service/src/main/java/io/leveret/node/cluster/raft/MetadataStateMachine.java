package io.leveret.node.cluster.raft;

import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.message.CodecException;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.CommandCodec;
import io.leveret.node.cluster.metadata.CommandCodec.Proposal;
import io.leveret.node.cluster.metadata.FormatVersionCheck;
import io.leveret.node.cluster.metadata.LogPosition;
import io.leveret.node.cluster.metadata.ProposalId;
import io.leveret.node.cluster.metadata.SnapshotCodec;
import io.leveret.node.runtime.AtomicFile;
import io.leveret.node.runtime.FaultHandler;
import io.leveret.node.runtime.Interruption;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Ratis state machine, which applies the Raft log to the cluster metadata. Ratis calls all mutating methods on one
 * thread, in log order. A corrupt snapshot or log entry, or running out of memory, stops the node, because its metadata
 * would diverge from the other nodes'. A command that throws while it is applied is refused instead.
 */
final class MetadataStateMachine extends BaseStateMachine {
    /** Receives state machine events, on the apply thread. */
    interface Listener {
        /** Called for each command. Returns a task that notifies the proposer after the whole entry is applied. */
        Runnable onCommandApplied(
                LogPosition entry, ProposalId id, Outcome outcome, ClusterDelta delta, ClusterImage image);

        /** Called when all commands of an entry have been applied. */
        void onEntryApplied(LogPosition entry);

        void onSnapshotLoaded(LogPosition position, ClusterImage image);

        /** Called when Ratis has closed this node's group, for example at the request of a leader before 1.4.0. */
        void onUnexpectedClose();

        /** Called when a leader is elected, or this node becomes ready to lead. May be called from any thread. */
        void onLeaderElected();

        /** See {@link MetadataPropagation#onLeaseRenewal}. May be called from any thread. */
        CompletionStage<ByteBuffer> onLeaseRenewal(ByteBuffer request);
    }

    private static final Logger LOG = LoggerFactory.getLogger(MetadataStateMachine.class);

    /** Keeps a received snapshot from replacing the directory while the apply thread writes to it. */
    private final Object snapshotDirLock = new Object();

    private final SimpleStateMachineStorage storage = new SimpleStateMachineStorage() {
        @Override
        public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) throws IOException {
            synchronized (snapshotDirLock) {
                super.cleanupOldSnapshots(policy);
            }
        }
    };
    private final SnapshotConfiguration snapshotConfiguration = new SnapshotConfiguration();
    private final Listener listener;
    private final FaultHandler faultHandler;
    private volatile ClusterImage image = ClusterImage.EMPTY;
    private volatile boolean hasSnapshot;
    private volatile @Nullable RaftStorageDirectory storageDir;

    MetadataStateMachine(Listener listener, FaultHandler faultHandler) {
        this.listener = listener;
        this.faultHandler = faultHandler;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage raftStorage) throws IOException {
        // Ratis needs this life cycle transition, or every later snapshot installation fails.
        getLifeCycle()
                .startAndTransition(
                        () -> {
                            super.initialize(server, groupId, raftStorage);

                            storageDir = raftStorage.getStorageDir();
                            SnapshotRecovery.repair(raftStorage.getStorageDir());
                            storage.init(raftStorage);
                            RaftFsyncs.fsyncBeforeRecovery(raftStorage.getStorageDir());

                            load(raftStorage.getStorageDir().getStateMachineDir());
                        },
                        IOException.class);
    }

    private void load(File dir) throws IOException {
        SingleFileSnapshotInfo snapshot = storage.loadLatestSnapshot();
        if (snapshot == null) {
            SnapshotRecovery.requireNoSnapshots(dir.toPath());
            return;
        }
        hasSnapshot = true;
        Path path = snapshot.getFile().getPath();
        try {
            image = SnapshotCodec.decode(Files.readAllBytes(path));
        } catch (CodecException e) {
            FormatVersionCheck.throwIfUnknownFormat(path, e);
            throw new IOException("the metadata snapshot " + path + " is corrupt", e);
        }

        setLastAppliedTermIndex(snapshot.getTermIndex());
        listener.onSnapshotLoaded(toPosition(snapshot.getTermIndex()), image);
    }

    /**
     * Passes a chunk of the Raft leader's snapshot to Ratis. Returns false instead unless the previous snapshot has
     * been loaded, because Ratis would delete it during the load, and never load its successor. May be called from any
     * thread.
     */
    boolean receiveSnapshotChunk(
            RaftServer.Division division, InstallSnapshotRequestProto request, Consumer<Object> ratis) {
        synchronized (snapshotDirLock) {
            if (!RatisInternals.isApplyingEntries(division)) {
                return false;
            }
            // Ratis would install a snapshot that ends within this node's log, and then fail at the next entry.
            // Advancing the commit index to the snapshot's end makes it decline. This is safe, as a snapshot is always
            // committed.
            FollowerCommitAdvancer.commit(
                    division, TermIndex.valueOf(request.getSnapshotChunk().getTermIndex()));
            ratis.accept(snapshotConfiguration.extract(division, request));
            return true;
        }
    }

    /** Ratis calls this when it has received a whole snapshot, just before it renames it into place. */
    @Override
    public void pause() {
        try {
            snapshotConfiguration.stage();
            RaftFsyncs.fsyncReceivedSnapshot(Objects.requireNonNull(storageDir));
        } catch (IOException e) {
            faultHandler.onFatalError("cannot store the metadata snapshot from the Raft leader", e);
            throw new UncheckedIOException(e);
        }
        if (getLifeCycleState() == LifeCycle.State.RUNNING) {
            getLifeCycle().transition(LifeCycle.State.PAUSING);
            getLifeCycle().transition(LifeCycle.State.PAUSED);
        }
    }

    @Override
    public void reinitialize() throws IOException {
        RaftStorageDirectory dir = Objects.requireNonNull(storageDir);
        try {
            SnapshotConfiguration.completeInstall(dir.getRoot().toPath());
            load(dir.getStateMachineDir());
        } catch (IOException e) {
            faultHandler.onFatalError("cannot load the metadata snapshot from the Raft leader", e);
            throw e;
        }
        if (getLifeCycleState() == LifeCycle.State.PAUSED) {
            getLifeCycle().transition(LifeCycle.State.STARTING);
            getLifeCycle().transition(LifeCycle.State.RUNNING);
        }
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return storage;
    }

    @Override
    public long takeSnapshot() throws IOException {
        synchronized (snapshotDirLock) {
            // While paused, the directory already holds a later snapshot from the Raft leader.
            return getLifeCycleState() == LifeCycle.State.PAUSED ? RaftLog.INVALID_LOG_INDEX : writeSnapshot();
        }
    }

    private long writeSnapshot() throws IOException {
        TermIndex applied = getLastAppliedTermIndex();
        if (applied == null || applied.getIndex() < 0) {
            return RaftLog.INVALID_LOG_INDEX;
        }
        Path path =
                storage.getSnapshotFile(applied.getTerm(), applied.getIndex()).toPath();
        new AtomicFile(path).write(SnapshotCodec.encode(image));
        MD5Hash digest = MD5FileUtil.computeAndSaveMd5ForFile(path.toFile());
        storage.updateLatestSnapshot(new SingleFileSnapshotInfo(new FileInfo(path, digest), applied));
        hasSnapshot = true;
        return applied.getIndex();
    }

    /** Skips the lookup until a snapshot exists, because Ratis would list the directory for every log entry. */
    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        return hasSnapshot ? super.getLatestSnapshot() : null;
    }

    @Override
    @SuppressWarnings("IllegalCatch") // otherwise Ratis silently closes the group, as if this node had been removed
    public CompletableFuture<Message> applyTransaction(TransactionContext tx) {
        TermIndex termIndex = TermIndex.valueOf(tx.getLogEntry());
        try {
            return apply(termIndex, tx.getLogEntry().getStateMachineLogEntry().getLogData());
        } catch (RuntimeException | Error e) {
            String problem = e instanceof CodecException ? " cannot be read" : " cannot be applied on this node";
            faultHandler.onFatalError("metadata log entry " + termIndex + problem, e);
            throw e;
        }
    }

    private CompletableFuture<Message> apply(TermIndex termIndex, ByteString data) {
        if (data.isEmpty()) {
            // An empty entry only speeds up the commit of the previous one. See LocalRaftServer.nudge.
            updateLastAppliedTermIndex(termIndex);
            return CompletableFuture.completedFuture(Message.EMPTY);
        }
        List<Runnable> completions = new ArrayList<>();
        for (Proposal proposal : CommandCodec.ungroup(data.toByteArray())) {
            // Each command needs its own index, which identifies the queue or replica that it creates.
            ClusterImage.Applied applied = image.apply(
                    Math.max(termIndex.getIndex(), image.index() + 1), proposal.proposalId(), proposal.command());
            image = applied.image();
            if (applied.error() != null) {
                String commandType = proposal.command().getClass().getSimpleName();
                LOG.error(
                        "metadata command {} in log entry {} failed with an internal error, and has no effect on any node",
                        commandType,
                        termIndex,
                        applied.error());
            }
            completions.add(listener.onCommandApplied(
                    toPosition(termIndex), proposal.proposalId(), applied.outcome(), applied.delta(), applied.image()));
        }
        updateLastAppliedTermIndex(termIndex);
        listener.onEntryApplied(toPosition(termIndex));
        completions.forEach(Runnable::run);
        return CompletableFuture.completedFuture(
                Message.valueOf(ByteString.copyFrom(toPosition(termIndex).encode())));
    }

    private LogPosition toPosition(TermIndex termIndex) {
        return new LogPosition(image.generation(), termIndex.getTerm(), termIndex.getIndex());
    }

    /** Serves a linearizable read. Ratis calls this once the node has applied all previously committed entries. */
    @Override
    public CompletableFuture<Message> query(Message request) {
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    /** Responds to a {@link TermCheck}, whose request is empty, or to a renewal of a routing lease. */
    @Override
    public CompletableFuture<Message> queryStale(Message request, long minIndex) {
        if (!request.getContent().isEmpty()) {
            return listener.onLeaseRenewal(request.getContent().asReadOnlyByteBuffer())
                    .thenApply(grant -> Message.valueOf(ByteString.copyFrom(grant)))
                    .exceptionally(refusal -> Message.EMPTY) // an error would make the sender replace its connection
                    .toCompletableFuture();
        }
        return getServer().thenApply(server -> {
            try {
                return TermCheck.response(
                        server.getDivision(getGroupId()).getInfo().getCurrentTerm());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        listener.onLeaderElected();
    }

    @Override
    public void notifyLeaderReady() {
        listener.onLeaderElected();
    }

    /** Stops the node after a log write error, because Ratis would keep running and fail every later append. */
    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        // Not an error during shutdown, which interrupts the log writer and thereby closes its file.
        if (!Interruption.isCausedByInterrupt(cause) && getLifeCycleState() == LifeCycle.State.RUNNING) {
            faultHandler.onFatalError("cannot write the metadata (Raft) log", cause);
        }
    }

    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean allServer) {
        listener.onUnexpectedClose();
    }
}
