package io.leveret.node.cluster.raft;

import io.leveret.model.MemberAddress;
import io.leveret.model.NodeName;
import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.cluster.discovery.Roster;
import io.leveret.node.cluster.metadata.FormatVersionCheck;
import io.leveret.node.cluster.metadata.MajorityReport;
import io.leveret.node.cluster.raft.MemberState.JoinState;
import io.leveret.node.cluster.raft.MemberState.LogState;
import io.leveret.node.runtime.AtomicFile;
import io.leveret.node.runtime.FileTree;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads and writes the marker files that record which cluster a data directory belongs to, and whether it may vote. No
 * other class accesses them. Each change is durable on return, and its steps are ordered to be crash-safe. See
 * docs/internals/membership.md. Reads are thread-safe, but each file allows only one writer at a time.
 */
public final class MemberFiles {
    private static final int ROSTER_VERSION = 1;
    private static final int MAX_LEFT_CLUSTERS = 16;

    private final Path directory;
    private final Path rosterFile;
    private final Path ownerFile;
    private final Path renameFile;
    private final Path joinStateFile;
    private final Path generationFile;
    private final Path forcedBootFile;
    private final Path firstBootFile;
    /** Marks the data directory as stale. Release 0.3.0 refuses to start while this file exists. */
    private final Path outdatedMarker;
    /** Location of a Raft log that must no longer vote. Nested, so that Ratis and {@link MetadataDirectory} skip it. */
    final Path retiredLog;

    private final Path resetMarker;
    private final Path leftClustersFile;

    MemberFiles(Path metadataDirectory) {
        directory = metadataDirectory;
        rosterFile = directory.resolve("roster");
        ownerFile = directory.resolve("owner");
        renameFile = directory.resolve("renaming");
        joinStateFile = directory.resolve("begun");
        generationFile = directory.resolve("generation");
        forcedBootFile = directory.resolve("forced");
        firstBootFile = directory.resolve("entered");
        outdatedMarker = directory.resolve("outdated");
        retiredLog = directory.resolve("left-behind").resolve("log");
        resetMarker = directory.resolveSibling("resetting");
        leftClustersFile = directory.resolveSibling("left-clusters");
    }

    public static MemberFiles forDataDirectory(Path dataDir) {
        return new MemberFiles(MetadataDirectory.resolve(dataDir));
    }

    /** Reads the member state. {@code groupDirs} maps a cluster generation to its Raft group directory. */
    MemberState readState(IntFunction<Path> groupDirs) throws IOException {
        // Read in this order, because a running node stores its cluster's generation before it creates a log.
        boolean hasLog = MetadataDirectory.hasLog(directory);
        int generation = readGeneration();
        LogState log = hasLog ? LogState.FOREIGN : LogState.NONE;
        if (FileTree.isDirectory(groupDirs.apply(generation))) {
            log = hasLog ? LogState.OWN : LogState.UNFORMATTED;
        } else if (generation > 0 && FileTree.exists(StoredLog.configurationFile(groupDirs.apply(generation - 1)))) {
            log = LogState.PREVIOUS;
        }
        List<String> forcedBootLines = readLines(forcedBootFile);
        List<NodeName> removedNodes = forcedBootLines.indexOf(String.valueOf(generation)) == 0
                ? forcedBootLines.stream().skip(1).map(NodeName::new).toList()
                : null;
        return new MemberState(
                isResetting(),
                generation,
                log,
                readJoinState(),
                FileTree.exists(retiredLog),
                FileTree.exists(outdatedMarker),
                removedNodes);
    }

    /** Reads the stored cluster id and member addresses. Returns empty if the node does not belong to a cluster. */
    public Optional<Roster> roster() throws IOException {
        return readRoster(rosterFile);
    }

    public void store(Roster cluster) throws IOException {
        writeRoster(rosterFile, cluster);
    }

    /** Records that this node enters a cluster. {@code isJoining} is false if it may be a founder. */
    public void enter(Roster cluster, boolean isJoining) throws IOException {
        if (isJoining) {
            writeJoinState(JoinState.JOINING);
        } else if (roster().isEmpty() && readJoinState() == JoinState.JOINING) {
            // Clear an interrupted join, or the node would wait forever for the cluster that it is about to found.
            writeJoinState(JoinState.NONE);
        }
        store(cluster);
        recordLeft(cluster.clusterId(), false);
    }

    /** Records that an operator removed this node from its cluster, so that the cluster cannot take it back. */
    public synchronized void leave(Roster localRoster) throws IOException {
        recordLeft(localRoster.clusterId(), true);
        removeClaim(localRoster);
    }

    /** Whether an operator has removed this node from the given cluster, which may still list it as a member. */
    public boolean hasLeft(String clusterId) throws IOException {
        return readLines(leftClustersFile).contains(clusterId);
    }

    private synchronized void recordLeft(String clusterId, boolean hasLeft) throws IOException {
        List<String> ids = new ArrayList<>(readLines(leftClustersFile));
        if (hasLeft == ids.remove(clusterId)) {
            return;
        }
        if (hasLeft) {
            ids.add(clusterId);
        }
        Stream<String> mostRecent = ids.stream().skip(Math.max(0, ids.size() - MAX_LEFT_CLUSTERS));
        write(leftClustersFile, mostRecent.map(id -> id + "\n").collect(Collectors.joining()));
    }

