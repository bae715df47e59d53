package io.leveret.node.cluster.raft;

import java.io.Closeable;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.util.PeerProxyMap;

/**
 * Every private member of Ratis that Leveret uses, each with the reason why no public call will do. All are looked up
 * when this class is loaded, so {@code RatisInternalsTest} fails with a release of Ratis that lacks one.
 */
final class RatisInternals {
    private static final String IMPL = "org.apache.ratis.server.impl.";
    private static final String SERVER = IMPL + "RaftServerImpl";
    private static final String PEER_AND_PROXY = "org.apache.ratis.util.PeerProxyMap$PeerAndProxy";

    private static final Method ROLE = method(SERVER, "getRole");
    private static final Method STATE = method(SERVER, "getState");
    private static final Method START_AS_PEER = method(SERVER, "startAsPeer", RaftPeerRole.class);
    private static final Method TO_FOLLOWER =
            method(SERVER, "changeToFollowerAndPersistMetadata", long.class, boolean.class, Object.class);
    private static final Method PAUSE_ELECTIONS = method(IMPL + "RoleInfo", "setLeaderElectionPause", boolean.class);
    private static final Method LEADER_STATE = method(IMPL + "RoleInfo", "getLeaderState");
    private static final Method APPENDERS = method(IMPL + "LeaderStateImpl", "getLogAppenders");
    private static final Method UPDATER = method(IMPL + "ServerState", "getStateMachineUpdater");
    private static final Method WAKE_UPDATER = method(IMPL + "StateMachineUpdater", "notifyUpdater");
    private static final Method SEND_FROM = method(GrpcLogAppender.class.getName(), "updateNextIndex", long.class);
    private static final Field PEERS = field(PeerProxyMap.class, "peers");
    private static final Field PEERS_LOCK = field(PeerProxyMap.class, "resetLock");
    private static final Method PEER = method(PEER_AND_PROXY, "getPeer");
    private static final Method TAKE_PROXY = method(PEER_AND_PROXY, "setNullProxyAndClose");

    private RatisInternals() {}

    /** Lets a joining node vote. Ratis starts it only when the leader has added it. */
    static void startAsFollower(RaftServer.Division division) {
        call(START_AS_PEER, division, RaftPeerRole.FOLLOWER);
    }

    /**
     * The public {@code leaderElectionManagementAsync} refuses a server that is still starting, which is when the pause
     * must begin. It also runs on a thread pool, where a resume could overtake a pause.
     */
    static void pauseElections(RaftServer.Division division, boolean isPaused) {
        call(PAUSE_ELECTIONS, call(ROLE, division), isPaused);
    }

    /** A node that became a candidate while elections were paused has no timer, and no public call starts one. */
    static void becomeFollower(RaftServer.Division division) {
        call(TO_FOLLOWER, division, division.getInfo().getCurrentTerm(), false, "is a voter");
    }

    /** What sends the log to each follower; empty if this node does not lead. The public view omits learners. */
    @SuppressWarnings("unchecked") // the method has this type
    static Stream<LogAppender> appenders(RaftServer.Division division) {
        return ((Optional<?>) call(LEADER_STATE, call(ROLE, division)))
                .stream().flatMap(leader -> (Stream<LogAppender>) call(APPENDERS, leader));
    }

    /** The public calls set the index without the sender's lock, and a sender that is building a request then throws. */
    static void sendFrom(LogAppender sender, long index) {
        call(SEND_FROM, sender, index);
    }

    /** The commit index can be raised in public, but the applying thread would notice only after 100 ms. */
    static void wakeApplyingThread(RaftServer.Division division) {
        call(WAKE_UPDATER, call(UPDATER, call(STATE, division)));
    }

    /**
     * Replaces the address of a peer. The public calls keep the first address of a name for as long as the process runs.
     *
     * @return the connection to the former address, which the caller closes
     */
    static Optional<Closeable> replaceAddress(PeerProxyMap<?> table, RaftPeer peer) {
        Map<?, ?> byName = (Map<?, ?>) value(PEERS, table);
        Object former;
        synchronized (value(PEERS_LOCK, table)) {
            former = byName.get(peer.getId());
            if (former == null || ((RaftPeer) call(PEER, former)).getAddress().equals(peer.getAddress())) {
                return Optional.empty();
            }
            byName.remove(peer.getId());
            table.addRaftPeers(List.of(peer));
        }
        return ((Optional<?>) call(TAKE_PROXY, former)).map(Closeable.class::cast);
    }

    private static Method method(String owner, String name, Class<?>... parameters) {
        try {
            Method method = Class.forName(owner, false, RaftServer.class.getClassLoader())
                    .getDeclaredMethod(name, parameters);
            method.setAccessible(true);
            return method;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this release of Ratis has no method " + owner + "." + name, e);
        }
    }

    private static Field field(Class<?> owner, String name) {
        try {
            Field field = owner.getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this release of Ratis has no field " + owner.getName() + "." + name, e);
        }
    }

    private static Object call(Method method, Object target, Object... arguments) {
        try {
            return method.invoke(target, arguments);
        } catch (IllegalAccessException | InvocationTargetException e) {
            throw new IllegalStateException("the method " + method.getName() + " of Ratis failed", e);
        }
    }

    private static Object value(Field field, Object target) {
        try {
            return field.get(target);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("the field " + field.getName() + " of Ratis cannot be read", e);
        }
    }
}
