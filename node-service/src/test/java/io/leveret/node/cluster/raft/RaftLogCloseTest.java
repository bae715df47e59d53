package io.leveret.node.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.AutoCloseableLock;
import org.junit.jupiter.api.Test;

class RaftLogCloseTest extends MetadataStores {
    /** The most entries that leave the cache within its limit, as each has its own segment, and the last is open. */
    private static final int CACHED_ENTRIES = 3;

    @Test
    void closeDoesNotDeadlockWithACacheEviction() throws Exception {
        electionMin = Duration.ofMinutes(10);
        LocalRaftServer server =
                new LocalRaftServer(settings("a@host"), VOTER, group -> new BaseStateMachine(), () -> {});
        server.start();
        SegmentedRaftLog log = (SegmentedRaftLog) server.division().getRaftLog();
        String evictionThread = server.division().getMemberId() + "-cacheEviction";
        for (int index = 0; index < CACHED_ENTRIES; index++) {
            get(appendInNewSegment(log, index));
        }
        FutureTask<Boolean> closed = new FutureTask<>(() -> {
            server.close();
            return true;
        });

        // The lock is fair, so the close gets it before the eviction does.
        AutoCloseableLock lock = log.writeLock();
        try (lock) {
            new Thread(closed).start();
            await().until(() -> waitsInLog("close"));
            appendInNewSegment(log, CACHED_ENTRIES);
            await().until(() -> waitsInLog("checkAndEvictCache") || !isAlive(evictionThread));
        }

        assertThat(closed.get(30, TimeUnit.SECONDS)).isTrue();
    }

    /** Each term starts a segment, which wakes the eviction thread. */
    private static CompletableFuture<Long> appendInNewSegment(SegmentedRaftLog log, int index) {
        return log.appendEntry(LogEntryProto.newBuilder()
                .setTerm(index + 1)
                .setIndex(index)
                .setMetadataEntry(MetadataProto.getDefaultInstance())
                .build());
    }

    private static boolean waitsInLog(String method) {
        return Thread.getAllStackTraces().entrySet().stream()
                .filter(thread -> thread.getKey().getState() == Thread.State.WAITING)
                .flatMap(thread -> Arrays.stream(thread.getValue()))
                .anyMatch(frame -> frame.getClassName().equals(SegmentedRaftLog.class.getName())
                        && frame.getMethodName().equals(method));
    }

    private static boolean isAlive(String threadName) {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().startsWith(threadName));
    }
}