    /**
     * Returns another cluster that lists all of this cluster's nodes as its members, and takes precedence. A node that
     * lost its data may have founded a new cluster, and finds the real one only when former peers contact it.
     */
    public synchronized Optional<Roster> claimAgainst(Roster localRoster) throws IOException {
        return readRoster(claimFile(localRoster));
    }

    /** Records that another cluster claims this node as a member. Returns false if the claim is invalid or rejected. */
    public synchronized boolean addClaim(Roster localRoster, Roster other, NodeName caller) throws IOException {
        if (hasLeft(other.clusterId()) || !localRoster.mustYieldTo(other, caller)) {
            return false;
        }
        writeRoster(claimFile(localRoster), other);
        return true;
    }

    /** Rejects another cluster's claim that this node is its member. Returns whether there was such a claim. */
    public synchronized boolean rejectClaim(Roster localRoster) throws IOException {
        Optional<Roster> other = claimAgainst(localRoster);
        if (other.isPresent()) {
            recordLeft(other.get().clusterId(), true);
            removeClaim(localRoster);
        }
        return other.isPresent();
    }

    public synchronized void removeClaim(Roster localRoster) throws IOException {
        delete(claimFile(localRoster));
    }

    private Path claimFile(Roster localRoster) {
        return directory.resolveSibling("claim-" + localRoster.clusterId());
    }

    /**
     * The node that last used a data directory, stored to detect copies of the directory. {@code listener} is the IP
     * address and port of its control API, which is unique among running nodes.
     */
    public record Owner(NodeName node, String listener) {}

    /** Reads which node last used this data directory. Returns empty if the file is missing or corrupt. */
    public Optional<Owner> readOwner() throws IOException {
        try {
            return read(ownerFile, in -> new Owner(new NodeName(in.getText()), in.getText()));
        } catch (CodecException e) {
            return Optional.empty();
        }
    }

    public void store(Owner newOwner) throws IOException {
        writeStrings(ownerFile, newOwner.node().value(), newOwner.listener());
    }

    /** A pending request to rename a node. See {@link NodeRenamer}. */
    public record RenameRequest(NodeName from, NodeName to) {}

    public Optional<RenameRequest> readRenameRequest() throws IOException {
        try {
            return read(renameFile, in -> new RenameRequest(new NodeName(in.getText()), new NodeName(in.getText())));
        } catch (CodecException e) {
            throw new IOException(renameFile + " is corrupt. Restore it from a backup, or reset the node", e);
        }
    }

    void store(RenameRequest request) throws IOException {
        writeStrings(renameFile, request.from().value(), request.to().value());
    }

    /** Removes the rename request once it has been completed or withdrawn. */
    public void removeRenameRequest() throws IOException {
        delete(renameFile);
    }

    /** Marks the start of a reset. From then on, no startup uses the partially deleted data. */
    public void startReset() throws IOException {
        write(resetMarker, "");
    }

    /** Like {@link MemberState#isResetting}, but works even if the other files are corrupt. */
    public boolean isResetting() throws IOException {
        return FileTree.exists(resetMarker);
    }

    public void finishReset() throws IOException {
        delete(resetMarker);
    }

    private JoinState readJoinState() throws IOException {
        String content = readText(joinStateFile).orElse("");
        return Stream.of(JoinState.values())
                .filter(state -> content.equals(encode(state)))
                .findAny()
                .orElse(JoinState.NONE);
    }

    void writeJoinState(JoinState joinState) throws IOException {
        if (joinState == JoinState.NONE) {
            delete(joinStateFile);
        } else {
            FileTree.createDirectories(directory);
            write(joinStateFile, encode(joinState));
        }
    }

