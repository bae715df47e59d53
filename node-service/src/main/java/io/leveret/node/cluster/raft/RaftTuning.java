package io.leveret.node.cluster.raft;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** Builds the Ratis configuration. Comments explain the settings that differ from the defaults. */
final class RaftTuning {
    /** Maximum command size in bytes. A multi-queue command must stay below it. */
    static final int MAX_COMMAND_BYTES = 4 << 20;

    private static final int BUFFER_MARGIN_BYTES = 64 << 10;
    /** Ratis keeps the entries of the newest segments in memory, so small segments use less heap. */
    private static final int SEGMENT_BYTES = 1 << 20;

    private static final int SEGMENTS_IN_MEMORY = 2;
    private static final int PREALLOCATED_BYTES = 1 << 20;
    private static final int SNAPSHOT_CHUNK_BYTES = 1 << 20;
    private static final int RETAINED_SNAPSHOTS = 2;
    private static final int PURGE_GAP = 1024;
    private static final int RETAINED_ENTRIES = 5_000;
    private static final long CLOSE_THRESHOLD_HOURS = 24;
    private static final long REQUEST_TIMEOUT_SECONDS = 3;
    private static final long SINGLE_NODE_ELECTION_MILLIS = 100;

    private RaftTuning() {}

    static RaftProperties of(MetadataSettings settings) {
        RaftProperties props = new RaftProperties();
        // The default is a temporary directory.
        RaftServerConfigKeys.setStorageDir(props, List.of(settings.dir().toFile()));
        RaftServerConfigKeys.setStorageFreeSpaceMin(props, SizeInBytes.valueOf(0));
        // By default, Ratis closes its group after a long freeze, which leaves the node without metadata.
        RaftServerConfigKeys.setCloseThreshold(props, TimeDuration.valueOf(CLOSE_THRESHOLD_HOURS, TimeUnit.HOURS));
        GrpcConfigKeys.Server.setHost(props, settings.listenAddress());
        GrpcConfigKeys.Server.setPort(props, settings.localVoter().port());
        configureTimeouts(props, settings);
        configureLog(props);
        RaftServerConfigKeys.Read.setOption(props, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        RaftServerConfigKeys.Read.setTimeout(props, seconds(REQUEST_TIMEOUT_SECONDS));
        // Ratis's leader lease depends on clocks, and a linearizable read must not. See TermCheck.
        RaftServerConfigKeys.Read.setLeaderLeaseEnabled(props, false);
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(props, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(props, settings.snapshotEntries());
        RaftServerConfigKeys.Snapshot.setCreationGap(props, 1);
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(props, RETAINED_SNAPSHOTS);
        return props;
    }

    private static void configureTimeouts(RaftProperties props, MetadataSettings settings) {
        TimeDuration min = millis(settings.minElectionTimeout().toMillis());
        TimeDuration max = millis(settings.maxElectionTimeout().toMillis());
        RaftServerConfigKeys.Rpc.setTimeoutMin(props, min);
        RaftServerConfigKeys.Rpc.setTimeoutMax(props, max);
        // A single node has no leader to wait for.
        long firstMillis = settings.voters().size() == 1
                ? SINGLE_NODE_ELECTION_MILLIS
                : settings.minElectionTimeout().toMillis();
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(props, millis(firstMillis / 2));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(props, millis(firstMillis));
        RaftServerConfigKeys.Rpc.setRequestTimeout(props, seconds(REQUEST_TIMEOUT_SECONDS));
        RaftClientConfigKeys.Rpc.setRequestTimeout(props, seconds(REQUEST_TIMEOUT_SECONDS));
        // Call ids are never reused, so expire Ratis's retry cache early. By default it retains a minute of replies.
        RaftServerConfigKeys.RetryCache.setExpiryTime(props, seconds(REQUEST_TIMEOUT_SECONDS));
        // By default the leader waits 1 ms between entries, and 5 s before it retries an unreachable follower.
        RaftServerConfigKeys.Log.Appender.setWaitTimeMin(props, TimeDuration.ZERO);
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(props, "1ms,10, 250ms,1000000000");
        // This allows a cluster of two to replace a node that lost its disk.
        RaftServerConfigKeys.LeaderElection.setMemberMajorityAdd(props, true);
    }

    private static void configureLog(RaftProperties props) {
        SizeInBytes maxCommandSize = SizeInBytes.valueOf(MAX_COMMAND_BYTES);
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(props, maxCommandSize);
        // Ratis starts only if the write buffer is slightly larger than the appender's buffer limit.
        RaftServerConfigKeys.Log.setWriteBufferSize(
                props, SizeInBytes.valueOf(MAX_COMMAND_BYTES + BUFFER_MARGIN_BYTES));
        RaftServerConfigKeys.Log.setSegmentSizeMax(props, SizeInBytes.valueOf(SEGMENT_BYTES));
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(props, SEGMENTS_IN_MEMORY);
        RaftServerConfigKeys.Log.setPreallocatedSize(props, SizeInBytes.valueOf(PREALLOCATED_BYTES));
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(props, SizeInBytes.valueOf(SNAPSHOT_CHUNK_BYTES));
        // By default a follower chains its appends, and after one failure all later ones fail until it restarts.
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(props, false);
        // Do not log each commit index. It is not needed, because a starting node waits for the leader's.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(props, false);
        // A long-absent node must not prevent the others from truncating their logs. It gets a snapshot later.
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(props, true);
        RaftServerConfigKeys.Log.setPurgeGap(props, PURGE_GAP);
        RaftServerConfigKeys.Log.setPurgePreservationLogNum(props, RETAINED_ENTRIES);
    }

    private static TimeDuration millis(long count) {
        return TimeDuration.valueOf(count, TimeUnit.MILLISECONDS);
    }

    private static TimeDuration seconds(long count) {
        return TimeDuration.valueOf(count, TimeUnit.SECONDS);
    }
}
