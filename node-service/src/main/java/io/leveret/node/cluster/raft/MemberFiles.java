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
 * The marker files that say which cluster a data folder belongs to, and whether it may vote. No other class reads or writes
 * them. Each change is durable when it returns, and its steps are in an order that is safe after a crash: see
 * docs/internals/membership.md. Any thread may read, and one at a time may write a file.
 */
public final class MemberFiles {
    private static final int ROSTER_VERSION = 1;
    private static final int MAX_LEFT_CLUSTERS = 16;

    private final Path directory;
    private final Path rosterFile;
    private final Path ownerFile;
    private final Path renameFile;
    private final Path entryFile;
    private final Path generationFile;
    private final Path forcedBootFile;
    private final Path firstBootFile;
    /** Release 0.3.0 does not start while this file exists. */
    private final Path outdatedMarker;
    /** One level deeper than a log in use, so that neither Ratis nor {@link MetadataDirectory} takes it for one. */
    final Path retiredLog;

    private final Path resetMarker;
    private final Path leftClustersFile;

    MemberFiles(Path metadataDirectory) {
        directory = metadataDirectory;
        rosterFile = directory.resolve("roster");
        ownerFile = directory.resolve("owner");
        renameFile = directory.resolve("renaming");
        entryFile = directory.resolve("begun");
        generationFile = directory.resolve("generation");
        forcedBootFile = directory.resolve("forced");
        firstBootFile = directory.resolve("entered");
        outdatedMarker = directory.resolve("outdated");
        retiredLog = directory.resolve("left-behind").resolve("log");
        resetMarker = directory.resolveSibling("resetting");
        leftClustersFile = directory.resolveSibling("left-clusters");
    }

    public static MemberFiles forDataDirectory(Path dataDirectory) {
        return new MemberFiles(MetadataDirectory.resolve(dataDirectory));
    }

    /** @param groupDirectories the folder of the Raft group in each generation */
    MemberState readState(IntFunction<Path> groupDirectories) throws IOException {
        // In this order, because a running node stores the generation of its cluster before it begins a log.
        boolean hasLog = MetadataDirectory.hasLog(directory);
        int localGeneration = readGeneration();
        LogState log = hasLog ? LogState.FOREIGN : LogState.NONE;
        if (FileTree.isDirectory(groupDirectories.apply(localGeneration))) {
            log = hasLog ? LogState.OWN : LogState.UNFORMATTED;
        } else if (localGeneration > 0
                && FileTree.exists(StoredLog.configurationFile(groupDirectories.apply(localGeneration - 1)))) {
            log = LogState.PREVIOUS;
        }
        List<String> forcedBootLines = readLines(forcedBootFile);
        List<NodeName> removedNodes = forcedBootLines.indexOf(String.valueOf(localGeneration)) == 0
                ? forcedBootLines.stream().skip(1).map(NodeName::new).toList()
                : null;
        return new MemberState(
                isResetting(),
                localGeneration,
                log,
                readEntry(),
                FileTree.exists(retiredLog),
                FileTree.exists(outdatedMarker),
                removedNodes);
    }

    /** Empty for a node that belongs to no cluster. */
    public Optional<Roster> roster() throws IOException {
        return readRoster(rosterFile);
    }

    public void store(Roster cluster) throws IOException {
        writeRoster(rosterFile, cluster);
    }

    /** @param isJoining false: the node may be one of those that begin the log of a new cluster */
    public void enter(Roster cluster, boolean isJoining) throws IOException {
        if (isJoining) {
            writeEntry(JoinState.JOINING);
        } else if (roster().isEmpty() && readEntry() == JoinState.JOINING) {
            // That of an interrupted join. The node would wait for ever for the cluster that it is about to found.
            writeEntry(JoinState.NONE);
        }
        store(cluster);
        recordLeft(cluster.clusterId(), false);
    }

    /** An operator takes this node out of its cluster, so it does not return when that cluster calls. */
    public synchronized void leave(Roster localRoster) throws IOException {
        recordLeft(localRoster.clusterId(), true);
        removeClaim(localRoster);
    }

