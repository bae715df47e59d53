package io.leveret.node.simulation;

import io.leveret.node.cluster.replication.core.ReplicaState;
import io.leveret.node.cluster.replication.storage.SharedJournal;
import io.leveret.node.journal.CrashingJournal;
import io.leveret.node.journal.JournalStatistics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/**
 * A process that has a node of each of several queues. Their replicas share one real journal on simulated files. Each
 * {@link SimulatedDisk} still notes the records of its replicas. So after a crash the process can check that the
 * journal has all records that it had reported as durable, in their order, and nothing of other replicas.
 */
final class SimulatedProcess {
    private final Random random;
    private final SharedJournal journal;
    private final List<SimulatedNode> nodes;
    private final Set<SimulatedNode> serving = new HashSet<>();
    /** Replicas that were removed, as long as that is not on disk. */
    private final Set<Long> dropping = new HashSet<>();

    /** Removed replicas that a crash has brought back. They are removed once more. */
    private final Set<Long> mayReturn = new HashSet<>();

    private long releasedFiles;
    private long copiedBytes;
    private Map<Long, ReplicaState> found = Map.of();
    private boolean isRunning;

    SimulatedProcess(Random random, List<SimulatedNode> nodes) {
        this.random = random;
        this.nodes = nodes;
        journal = new SharedJournal(random);
        nodes.forEach(each -> each.process = this);
    }

    /** The number of the stream. In a cluster the generation alone would do, since all queues have one metadata. */
    private long number(SimulatedNode node, SimulatedDisk.Stream stream) {
        return stream.generation() * nodes.size() + nodes.indexOf(node);
    }

    // ---- starts and crashes

    /** The process starts, if it does not run yet. @return the replicas of the node */
    Map<SimulatedDisk.Stream, ReplicaState> recover(SimulatedNode node) {
        if (!isRunning) {
            isRunning = true;
            serving.clear();
            found = new TreeMap<>(journal.start());
            mayReturn.addAll(dropping);
            mayReturn.retainAll(found.keySet());
            dropping.clear();
        }
        Map<SimulatedDisk.Stream, ReplicaState> states = new HashMap<>();
        for (SimulatedDisk.Stream each : node.disk.streams()) {
            ReplicaState state = found.remove(number(node, each));
            if (state != null) {
                node.disk.found(each, countOf(node, each, state));
                states.put(each, state);
            } else if (node.disk.synced(each) > 0) {
                throw new Violation("I9 replica " + each + " of node " + node.number + " is gone, with "
                        + node.disk.synced(each) + " durable records");
            } else {
                node.disk.delete(each);
            }
        }
        return states;
    }

    /** How many of the replica's records lead to the state that the journal has. */
    private static int countOf(SimulatedNode node, SimulatedDisk.Stream stream, ReplicaState state) {
        List<byte[]> records = node.disk.records(stream);
        String difference = null;
        int longest = -1;
        for (int count = records.size(); count >= node.disk.synced(stream); count--) {
            difference = node.cluster.checks.differenceAfterRestart(node, stream, state, count);
            // A lost record may have done no more than make purged ids known. A merge can bring those back.
            if (difference == null && node.cluster.seams.knowsTheSame(state, records.subList(0, count))) {
                return count;
            }
            longest = difference == null ? Math.max(longest, count) : longest;
        }
        if (longest >= 0) {
            return longest;
        }
        throw new Violation("I9 replica " + stream + " of node " + node.number + " lacks some of "
                + node.disk.synced(stream) + " durable records, or has others: " + difference);
    }

    /** The node crashes, and with it the process. */
    void crashed(SimulatedNode node) {
        if (isRunning) {
            isRunning = false;
            JournalStatistics last = journal.files().journal().statistics();
            releasedFiles += last.releasedFiles();
            copiedBytes += last.copiedBytes();
        }
        if (node.replica != null) {
            node.disk.reported(node.replica.stream, node.replica.reported());
        }
    }

    void count(Coverage coverage) {
        JournalStatistics last = journal.files().journal().statistics();
        coverage.releasedFiles += releasedFiles + last.releasedFiles();
        coverage.copiedBytes += copiedBytes + last.copiedBytes();
    }

    // ---- replicas

    SharedJournal.Stream open(
            SimulatedNode node, SimulatedDisk.Stream stream, ReplicaState state, boolean isRecovered) {
        node.disk.open(stream);
        return journal.open(node.executor, number(node, stream), stream.incarnation(), state, isRecovered);
    }

    void drop(SimulatedNode node, SimulatedDisk.Stream stream) {
        dropping.add(number(node, stream));
        journal.drop(number(node, stream));
    }

    /** The node has opened its replica. When all have, the journal may release old files. */
    void serves(SimulatedNode node) {
        if (serving.add(node) && serving.size() == nodes.size()) {
            found.keySet().forEach(each -> {
                if (!mayReturn.contains(each)) {
                    throw new Violation("I9 stream " + each + " is back, although its end was on disk");
                }
                dropping.add(each);
                journal.drop(each);
            });
            found = Map.of();
            mayReturn.clear();
            journal.serve();
        }
    }

    // ---- the threads of the journal

    /** The journal's threads run for a while. The process may crash meanwhile. */
    void work() {
        try {
            if (random.nextInt(3) == 0) {
                syncFiles();
            } else {
                journal.files().run();
            }
        } catch (CrashingJournal.Crashed e) {
            nodes.get(0).crash();
            return;
        }
        nodes.forEach(each -> each.inBatch(() -> {}));
    }

    /** Everything gets on disk, if the process does not crash before. */
    void sync() {
        try {
            syncFiles();
        } catch (CrashingJournal.Crashed e) {
            // The caller ends the process anyway.
        }
    }

    private void syncFiles() throws CrashingJournal.Crashed {
        List<Long> dropped = new ArrayList<>(dropping);
        journal.files().sync();
        dropped.forEach(dropping::remove);
    }

    /** The process will crash in the middle of an operation on its files, soon. */
    void crashSoon() {
        journal.files().crashAfter(random.nextInt(200));
    }

    void crashNoMore() {
        journal.files().crashAfter(Long.MAX_VALUE);
    }
}
