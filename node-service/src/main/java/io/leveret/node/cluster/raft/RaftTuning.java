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

    private static final int WRITE_BUFFER_MARGIN_BYTES = 64 << 10;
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
        RaftProperties properties = new RaftProperties();
        // The default is a temporary directory.
        RaftServerConfigKeys.setStorageDir(properties, List.of(settings.folder().toFile()));
        RaftServerConfigKeys.setStorageFreeSpaceMin(properties, SizeInBytes.valueOf(0));
        // After a long freeze the process must continue. By default Ratis would close its group and leave the node
        // without metadata.
        RaftServerConfigKeys.setCloseThreshold(properties, TimeDuration.valueOf(CLOSE_THRESHOLD_HOURS, TimeUnit.HOURS));
        GrpcConfigKeys.Server.setHost(properties, settings.listenAddress());
        GrpcConfigKeys.Server.setPort(properties, settings.localVoter().port());
        configureTimeouts(properties, settings);
        configureLog(properties);
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        RaftServerConfigKeys.Read.setTimeout(properties, seconds(REQUEST_TIMEOUT_SECONDS));
        // Ratis's leader lease depends on clocks, and a linearizable read must not. See TermCheck.
        RaftServerConfigKeys.Read.setLeaderLeaseEnabled(properties, false);
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, settings.snapshotEntries());
        RaftServerConfigKeys.Snapshot.setCreationGap(properties, 1);
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, RETAINED_SNAPSHOTS);
        return properties;
    }

    private static void configureTimeouts(RaftProperties properties, MetadataSettings settings) {
        TimeDuration min = millis(settings.minElectionTimeout().toMillis());
        TimeDuration max = millis(settings.maxElectionTimeout().toMillis());
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, min);
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, max);
        // A single node has no leader to wait for.
        long firstElectionMillis = settings.voters().size() == 1
                ? SINGLE_NODE_ELECTION_MILLIS
                : settings.minElectionTimeout().toMillis();
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, millis(firstElectionMillis / 2));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, millis(firstElectionMillis));
        RaftServerConfigKeys.Rpc.setRequestTimeout(properties, seconds(REQUEST_TIMEOUT_SECONDS));
        RaftClientConfigKeys.Rpc.setRequestTimeout(properties, seconds(REQUEST_TIMEOUT_SECONDS));
        // Call ids are never reused. By default an idle node would retain the replies from its last busy minute.
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties, seconds(REQUEST_TIMEOUT_SECONDS));
        // By default the leader waits a millisecond between two entries, and 5 s before it retries an unreachable
        // follower.
        RaftServerConfigKeys.Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(properties, "1ms,10, 250ms,1000000000");
        // This allows a cluster of two to replace a node that lost its disk.
        RaftServerConfigKeys.LeaderElection.setMemberMajorityAdd(properties, true);
    }

    private static void configureLog(RaftProperties properties) {
        SizeInBytes maxCommandSize = SizeInBytes.valueOf(MAX_COMMAND_BYTES);
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, maxCommandSize);
        // The server starts only if this is slightly larger than the limit above.
        RaftServerConfigKeys.Log.setWriteBufferSize(
                properties, SizeInBytes.valueOf(MAX_COMMAND_BYTES + WRITE_BUFFER_MARGIN_BYTES));
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(SEGMENT_BYTES));
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, SEGMENTS_IN_MEMORY);
        RaftServerConfigKeys.Log.setPreallocatedSize(properties, SizeInBytes.valueOf(PREALLOCATED_BYTES));
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(
                properties, SizeInBytes.valueOf(SNAPSHOT_CHUNK_BYTES));
        // By default a follower chains its appends, and after one failure all later ones fail until it restarts.
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
        // This would add a log entry per commit without a benefit: a starting node waits for the leader's commit index
        // anyway.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        // A long-absent node must not prevent the others from truncating their logs. It gets a snapshot later.
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
        RaftServerConfigKeys.Log.setPurgeGap(properties, PURGE_GAP);
        RaftServerConfigKeys.Log.setPurgePreservationLogNum(properties, RETAINED_ENTRIES);
    }

    private static TimeDuration millis(long count) {
        return TimeDuration.valueOf(count, TimeUnit.MILLISECONDS);
    }

    private static TimeDuration seconds(long count) {
        return TimeDuration.valueOf(count, TimeUnit.SECONDS);
    }
}