    /** Whether an operator has taken this node out of a cluster, which may not know that. */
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
        write(leftClustersFile, mostRecent.map(each -> each + "\n").collect(Collectors.joining()));
    }

    /**
     * The cluster to which the own one must give way. A node that has lost its data folder may have founded a cluster of its
     * own, and learns of the real one only when its former peers call.
     */
    public synchronized Optional<Roster> claimAgainst(Roster localRoster) throws IOException {
        return readRoster(claimFile(localRoster));
    }

    /** Notes a claim, unless an operator has taken this node out of that cluster. @return whether it is noted */
    public synchronized boolean addClaim(Roster localRoster, Roster other, NodeName caller) throws IOException {
        if (hasLeft(other.clusterId()) || !localRoster.mustYieldTo(other, caller)) {
            return false;
        }
        writeRoster(claimFile(localRoster), other);
        return true;
    }

    /** An operator wants the own cluster to go on, whatever the other one says. @return whether there was a claim */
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
     * The node that has last used a data folder. It is stored so that a copy of the folder is noticed.
     *
     * @param listener the IP address and the port of its control API, which no two running nodes share
     */
    public record Owner(NodeName node, String listener) {}

    /** Empty when no owner is stored, or the file is damaged. */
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

    /** The order to give a node another name: see {@link NodeRenamer}. */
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

    /** The order is carried out, or withdrawn. */
    public void removeRenameRequest() throws IOException {
        delete(renameFile);
    }

    /** From here on no start uses a part of the data. */
    public void startReset() throws IOException {
        write(resetMarker, "");
    }

    /** As {@link MemberState#isResetting}, also when the other files are damaged. */
    public boolean isResetting() throws IOException {
        return FileTree.exists(resetMarker);
    }

    public void finishReset() throws IOException {
        delete(resetMarker);
    }

    private JoinState readEntry() throws IOException {
        String content = readText(entryFile).orElse("");
        return Stream.of(JoinState.values())
                .filter(entry -> content.equals(toFileContent(entry)))
                .findAny()
                .orElse(JoinState.NONE);
    }

    void writeEntry(JoinState joinState) throws IOException {
        if (joinState == JoinState.NONE) {
            delete(entryFile);
        } else {
            FileTree.createDirectories(directory);
            write(entryFile, toFileContent(joinState));
        }
    }

    private static String toFileContent(JoinState joinState) {
        return joinState.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    int readGeneration() throws IOException {
        try {
            return Integer.parseInt(readText(generationFile).orElse("0").strip());
        } catch (NumberFormatException e) {
            throw new IOException("the generation file in " + directory + " is corrupt", e);
        }
    }

    /** A node without a log takes the generation of its cluster. The order of an interrupted force_boot must not count in that. */
    void adoptGeneration(int clusterGeneration) throws IOException {
        delete(forcedBootFile);
        write(generationFile, clusterGeneration + "\n");
    }

    /** The order counts only with its generation, so a crash between the two files forces nothing. */
    void requestForcedBoot(Collection<NodeName> removedNodes) throws IOException {
        int nextGeneration = readGeneration() + 1;
        write(
                forcedBootFile,
                nextGeneration
                        + removedNodes.stream().map(node -> "\n" + node.value()).collect(Collectors.joining()));
        write(generationFile, nextGeneration + "\n");
    }

    /** The node leads all queues that it has. */
    public void finishForcedBoot() throws IOException {
        delete(forcedBootFile);
    }

    /** See {@link MemberState#isOutdated}. */
    void markOutdated() throws IOException {
        write(outdatedMarker, "");
    }

    /**
     * Makes the next start of a closed store join as a learner, so that it does not vote with this log. The node keeps its
     * journal and its store id, and {@code ReplicaRetentionPolicy} merges its replicas.
     */
    public void retireLog(Path groupDirectory) throws IOException {
        markOutdated();
        if (FileTree.exists(retiredLog)) {
            discard(groupDirectory);
        } else {
            move(groupDirectory, retiredLog);
        }
        // Last, because beside a log this word would make a learner a voter.
        writeEntry(JoinState.JOINING);
    }

    /** For a forced start of a node that has not caught up. A part of the new log would not name all its queues. */
    void restoreRetiredLog(Path groupDirectory) throws IOException {
        if (FileTree.exists(retiredLog)) {
            discard(groupDirectory);
            move(retiredLog, groupDirectory);
        }
    }

    /** The node has the metadata of its cluster. Called at each start, before a replica changes. */
    public void onCaughtUp() throws IOException {
        if (FileTree.exists(retiredLog)) {
            markOutdated();
            discard(retiredLog);
        }
    }

    /** The first boot of this node in a generation. A cluster that does not know this boot has another history. */
    private record FirstBoot(long generation, long boot) {}

    /** The cluster has recorded this boot. Called at each start, before the node serves clients. */
    public void onBootRecorded(long boot) throws IOException {
        delete(outdatedMarker);
        if (readFirstBoot().generation() != readGeneration()) {
            RecordWriter out = new RecordWriter();
            out.putVarint(readGeneration());
            out.putVarint(boot);
            new AtomicFile(firstBootFile).write(out.finishWithChecksum());
        }
    }

    /** Whether this node has served after another forced start than the cluster's, so that both may have used the same ids. */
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

    /** Renames first, so that no start finds half a log. */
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
