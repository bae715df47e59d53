package io.leveret.node.cluster.raft;

import io.leveret.model.Causes;
import io.leveret.model.server.ConditionLog;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.raft.MemberState.JoinState;
import io.leveret.node.cluster.raft.MemberState.Stage;
import io.leveret.node.runtime.AtomicFile;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Brings a node into the Raft group. A node that has lost its disk must not vote as if its log had never existed:
 *
 * <pre>
 * has data ---------------------------------------> recover without contacting other nodes
 * no data, and no other voter has any ------------> start with the initial voters
 * no data, and some voter has a log --------------> the leader removes this node from the voters; the node starts
 *                                                   empty; the leader adds it again
 * no data, and some voter does not respond -------> retry
 * no data, and the node is configured to join ----> never start with the initial voters
 * has data, and a new address --------------------> the leader removes this node from the voters, and adds it again
 * has data, and a new name -----------------------> the leader removes the former name, and adds the new one
 * has voted, and the leader has another address --> exit, because only a process that is starting moves the vote
 * data was corrupt, and no other voter has any ---> retry; an operator must restore it
 * </pre>
 *
 * <p>A node is added as a learner, which receives the log and becomes a voter once it has caught up. Ratis applies one
 * configuration change at a time, and refuses a change that is based on an outdated voter list.
 *
 * <p>All nodes start with the same list, so two groups cannot form. {@link #step} runs on the metadata worker thread,
 * and may take several seconds.
 */
final class GroupFormation {
    private static final Logger LOG = LoggerFactory.getLogger(GroupFormation.class);

    private final MetadataSettings settings;
    private final MemberFiles files;
    private final ConditionLog joinFailure = new ConditionLog(LOG, Level.INFO);
    private final ConditionLog leaveFailure = new ConditionLog(LOG, Level.INFO);
    private final ConditionLog saveFailure = new ConditionLog(LOG);
    private final LocalRaftServer raft;
    private final Stage initialStage;
    private volatile int generation;
    private volatile boolean isGroupStarted;
    private boolean isComplete;
    private boolean isRecorded;
    /** Whether the cluster has had this node as a voter at its current address since the store was opened. */
    private boolean hasHeldVote;

    private boolean isNoLeaderLogged;
    private final Set<RaftPeerId> foreignPeers = new HashSet<>();
    private List<String> lastUnreachable = List.of();

    GroupFormation(MetadataSettings settings, MemberState state, LocalRaftServer raft) {
        this.settings = settings;
        this.files = settings.files();
        this.raft = raft;
        this.initialStage = state.stage();
        this.generation = state.generation();
        this.isGroupStarted = hadLog();
        this.isComplete = initialStage == Stage.VOTER;
        this.isRecorded = isComplete;
        raft.electionPolicy().setLearner(initialStage == Stage.LEARNER);
    }

    /** Returns the cluster generation of this node's data. Up to date once {@link #step} has returned true. */
    int generation() {
        return generation;
    }

    /** Whether this node had a log when its store was opened. */
    boolean hadLog() {
        return initialStage == Stage.VOTER || initialStage == Stage.LEARNER;
    }

    /** Whether this node can only join an existing group, and has not been let in yet. */
    boolean awaitsLeader() {
        return !isGroupStarted && initialStage != Stage.NEW;
    }

    /** Makes one attempt to form or join the Raft group. Returns true once this node is a voter, or about to be. */
    boolean step() {
        try {
            if (!isGroupStarted) {
                startGroup();
            } else if (!isComplete) {
                rejoin();
            }
        } catch (IOException e) {
            joinFailure.report("cannot join the Raft group yet, will retry: {}", Causes.describe(e));
        }
        if (isGroupStarted && isComplete) {
            joinFailure.resolve("this node has joined the Raft group");
        }
        return isGroupStarted && isComplete;
    }

    /** Whether a peer was force-booted into a newer cluster generation, so that this node's data must not be used. */
    boolean isLeftBehind() {
        for (RaftPeer peer : raft.otherInitialVoters()) {
            try {
                if (raft.adminClient().newerGeneration(peer.getId(), generation) > generation) {
                    return true;
                }
            } catch (IOException e) {
                // An unreachable node cannot report its generation.
                continue;
            }
        }
        return false;
    }

    private void startGroup() throws IOException {
        boolean anyPeerHasLog = false;
        boolean anyPeerUnreachable = false;
        List<String> unreachable = new ArrayList<>();
        for (RaftPeer peer : raft.otherInitialVoters()) {
            try {
                adoptGeneration(raft.adminClient().newerGeneration(peer.getId(), generation));
                anyPeerHasLog |= hasLog(raft.adminClient().getGroupInfo(peer.getId()));
            } catch (IOException e) {
                anyPeerUnreachable = true;
                unreachable.add(peer.getId() + " (" + e.getMessage() + ")");
            }
        }
        if (anyPeerHasLog) {
            startAsLearner();
        } else if (!anyPeerUnreachable && initialStage == Stage.LOST) {
            throw new IOException(
                    "the metadata of this node was corrupt, and no other node has any. Restore the directory "
                            + settings.dir() + " of one node from a backup");
        } else if (!anyPeerUnreachable && initialStage == Stage.NEW) {
            LOG.info("no initial member has metadata: all of them form a new cluster");
            startGroup(JoinState.WITH_VOTERS);
            isRecorded = true;
            isComplete = true;
        } else if (!unreachable.equals(lastUnreachable)) {
            lastUnreachable = unreachable;
            LOG.info("waiting for the other initial members before the cluster is formed: {}", unreachable);
        }
    }

    /** Adopts the cluster's generation if it is newer. Only for a node without data. */
    private void adoptGeneration(int clusterGeneration) throws IOException {
        if (clusterGeneration > generation) {
            LOG.info("the cluster is in generation {}", clusterGeneration);
            files.adoptGeneration(clusterGeneration);
            generation = clusterGeneration;
            raft.setGeneration(clusterGeneration);
        }
    }

    private void startGroup(JoinState joinState) throws IOException {
        files.writeJoinState(joinState);
        raft.addGroup(joinState == JoinState.WITH_VOTERS);
        AtomicFile.fsyncDirectory(settings.dir());
        isGroupStarted = true;
    }

    /** Whether the peer has a Raft log. False if it is not in the group or its log is empty. */
    private static boolean hasLog(@Nullable GroupInfoReply reply) {
        return reply != null
                && (reply.getLogInfoProto().hasLastEntry()
                        || reply.getLogInfoProto().hasLastSnapshot()
                        || reply.getLogInfoProto().hasCommitted());
    }

    /**
     * Joins with an empty log, after the leader has removed this node from the voters. Otherwise the node would treat
     * the leader's log as its own, start an election when the leader stops replicating to it, and then be evicted.
     */
    private void startAsLearner() throws IOException {
        LeaderView view = findLeaderViewOrLog();
        if (view == null) {
            return;
        }
        if (view.contains(raft.self())) {
            LOG.warn(
                    "{} is a cluster member, but has no metadata: it rejoins, and"
                            + " fetches the metadata from the other nodes. It replaces the process at {}",
                    raft.self(),
                    Objects.requireNonNullElse(view.otherAddressOf(raft.selfPeer()), "its own address"));
            raft.adminClient().changeVoters(view.leader(), view.voters(), view.without(raft.self()));
        }
        LOG.info("this node joins as a learner, and votes when it has caught up");
        raft.electionPolicy().setLearner(true);
        startGroup(JoinState.EMPTY);
    }

    /**
     * Requests that the Raft leader make this node a voter. Checks the leader's voter list rather than the local one,
     * because this node receives the log before it is a voter, and the promotion may still fail.
     */
    private void rejoin() throws IOException {
        if (!raft.isLeader()) {
            LeaderView view = findLeaderViewOrLog();
            // Without a leader, this node may have the longest log and so be the only electable node.
            raft.electionPolicy().setLearner(view != null);
            if (view == null) {
                return;
            }
            RaftPeerId outdated = findOutdatedSelf(view);
            if (outdated != null) {
                raft.adminClient().changeVoters(view.leader(), view.voters(), view.without(outdated));
                return;
            }
            if (!view.contains(raft.self())) {
                raft.adminClient().changeVoters(view.leader(), view.voters(), withSelf(view.voters()));
            }
        }
        raft.electionPolicy().setLearner(false);
        isComplete = true;
    }

    /** Returns this node's voter entry if it has an old address or name. It must be removed to avoid double votes. */
    private @Nullable RaftPeerId findOutdatedSelf(LeaderView view) throws IOException {
        if (view.otherAddressOf(raft.selfPeer()) != null) {
            return raft.self();
        }
        return files.readRenameRequest()
                .map(request -> RaftPeerId.valueOf(request.from().value()))
                .filter(view::contains)
                .orElse(null);
    }

    private List<RaftPeer> withSelf(List<RaftPeer> current) {
        List<RaftPeer> extended = new ArrayList<>(current);
        if (current.size() == 1) {
            // The sole voter may have changed its address since it created its log, so use the configured one.
            raft.otherInitialVoters().stream()
                    .filter(configured ->
                            configured.getId().equals(current.get(0).getId()))
                    .forEach(configured -> extended.set(0, configured));
        }
        extended.add(raft.selfPeer());
        return extended;
    }

    /**
     * Marks the join as complete on disk once the metadata lists this node. Until then, the Raft leader may remove an
     * unresponsive joiner from the voters, so a restarted node must request its promotion again.
     */
    void markJoinedIfRecorded(ClusterImage image) {
        try {
            if (!isRecorded && image.isMember(settings.node())) {
                files.writeJoinState(JoinState.JOINED);
                isRecorded = true;
            }
        } catch (IOException e) {
            saveFailure.report("cannot save that this node has joined, will retry: {}", Causes.describe(e));
        }
    }

    /** Called periodically once this node has caught up, so that its own list of voters is not an outdated one. */
    void onCaughtUp() {
        hasHeldVote = hasHeldVote || raft.currentVoters().stream().anyMatch(this::isSelfAtCurrentAddress);
    }

    private boolean isSelfAtCurrentAddress(RaftPeer voter) {
        return voter.getId().equals(raft.self())
                && voter.getAddress().equals(raft.selfPeer().getAddress());
    }

    /**
     * Checks why no Raft leader is contacting this node. Returns the reason to exit if it is no longer a member, or a
     * newer process has its vote. Rejoins if the leader has an outdated address for it, or has aborted its join.
     */
    Optional<String> checkExcludedByLeader() {
        LeaderView view = findLeaderView();
        if (view == null) {
            return Optional.empty();
        }
        String otherAddress = view.otherAddressOf(raft.selfPeer());
        if (otherAddress != null) {
            if (hasHeldVote) {
                return Optional.of(ExitReasons.replacedBy(otherAddress));
            }
            restartJoin("its address has changed from " + otherAddress);
        } else if (!view.contains(raft.self())) {
            if (isRecorded) {
                return Optional.of(ExitReasons.REMOVED);
            }
            restartJoin("it was unreachable for too long while joining");
        }
        return Optional.empty();
    }

    private void restartJoin(String reason) {
        LOG.warn("this node rejoins the Raft group with its data, because {}", reason);
        try {
            files.writeJoinState(JoinState.EMPTY);
            isRecorded = false;
            isComplete = false;
        } catch (IOException e) {
            LOG.warn("cannot rejoin the Raft group yet, will retry: {}", Causes.describe(e));
        }
    }

    /** Requests that the Raft leader remove this node from the voters. Returns true once it is no longer a voter. */
    boolean resign() {
        LeaderView view = findLeaderView();
        try {
            if (view != null && view.contains(raft.self())) {
                raft.adminClient().changeVoters(view.leader(), view.voters(), view.without(raft.self()));
            }
            return view != null;
        } catch (IOException e) {
            leaveFailure.report("cannot leave the Raft group yet: {}", Causes.describe(e));
            return false;
        }
    }

    /** The Raft leader and the voters, according to the leader. */
    private record LeaderView(RaftPeerId leader, List<RaftPeer> voters) {
        boolean contains(RaftPeerId node) {
            return voters.stream().anyMatch(voter -> voter.getId().equals(node));
        }

        /** Returns the address under which the node votes, or null unless that differs from the given one. */
        @Nullable
        String otherAddressOf(RaftPeer node) {
            return voters.stream()
                    .filter(voter -> voter.getId().equals(node.getId()))
                    .map(RaftPeer::getAddress)
                    .filter(address -> !address.equals(node.getAddress()))
                    .findAny()
                    .orElse(null);
        }

        List<RaftPeer> without(RaftPeerId node) {
            return voters.stream().filter(voter -> !voter.getId().equals(node)).toList();
        }
    }

    private @Nullable LeaderView findLeaderViewOrLog() {
        LeaderView view = findLeaderView();
        if (view == null && !isNoLeaderLogged) {
            LOG.info(
                    "this node can join when a majority of the cluster runs without it. If that will not happen, use force_boot on the node with the newest data, which cluster_status names");
        }
        isNoLeaderLogged = view == null;
        return view;
    }

    /** Finds the leader, even among nodes that are not in the initial list. Returns null if there is none. */
    private @Nullable LeaderView findLeaderView() {
        Deque<RaftPeer> pending = new ArrayDeque<>(raft.otherInitialVoters());
        pending.addAll(raft.currentVoters());
        Set<RaftPeerId> queried = new HashSet<>(Set.of(raft.self()));
        for (RaftPeer peer = pending.poll(); peer != null; peer = pending.poll()) {
            raft.adminClient().addPeers(List.of(peer));
            GroupInfoReply reply = queried.add(peer.getId()) ? queryGroupInfo(peer.getId()) : null;
            if (reply != null) {
                List<RaftPeer> current = List.copyOf(reply.getGroup().getPeers());
                if (reply.getRoleInfoProto().getRole() == RaftPeerRole.LEADER) {
                    return new LeaderView(peer.getId(), current);
                }
                pending.addAll(current);
            }
        }
        return null;
    }

    private @Nullable GroupInfoReply queryGroupInfo(RaftPeerId peer) {
        try {
            return raft.adminClient().getGroupInfo(peer);
        } catch (IOException e) {
            if (String.valueOf(e.getMessage()).contains(RaftAuthInterceptor.REFUSAL_MESSAGE)
                    && foreignPeers.add(peer)) {
                LOG.warn(
                        "{} belongs to another cluster than this node, or has a different cluster secret."
                                + " Reset the one that is in the wrong cluster, and let it join",
                        peer);
            }
            return null;
        }
    }
}
