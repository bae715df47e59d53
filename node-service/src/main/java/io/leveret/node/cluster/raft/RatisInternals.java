package io.leveret.node.cluster.raft;

import java.io.Closeable;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.util.AwaitToRun;
import org.apache.ratis.util.PeerProxyMap;

/**
 * Reflective access to the private members of Ratis that Leveret needs. Each method explains why the public API is
 * insufficient, and what would replace it. All members are resolved when this class is loaded, so
 * {@code RatisInternalsTest} fails if a Ratis upgrade removes one.
 */
final class RatisInternals {
    private static final String IMPL = "org.apache.ratis.server.impl.";
    private static final String SERVER_CLASS = IMPL + "RaftServerImpl";
    private static final String PEER_AND_PROXY_CLASS = "org.apache.ratis.util.PeerProxyMap$PeerAndProxy";

    private static final Method GET_ROLE = findMethod(SERVER_CLASS, "getRole");
    private static final Method GET_STATE = findMethod(SERVER_CLASS, "getState");
    private static final Method START_AS_PEER = findMethod(SERVER_CLASS, "startAsPeer", RaftPeerRole.class);
    private static final Method CHANGE_TO_FOLLOWER =
            findMethod(SERVER_CLASS, "changeToFollowerAndPersistMetadata", long.class, boolean.class, Object.class);
    private static final Method PAUSE_ELECTIONS =
            findMethod(IMPL + "RoleInfo", "setLeaderElectionPause", boolean.class);
    private static final Method GET_LEADER_STATE = findMethod(IMPL + "RoleInfo", "getLeaderState");
    private static final Method GET_LOG_APPENDERS = findMethod(IMPL + "LeaderStateImpl", "getLogAppenders");
    private static final Method GET_UPDATER = findMethod(IMPL + "ServerState", "getStateMachineUpdater");
    private static final Method UPDATE_CONFIGURATION =
            findMethod(IMPL + "ServerState", "updateConfiguration", List.class);
    private static final Method WAKE_UPDATER = findMethod(IMPL + "StateMachineUpdater", "notifyUpdater");
    private static final Field START_COMPLETE = findField(findClass(SERVER_CLASS), "startComplete");
    private static final Field UPDATER_STATE = findField(findClass(IMPL + "StateMachineUpdater"), "state");
    private static final Field CACHE_EVICTION = findField(SegmentedRaftLog.class, "cacheEviction");
    private static final Method UPDATE_NEXT_INDEX =
            findMethod(GrpcLogAppender.class.getName(), "updateNextIndex", long.class);
    private static final Field PEERS = findField(PeerProxyMap.class, "peers");
    private static final Field PEERS_LOCK = findField(PeerProxyMap.class, "resetLock");
    private static final Method GET_PEER = findMethod(PEER_AND_PROXY_CLASS, "getPeer");
    private static final Method DETACH_PROXY = findMethod(PEER_AND_PROXY_CLASS, "setNullProxyAndClose");

    private RatisInternals() {}

    /**
     * Starts a joining node so that it can vote. Ratis would wait until the leader has added it. Unnecessary once Ratis
     * lets a server vote before it is in the configuration.
     */
    static void startAsFollower(RaftServer.Division division) {
        invoke(START_AS_PEER, division, RaftPeerRole.FOLLOWER);
    }

    /**
     * Pauses or resumes elections. The public {@code leaderElectionManagementAsync} rejects a server that is still
     * starting, which is when the pause is needed. It also runs on a thread pool, where a resume could overtake a
     * pause. Unnecessary once Ratis can pause elections synchronously, in any state.
     */
    static void pauseElections(RaftServer.Division division, boolean isPaused) {
        invoke(PAUSE_ELECTIONS, invoke(GET_ROLE, division), isPaused);
    }

    /**
     * Turns a candidate into a follower, to restart the election timer that it lost while elections were paused. There
     * is no public method for this. Unnecessary once Ratis restarts that timer when elections resume.
     */
    static void becomeFollower(RaftServer.Division division) {
        invoke(CHANGE_TO_FOLLOWER, division, division.getInfo().getCurrentTerm(), false, "is a voter");
    }

    /**
     * Returns the leader's log appenders, or none on other nodes. The public API omits learners. Unnecessary once Ratis
     * reports the progress of learners, and itself repairs the appenders that {@code LogAppenderMonitor} repairs.
     */
    @SuppressWarnings("unchecked") // the return type of the reflected method
    static Stream<LogAppender> appenders(RaftServer.Division division) {
        return ((Optional<?>) invoke(GET_LEADER_STATE, invoke(GET_ROLE, division)))
                .stream().flatMap(leader -> (Stream<LogAppender>) invoke(GET_LOG_APPENDERS, leader));
    }