    private static String encode(JoinState joinState) {
        return joinState.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    int readGeneration() throws IOException {
        try {
            return Integer.parseInt(readText(generationFile).orElse("0").strip());
        } catch (NumberFormatException e) {
            throw new IOException("the generation file in " + directory + " is corrupt", e);
        }
    }

    /** Stores the cluster's generation on a node without a Raft log, and cancels any interrupted force_boot. */
    void adoptGeneration(int clusterGeneration) throws IOException {
        delete(forcedBootFile);
        write(generationFile, clusterGeneration + "\n");
    }

    /** Requests a forced boot. The marker names the next generation, so it has no effect until that is stored too. */
    void requestForcedBoot(Collection<NodeName> removedNodes) throws IOException {
        int next = readGeneration() + 1;
        write(
                forcedBootFile,
                next + removedNodes.stream().map(node -> "\n" + node.value()).collect(Collectors.joining()));
        write(generationFile, next + "\n");
    }

    /** Clears the forced boot marker once the node leads all of its queues. */
    public void finishForcedBoot() throws IOException {
        delete(forcedBootFile);
    }

    void markOutdated() throws IOException {
        write(outdatedMarker, "");
    }

    /**
     * Moves the Raft log aside, so that the next start joins as a learner instead of voting with it. The store must be
     * closed. The node keeps its journal and store id, and {@code ReplicaRetentionPolicy} merges its replicas.
     */
    public void retireLog(Path groupDir) throws IOException {
        markOutdated();
        if (FileTree.exists(retiredLog)) {
            discard(groupDir);
        } else {
            move(groupDir, retiredLog);
        }
        // Written last: while the old log is in place, this state would make a learner start as a voter.
        writeJoinState(JoinState.JOINING);
    }

    /** Restores the log that {@link #retireLog} moved aside. A forced boot needs it, as the new log may be partial. */
    void restoreRetiredLog(Path groupDir) throws IOException {
        if (FileTree.exists(retiredLog)) {
            discard(groupDir);
            move(retiredLog, groupDir);
        }
    }

    /** Called on each start once the node has its cluster's metadata, before any replica is modified. */
    public void onCaughtUp() throws IOException {
        if (FileTree.exists(retiredLog)) {
            markOutdated();
            discard(retiredLog);
        }
    }

    /** This node's first boot number in a cluster generation. Used to detect that the cluster's history differs. */
    private record FirstBoot(long generation, long boot) {}

    /** Called on each start once the metadata lists this process as live, before the node serves clients. */
    public void onBootRecorded(long boot) throws IOException {
        delete(outdatedMarker);
        if (readFirstBoot().generation() != readGeneration()) {
            RecordWriter out = new RecordWriter();
            out.putVarint(readGeneration());
            out.putVarint(boot);
            new AtomicFile(firstBootFile).write(out.finishWithChecksum());
        }
    }

    /** Whether this node and the cluster have served after separate forced boots, so that their ids may collide. */
    public boolean hasDivergedFrom(MajorityReport cluster) throws IOException {
        return cluster.storeId() != null && cluster.boot() < readFirstBoot().boot();
    }

    private FirstBoot readFirstBoot() throws IOException {
        try {
            return read(firstBootFile, in -> new FirstBoot(in.getVarint(), in.getVarint()))
                    .orElse(new FirstBoot(0, 0));
        } catch (CodecException e) {
            throw new IOException(
                    firstBootFile + " is corrupt. Delete it, unless several nodes were forced to start", e);
        }
    }

    /** Deletes a log. Renames it first, so that no startup finds a partial log. */
    private void discard(Path log) throws IOException {
        Path discarded = retiredLog.resolveSibling("discarded");
        FileTree.delete(discarded);
        move(log, discarded);
        FileTree.delete(discarded);
    }

    private void move(Path from, Path to) throws IOException {
        if (FileTree.exists(from)) {
            Path retiredLogParent = FileTree.createDirectories(parent(retiredLog));
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
            AtomicFile.fsyncDirectory(retiredLogParent);
            AtomicFile.fsyncDirectory(directory);
        }
    }

    private static Optional<Roster> readRoster(Path file) throws IOException {
        try {
            return read(file, in -> {
                int version = in.getByte();
                if (version != ROSTER_VERSION) {
                    throw CodecException.unknown("version", version);
                }
                String clusterId = in.getText();
                List<MemberAddress> members = new ArrayList<>();
                for (int remaining = in.getCount(); remaining > 0; remaining--) {
                    members.add(MemberAddress.parse(in.getText()));
                }
                in.expectEnd();
                return new Roster(clusterId, members);
            });
        } catch (IllegalArgumentException e) {
            FormatVersionCheck.throwIfUnknownFormat(file, e);
            throw new IOException("the file " + file + " is corrupt (" + e.getMessage()
                    + "). Copy it from another node of the cluster");
        }
    }

    private static void writeRoster(Path file, Roster cluster) throws IOException {
        RecordWriter out = new RecordWriter();
        out.putByte(ROSTER_VERSION);
        out.putText(cluster.clusterId());
        out.putVarint(cluster.members().size());
        cluster.members().forEach(address -> out.putText(address.toString()));
        FileTree.createDirectories(parent(file));
        new AtomicFile(file).write(out.finishWithChecksum());
    }

    private static <T> Optional<T> read(Path file, Function<RecordReader, T> decoder) throws IOException {
        return new AtomicFile(file).read().map(RecordReader::ofChecksummed).map(decoder);
    }

    private static void writeStrings(Path file, String... values) throws IOException {
        RecordWriter out = new RecordWriter();
        Stream.of(values).forEach(out::putText);
        new AtomicFile(file).write(out.finishWithChecksum());
    }

    private static List<String> readLines(Path file) throws IOException {
        return readText(file).orElse("").lines().toList();
    }

    private static Optional<String> readText(Path file) throws IOException {
        return new AtomicFile(file).read().map(bytes -> new String(bytes, StandardCharsets.UTF_8));
    }

    private static void write(Path file, String text) throws IOException {
        new AtomicFile(file).write(text.getBytes(StandardCharsets.UTF_8));
    }

    private static void delete(Path file) throws IOException {
        if (Files.deleteIfExists(file)) {
            AtomicFile.fsyncDirectory(parent(file));
        }
    }

    private static Path parent(Path file) {
        return Objects.requireNonNull(file.toAbsolutePath().getParent());
    }
}
