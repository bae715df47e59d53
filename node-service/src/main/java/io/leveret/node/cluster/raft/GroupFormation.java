package io.leveret.node.cluster.raft;

import io.leveret.model.Causes;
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
import java.util.Set;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.GroupInfoReply;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a node without data into the Raft group. A node that lost its disk must not vote as if the log had never
 * existed:
 *
 * <pre>
 * has data ---------------------------------------> recover; no other node is asked
 * no data, and no other voter has any ------------> begin with the list of voters
 * no data, and some voter has a log --------------> the leader removes this node from the voters; the node begins
 *                                                   empty; the leader adds it again
 * no data, and some voter does not answer --------> ask again
 * no data, and the node was told to join ----------> it never begins with the list of voters
 * has data, and a new address --------------------> the leader removes this node from the voters, and adds it again
 * has data, and a new name -----------------------> the leader removes the former name, and adds the new one
 * data was damaged, and no other voter has any ---> ask again; an operator must restore it
 * </pre>
 *
 * <p>A node that is added is a learner first: it gets the log, and becomes a voter when it has caught up. Ratis makes one
 * change at a time, and refuses one that was planned for other voters.
 *
 * <p>All nodes begin with the same list, so two groups cannot form. Steps run on the worker of the store and may take
 * some seconds.
 */
final class GroupFormation {
    private static final Logger LOG = LoggerFactory.getLogger(GroupFormation.class);

    private final MetadataSettings settings;
    private final MemberFiles files;
    private final LocalRaftServer raft;
    private final Stage initialStage;
    private volatile int generation;
    private boolean isGroupStarted;
    private boolean isComplete;
    private boolean isRecorded;
    private boolean isNoLeaderLogged;
    private final Set<RaftPeerId> loggedForeignPeers = new HashSet<>();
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

    /** The generation of this node's data. It is that of the cluster after {@link #step} has returned true. */
    int generation() {
        return generation;
    }

    /** Whether this node had a log when its store was opened. */
    boolean hadLog() {
        return initialStage == Stage.VOTER || initialStage == Stage.LEARNER;
    }

    /** Returns true when this node is a voter, or becomes one without further steps. */
    boolean step() {
        try {
            if (!isGroupStarted) {
                startGroup();
            } else if (!isComplete) {
                rejoin();
            }
        } catch (IOException e) {
            LOG.info("cannot join the Raft group yet, will retry: {}", Causes.describe(e));
        }
        return isGroupStarted && isComplete;
    }