    /**
     * Sets a follower's next index under the appender's lock. The public setters skip the lock, so an appender that is
     * building a request may throw. Unnecessary once Ratis takes that lock in its setters.
     */
    static void setNextIndex(LogAppender appender, long index) {
        invoke(UPDATE_NEXT_INDEX, appender, index);
    }

    /**
     * Wakes the apply thread, which would otherwise take up to 100 ms to notice a raised commit index. Unnecessary once
     * Ratis wakes it whenever the commit index advances.
     */
    static void wakeApplyThread(RaftServer.Division division) {
        invoke(WAKE_UPDATER, invoke(GET_UPDATER, invoke(GET_STATE, division)));
    }

    /**
     * Whether the apply thread has started, has not stopped, and has no snapshot to load. The state machine cannot
     * tell, because Ratis finishes a load after {@code reinitialize} has returned. Unnecessary once Ratis queues a
     * snapshot that arrives during a load.
     */
    static boolean isApplyingEntries(RaftServer.Division division) {
        return hasStarted(division)
                && readField(UPDATER_STATE, invoke(GET_UPDATER, invoke(GET_STATE, division)))
                        .toString()
                        .equals("RUNNING");
    }

    /**
     * Stops the thread that evicts log segments from the cache. Closing the log waits for that thread while it holds
     * the lock that an eviction needs. Unnecessary once Ratis stops the thread before it takes the lock.
     */
    static void stopCacheEviction(RaftServer.Division division) {
        if (hasStarted(division)) {
            ((AwaitToRun) readField(CACHE_EVICTION, division.getRaftLog())).close();
        }
    }

    /** The public state is the same while the log is being opened, and while a node waits to be added to the group. */
    private static boolean hasStarted(RaftServer.Division division) {
        return ((AtomicBoolean) readField(START_COMPLETE, division)).get();
    }

    /**
     * Adopts a configuration entry in memory, and discards later ones. The public API changes the configuration only
     * through the leader. Needed for as long as {@link SnapshotConfiguration} is.
     */
    static void setConfiguration(RaftServer.Division division, LogEntryProto entry) {
        invoke(UPDATE_CONFIGURATION, invoke(GET_STATE, division), List.of(entry));
    }

    /**
     * Replaces the address of a peer. The public API keeps a peer's first address for the lifetime of the process.
     * Unnecessary once Ratis replaces a proxy when {@code addRaftPeers} gets a new address for its peer.
     *
     * @return the connection to the old address, which the caller must close
     */
    static Optional<Closeable> replaceAddress(PeerProxyMap<?> proxies, RaftPeer peer) {
        Map<?, ?> peersById = (Map<?, ?>) readField(PEERS, proxies);
        Object previous;
        synchronized (readField(PEERS_LOCK, proxies)) {
            previous = peersById.get(peer.getId());
            if (previous == null
                    || ((RaftPeer) invoke(GET_PEER, previous)).getAddress().equals(peer.getAddress())) {
                return Optional.empty();
            }
            peersById.remove(peer.getId());
            proxies.addRaftPeers(List.of(peer));
        }
        return ((Optional<?>) invoke(DETACH_PROXY, previous)).map(Closeable.class::cast);
    }

    private static Class<?> findClass(String name) {
        try {
            return Class.forName(name, false, RaftServer.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException("this release of Ratis has no class " + name, e);
        }
    }

    private static Method findMethod(String owner, String name, Class<?>... params) {
        try {
            Method method = findClass(owner).getDeclaredMethod(name, params);
            method.setAccessible(true);
            return method;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this release of Ratis has no method " + owner + "." + name, e);
        }
    }

    private static Field findField(Class<?> owner, String name) {
        try {
            Field field = owner.getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this release of Ratis has no field " + owner.getName() + "." + name, e);
        }
    }

    private static Object invoke(Method method, Object target, Object... args) {
        try {
            return method.invoke(target, args);
        } catch (IllegalAccessException | InvocationTargetException e) {
            throw new IllegalStateException("the method " + method.getName() + " of Ratis failed", e);
        }
    }

    private static Object readField(Field field, Object target) {
        try {
            return field.get(target);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("the field " + field.getName() + " of Ratis cannot be read", e);
        }
    }
}
