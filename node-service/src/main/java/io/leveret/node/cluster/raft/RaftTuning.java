package io.leveret.node.cluster.raft;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** The settings of Ratis, with the reasons for those that differ from the defaults. */
final class RaftTuning {
    /** The largest command in bytes. A batch for many queues must stay below it. */
    static final int COMMAND_BYTES_MAX = 4 << 20;

    private static final int WRITE_BUFFER_EXTRA = 64 << 10;
    /** Ratis keeps the entries of the newest files in memory, so small files need less of it. */
    private static final int SEGMENT_BYTES = 1 << 20;

    private static final int SEGMENTS_IN_MEMORY = 2;
    private static final int PREALLOCATED_BYTES = 1 << 20;
    private static final int SNAPSHOT_CHUNK_BYTES = 1 << 20;
    private static final int SNAPSHOTS_KEPT = 2;
    private static final int PURGE_GAP = 1024;
    private static final int ENTRIES_KEPT = 5_000;
    private static final long CLOSE_HOURS = 24;
    private static final long REQUEST_SECONDS = 3;
    private static final long ALONE_MILLIS = 100;

    private RaftTuning() {}

    static RaftProperties of(MetadataSettings settings) {
        RaftProperties properties = new RaftProperties();
        // The default is a temporary directory.
        RaftServerConfigKeys.setStorageDir(properties, List.of(settings.folder().toFile()));
        RaftServerConfigKeys.setStorageFreeSpaceMin(properties, SizeInBytes.valueOf(0));
        // After a long freeze the process must continue. By default Ratis would close its group and leave the node
        // without metadata.
        RaftServerConfigKeys.setCloseThreshold(properties, TimeDuration.valueOf(CLOSE_HOURS, TimeUnit.HOURS));
        GrpcConfigKeys.Server.setHost(properties, settings.listenAddress());
        GrpcConfigKeys.Server.setPort(properties, settings.self().port());
        timeouts(properties, settings);
        log(properties);
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        RaftServerConfigKeys.Read.setTimeout(properties, seconds(REQUEST_SECONDS));
        // Ratis's lease depends on clocks, and an up-to-date read must not: see TermCheck.
        RaftServerConfigKeys.Read.setLeaderLeaseEnabled(properties, false);
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, settings.snapshotEntries());
        RaftServerConfigKeys.Snapshot.setCreationGap(properties, 1);
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, SNAPSHOTS_KEPT);
        return properties;
    }

    private static void timeouts(RaftProperties properties, MetadataSettings settings) {
        TimeDuration min = millis(settings.electionMin().toMillis());
        TimeDuration max = millis(settings.electionMax().toMillis());
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, min);
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, max);
        // A node that is alone has no leader to wait for.
        long first = settings.voters().size() == 1
                ? ALONE_MILLIS
                : settings.electionMin().toMillis();
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, millis(first / 2));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, millis(first));
        RaftServerConfigKeys.Rpc.setRequestTimeout(properties, seconds(REQUEST_SECONDS));
        RaftClientConfigKeys.Rpc.setRequestTimeout(properties, seconds(REQUEST_SECONDS));
        // No call id is used twice. By default an idle node would keep the replies of its last busy minute.
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties, seconds(REQUEST_SECONDS));
        // By default the leader waits a millisecond between two entries, and 5 s before it calls a follower that was
        // away.
        RaftServerConfigKeys.Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(properties, "1ms,10, 250ms,1000000000");
        // This allows a cluster of two to replace a node that lost its disk.
        RaftServerConfigKeys.LeaderElection.setMemberMajorityAdd(properties, true);
    }

    private static void log(RaftProperties properties) {
        SizeInBytes command = SizeInBytes.valueOf(COMMAND_BYTES_MAX);
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, command);
        // The server starts only if this is some bytes larger than the limit above.
        RaftServerConfigKeys.Log.setWriteBufferSize(
                properties, SizeInBytes.valueOf(COMMAND_BYTES_MAX + WRITE_BUFFER_EXTRA));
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
        // A node that is away for long must not keep the logs of the others from being truncated. It gets a snapshot
        // later.
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
        RaftServerConfigKeys.Log.setPurgeGap(properties, PURGE_GAP);
        RaftServerConfigKeys.Log.setPurgePreservationLogNum(properties, ENTRIES_KEPT);
    }

    private static TimeDuration millis(long count) {
        return TimeDuration.valueOf(count, TimeUnit.MILLISECONDS);
    }

    private static TimeDuration seconds(long count) {
        return TimeDuration.valueOf(count, TimeUnit.SECONDS);
    }
}
