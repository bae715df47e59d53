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
    private final Stage atStart;
    private volatile int generation;
    private boolean isBegun;
    private boolean isComplete;
    private boolean isRecorded;
    private boolean isLeaderMissed;
    private final Set<RaftPeerId> foreign = new HashSet<>();
    private List<String> lastSilent = List.of();

    GroupFormation(MetadataSettings settings, MemberState state, LocalRaftServer raft) {
        this.settings = settings;
        this.files = settings.files();
        this.raft = raft;
        this.atStart = state.stage();
        this.generation = state.generation();
        this.isBegun = hadLog();
        this.isComplete = atStart == Stage.VOTER;
        this.isRecorded = isComplete;
        raft.candidacy().learner(atStart == Stage.LEARNER);
    }

    /** The generation of this node's data. It is that of the cluster after {@link #step} has returned true. */
    int generation() {
        return generation;
    }

    /** Whether this node had a log when its store was opened. */
    boolean hadLog() {
        return atStart == Stage.VOTER || atStart == Stage.LEARNER;
    }

    /** Returns true when this node is a voter, or becomes one without further steps. */
    boolean step() {
        try {
            if (!isBegun) {
                begin();
            } else if (!isComplete) {
                rejoin();
            }
        } catch (IOException e) {
            LOG.info("cannot join the Raft group yet, will retry: {}", Causes.describe(e));
        }
        return isBegun && isComplete;
    }

    /**
     * Returns true when another node has a newer generation. Then this node was left behind, and its data must not be
     * used.
     */
    boolean isLeftBehind() {
        for (RaftPeer other : raft.others()) {
            try {
                if (raft.peers().newerGeneration(other.getId(), generation) > generation) {
                    return true;
                }
            } catch (IOException e) {
                // A node that does not answer cannot report its generation.
                continue;
            }
        }
        return false;
    }

    private void begin() throws IOException {
        boolean isSomewhere = false;
        boolean isUnknown = false;
        List<String> silent = new ArrayList<>();
        for (RaftPeer other : raft.others()) {
            try {
                adopt(raft.peers().newerGeneration(other.getId(), generation));
                isSomewhere |= hasLog(raft.peers().ask(other.getId()));
            } catch (IOException e) {
                isUnknown = true;
                silent.add(other.getId() + " (" + e.getMessage() + ")");
            }
        }
        if (isSomewhere) {
            beginEmpty();
        } else if (!isUnknown && atStart == Stage.LOST) {
            throw new IOException(
                    "the metadata of this node was corrupt, and no other node has any. Restore the directory "
                            + settings.folder() + " of one node from a backup");
        } else if (!isUnknown && atStart == Stage.NEW) {
            LOG.info("no initial member has metadata: all of them form a new cluster");
            begin(JoinState.WITH_VOTERS);
            isRecorded = true;
            isComplete = true;
        } else if (!silent.equals(lastSilent)) {
            lastSilent = silent;
            LOG.info("waiting for the other initial members before the cluster is formed: {}", silent);
        }
    }

    /** A node without data takes the generation of the cluster that it finds. */
    private void adopt(int found) throws IOException {
        if (found > generation) {
            LOG.info("the cluster is in generation {}", found);
            files.adopt(found);
            generation = found;
            raft.generation(found);
        }
    }

    private void begin(JoinState how) throws IOException {
        files.note(how);
        raft.addGroup(how == JoinState.WITH_VOTERS);
        AtomicFile.fsyncFolder(settings.folder());
        isBegun = true;
    }

    /** A node that is not in the group, or that has no entry, counts as new. */
    private static boolean hasLog(@Nullable GroupInfoReply answer) {
        return answer != null
                && (answer.getLogInfoProto().hasLastEntry()
                        || answer.getLogInfoProto().hasLastSnapshot()
                        || answer.getLogInfoProto().hasCommitted());
    }

    /**
     * The leader first removes this node from the voters. Otherwise the node would take the leader's log for its own,
     * start an election when the leader stops replicating to it, and then be told to leave.
     */
    private void beginEmpty() throws IOException {
        LeaderView voters = awaitedVoters();
        if (voters == null) {
            return;
        }
        if (voters.has(raft.self())) {
            LOG.warn(
                    "{} is a cluster member, but has no metadata: it rejoins, and"
                            + " fetches the metadata from the other nodes",
                    raft.self());
            raft.peers().vote(voters.leader(), voters.current(), voters.without(raft.self()));
        }
        LOG.info("this node joins as a learner, and votes when it has caught up");
        raft.candidacy().learner(true);
        begin(JoinState.EMPTY);
    }

    /** Only the leader's word counts: this node gets the log before it is a voter, and the attempt may still fail. */
    private void rejoin() throws IOException {
        if (!raft.isLeader()) {
            LeaderView voters = awaitedVoters();
            // Without a leader this node may have the longest log, so that only it can be elected.
            raft.candidacy().learner(voters != null);
            if (voters == null) {
                return;
            }
            RaftPeerId outdated = outdatedSelf(voters);
            if (outdated != null) {
                raft.peers().vote(voters.leader(), voters.current(), voters.without(outdated));
                return;
            }
            if (!voters.has(raft.self())) {
                raft.peers().vote(voters.leader(), voters.current(), withSelf(voters.current()));
            }
        }
        raft.candidacy().learner(false);
        isComplete = true;
    }

    /** This node with a former address or name. That voter goes first, or else one process could vote twice. */
    private @Nullable RaftPeerId outdatedSelf(LeaderView voters) throws IOException {
        if (voters.hasElsewhere(raft.selfPeer())) {
            return raft.self();
        }
        return files.newName()
                .map(each -> RaftPeerId.valueOf(each.from().value()))
                .filter(voters::has)
                .orElse(null);
    }

    private List<RaftPeer> withSelf(List<RaftPeer> current) {
        List<RaftPeer> with = new ArrayList<>(current);
        if (current.size() == 1) {
            // A node that was alone may have listened on another address when it began its log.
            raft.others().stream()
                    .filter(known -> known.getId().equals(current.get(0).getId()))
                    .forEach(known -> with.set(0, known));
        }
        with.add(raft.selfPeer());
        return with;
    }

    /**
     * Ends the joining when the metadata names this node. Until then the leader takes the vote of a silent node away, and
     * the next start asks for it again.
     */
    void noteIfRecorded(ClusterImage image) {
        try {
            if (!isRecorded && image.isMember(settings.node())) {
                files.note(JoinState.JOINED);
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
    boolean askLeader() {
        LeaderView voters = voters();
        if (voters == null) {
            return false;
        }
        if (voters.hasElsewhere(raft.selfPeer())) {
            joinAgain("its address has changed");
        } else if (!voters.has(raft.self())) {
            if (isRecorded) {
                return true;
            }
            joinAgain("it was unreachable for too long while joining");
        }
        return false;
    }

    private void joinAgain(String why) {
        LOG.warn("this node rejoins the Raft group with its data, because {}", why);
        try {
            files.note(JoinState.EMPTY);
            isRecorded = false;
            isComplete = false;
        } catch (IOException e) {
            LOG.warn("cannot rejoin the Raft group yet, will retry: {}", Causes.describe(e));
        }
    }

    /** Asks the Raft leader to remove this node from the voters. Returns true when it is none any more. */
    boolean resign() {
        LeaderView voters = voters();
        try {
            if (voters != null && voters.has(raft.self())) {
                raft.peers().vote(voters.leader(), voters.current(), voters.without(raft.self()));
            }
            return voters != null;
        } catch (IOException e) {
            LOG.info("cannot leave the Raft group yet: {}", Causes.describe(e));
            return false;
        }
    }

    /** The Raft leader and the voters, according to the leader. */
    private record LeaderView(RaftPeerId leader, List<RaftPeer> current) {
        boolean has(RaftPeerId node) {
            return current.stream().anyMatch(each -> each.getId().equals(node));
        }

        boolean hasElsewhere(RaftPeer node) {
            return current.stream()
                    .anyMatch(each -> each.getId().equals(node.getId())
                            && !each.getAddress().equals(node.getAddress()));
        }

        List<RaftPeer> without(RaftPeerId node) {
            return current.stream().filter(each -> !each.getId().equals(node)).toList();
        }
    }

    private @Nullable LeaderView awaitedVoters() {
        LeaderView voters = voters();
        if (voters == null && !isLeaderMissed) {
            LOG.info(
                    "this node can join when a majority of the cluster runs without it. If that will not happen, use force_boot on a node that has the data");
        }
        isLeaderMissed = voters == null;
        return voters;
    }

    /** Looks for the leader, also among nodes that have joined since this one got its list. */
    private @Nullable LeaderView voters() {
        Deque<RaftPeer> toAsk = new ArrayDeque<>(raft.others());
        toAsk.addAll(raft.members());
        Set<RaftPeerId> asked = new HashSet<>(Set.of(raft.self()));
        for (RaftPeer other = toAsk.poll(); other != null; other = toAsk.poll()) {
            raft.peers().learn(List.of(other));
            GroupInfoReply answer = asked.add(other.getId()) ? answerOf(other.getId()) : null;
            if (answer != null) {
                List<RaftPeer> current = List.copyOf(answer.getGroup().getPeers());
                if (answer.getRoleInfoProto().getRole() == RaftPeerRole.LEADER) {
                    return new LeaderView(other.getId(), current);
                }
                toAsk.addAll(current);
            }
        }
        return null;
    }

    private @Nullable GroupInfoReply answerOf(RaftPeerId peer) {
        try {
            return raft.peers().ask(peer);
        } catch (IOException e) {
            if (String.valueOf(e.getMessage()).contains(RaftAuthInterceptor.REFUSAL) && foreign.add(peer)) {
                LOG.warn(
                        "{} belongs to another cluster than this node, or has a different cluster secret."
                                + " Reset the one that is in the wrong cluster, and let it join",
                        peer);
            }
            return null;
        }
    }
}