    /**
     * Returns true when another node has a newer generation. Then this node was left behind, and its data must not be
     * used.
     */
    boolean isLeftBehind() {
        for (RaftPeer peer : raft.otherInitialVoters()) {
            try {
                if (raft.adminClient().newerGeneration(peer.getId(), generation) > generation) {
                    return true;
                }
            } catch (IOException e) {
                // A node that does not answer cannot report its generation.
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
                            + settings.folder() + " of one node from a backup");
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

    /** A node without data takes the generation of the cluster that it finds. */
    private void adoptGeneration(int clusterGeneration) throws IOException {
        if (clusterGeneration > generation) {
            LOG.info("the cluster is in generation {}", clusterGeneration);
            files.adoptGeneration(clusterGeneration);
            generation = clusterGeneration;
            raft.setGeneration(clusterGeneration);
        }
    }

    private void startGroup(JoinState entry) throws IOException {
        files.writeEntry(entry);
        raft.addGroup(entry == JoinState.WITH_VOTERS);
        AtomicFile.fsyncDirectory(settings.folder());
        isGroupStarted = true;
    }

    /** A node that is not in the group, or that has no entry, counts as new. */
    private static boolean hasLog(@Nullable GroupInfoReply reply) {
        return reply != null
                && (reply.getLogInfoProto().hasLastEntry()
                        || reply.getLogInfoProto().hasLastSnapshot()
                        || reply.getLogInfoProto().hasCommitted());
    }

    /**
     * The leader first removes this node from the voters. Otherwise the node would take the leader's log for its own,
     * start an election when the leader stops replicating to it, and then be told to leave.
     */
    private void startAsLearner() throws IOException {
        LeaderView view = findLeaderViewOrLog();
        if (view == null) {
            return;
        }
        if (view.contains(raft.self())) {
            LOG.warn(
                    "{} is a cluster member, but has no metadata: it rejoins, and"
                            + " fetches the metadata from the other nodes",
                    raft.self());
            raft.adminClient().changeVoters(view.leader(), view.voters(), view.without(raft.self()));
        }
        LOG.info("this node joins as a learner, and votes when it has caught up");
        raft.electionPolicy().setLearner(true);
        startGroup(JoinState.EMPTY);
    }

    /** Only the leader's word counts: this node gets the log before it is a voter, and the attempt may still fail. */
    private void rejoin() throws IOException {
        if (!raft.isLeader()) {
            LeaderView view = findLeaderViewOrLog();
            // Without a leader this node may have the longest log, so that only it can be elected.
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

    /** This node with a former address or name. That voter goes first, or else one process could vote twice. */
    private @Nullable RaftPeerId findOutdatedSelf(LeaderView view) throws IOException {
        if (view.containsWithOtherAddress(raft.selfPeer())) {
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
            // A node that was alone may have listened on another address when it began its log.
            raft.otherInitialVoters().stream()
                    .filter(configured ->
                            configured.getId().equals(current.get(0).getId()))
                    .forEach(configured -> extended.set(0, configured));
        }
        extended.add(raft.selfPeer());
        return extended;
    }

    /**
     * Ends the joining when the metadata names this node. Until then the leader takes the vote of a silent node away, and
     * the next start asks for it again.
     */
    void markJoinedIfRecorded(ClusterImage image) {
        try {
            if (!isRecorded && image.isMember(settings.node())) {
                files.writeEntry(JoinState.JOINED);
                isRecorded = true;
            }
        } catch (IOException e) {
            LOG.warn("cannot save that this node has joined, will retry: {}", Causes.describe(e));
        }
    }

    /**
     * Asks why no Raft leader calls this node. It begins to join again if the leader has a former address of it, or has given
     * up on its joining.
     *
     * @return whether the leader says that this node is no member any more
     */
    boolean checkRemovedByLeader() {
        LeaderView view = findLeaderView();
        if (view == null) {
            return false;
        }
        if (view.containsWithOtherAddress(raft.selfPeer())) {
            restartJoin("its address has changed");
        } else if (!view.contains(raft.self())) {
            if (isRecorded) {
                return true;
            }
            restartJoin("it was unreachable for too long while joining");
        }
        return false;
    }

    private void restartJoin(String reason) {
        LOG.warn("this node rejoins the Raft group with its data, because {}", reason);
        try {
            files.writeEntry(JoinState.EMPTY);
            isRecorded = false;
            isComplete = false;
        } catch (IOException e) {
            LOG.warn("cannot rejoin the Raft group yet, will retry: {}", Causes.describe(e));
        }
    }

    /** Asks the Raft leader to remove this node from the voters. Returns true when it is none any more. */
    boolean resign() {
        LeaderView view = findLeaderView();
        try {
            if (view != null && view.contains(raft.self())) {
                raft.adminClient().changeVoters(view.leader(), view.voters(), view.without(raft.self()));
            }
            return view != null;
        } catch (IOException e) {
            LOG.info("cannot leave the Raft group yet: {}", Causes.describe(e));
            return false;
        }
    }

    /** The Raft leader and the voters, according to the leader. */
    private record LeaderView(RaftPeerId leader, List<RaftPeer> voters) {
        boolean contains(RaftPeerId node) {
            return voters.stream().anyMatch(each -> each.getId().equals(node));
        }

        boolean containsWithOtherAddress(RaftPeer node) {
            return voters.stream()
                    .anyMatch(each -> each.getId().equals(node.getId())
                            && !each.getAddress().equals(node.getAddress()));
        }

        List<RaftPeer> without(RaftPeerId node) {
            return voters.stream().filter(each -> !each.getId().equals(node)).toList();
        }
    }

    private @Nullable LeaderView findLeaderViewOrLog() {
        LeaderView view = findLeaderView();
        if (view == null && !isNoLeaderLogged) {
            LOG.info(
                    "this node can join when a majority of the cluster runs without it. If that will not happen, use force_boot on a node that has the data");
        }
        isNoLeaderLogged = view == null;
        return view;
    }

    /** Looks for the leader, also among nodes that have joined since this one got its list. */
    private @Nullable LeaderView findLeaderView() {
        Deque<RaftPeer> pendingPeers = new ArrayDeque<>(raft.otherInitialVoters());
        pendingPeers.addAll(raft.currentVoters());
        Set<RaftPeerId> queriedPeers = new HashSet<>(Set.of(raft.self()));
        for (RaftPeer peer = pendingPeers.poll(); peer != null; peer = pendingPeers.poll()) {
            raft.adminClient().addPeers(List.of(peer));
            GroupInfoReply reply = queriedPeers.add(peer.getId()) ? queryGroupInfo(peer.getId()) : null;
            if (reply != null) {
                List<RaftPeer> current = List.copyOf(reply.getGroup().getPeers());
                if (reply.getRoleInfoProto().getRole() == RaftPeerRole.LEADER) {
                    return new LeaderView(peer.getId(), current);
                }
                pendingPeers.addAll(current);
            }
        }
        return null;
    }

    private @Nullable GroupInfoReply queryGroupInfo(RaftPeerId peer) {
        try {
            return raft.adminClient().getGroupInfo(peer);
        } catch (IOException e) {
            if (String.valueOf(e.getMessage()).contains(RaftAuthInterceptor.REFUSAL_MESSAGE)
                    && loggedForeignPeers.add(peer)) {
                LOG.warn(
                        "{} belongs to another cluster than this node, or has a different cluster secret."
                                + " Reset the one that is in the wrong cluster, and let it join",
                        peer);
            }
            return null;
        }
    }
}
