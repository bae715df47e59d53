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
    private static final int LEFT_MAX = 16;

    private final Path folder;
    private final Path roster;
    private final Path owner;
    private final Path renaming;
    private final Path begun;
    private final Path generation;
    private final Path forced;
    private final Path entered;
    /** Release 0.3.0 does not start while this file exists. */
    private final Path outdated;
    /** One level deeper than a log in use, so that neither Ratis nor {@link MetadataDirectory} takes it for one. */
    final Path formerLog;

    private final Path resetting;
    private final Path leftClusters;

    MemberFiles(Path metadata) {
        folder = metadata;
        roster = folder.resolve("roster");
        owner = folder.resolve("owner");
        renaming = folder.resolve("renaming");
        begun = folder.resolve("begun");
        generation = folder.resolve("generation");
        forced = folder.resolve("forced");
        entered = folder.resolve("entered");
        outdated = folder.resolve("outdated");
        formerLog = folder.resolve("left-behind").resolve("log");
        resetting = folder.resolveSibling("resetting");
        leftClusters = folder.resolveSibling("left-clusters");
    }

    public static MemberFiles in(Path data) {
        return new MemberFiles(MetadataDirectory.in(data));
    }

    /** @param groups the folder of the Raft group in each generation */
    MemberState state(IntFunction<Path> groups) throws IOException {
        // In this order, because a running node stores the generation of its cluster before it begins a log.
        boolean hasLog = MetadataDirectory.hasLog(folder);
        int own = generation();
        LogState log = hasLog ? LogState.FOREIGN : LogState.NONE;
        if (FileTree.isFolder(groups.apply(own))) {
            log = hasLog ? LogState.OWN : LogState.UNFORMATTED;
        } else if (own > 0 && FileTree.exists(StoredLog.configuration(groups.apply(own - 1)))) {
            log = LogState.PREVIOUS;
        }
        List<String> order = lines(forced);
        List<NodeName> forgotten = order.indexOf(String.valueOf(own)) == 0
                ? order.stream().skip(1).map(NodeName::new).toList()
                : null;
        return new MemberState(
                isResetting(), own, log, entry(), FileTree.exists(formerLog), FileTree.exists(outdated), forgotten);
    }

    /** Empty for a node that belongs to no cluster. */
    public Optional<Roster> roster() throws IOException {
        return readRoster(roster);
    }

    public void store(Roster cluster) throws IOException {
        writeRoster(roster, cluster);
    }

    /** @param isJoining false: the node may be one of those that begin the log of a new cluster */
    public void enter(Roster cluster, boolean isJoining) throws IOException {
        if (isJoining) {
            note(JoinState.JOINING);
        } else if (roster().isEmpty() && entry() == JoinState.JOINING) {
            // That of an interrupted join. The node would wait for ever for the cluster that it is about to found.
            note(JoinState.NONE);
        }
        store(cluster);
        noteLeft(cluster.clusterId(), false);
    }

    /** An operator takes this node out of its cluster, so it does not return when that cluster calls. */
    public synchronized void leave(Roster own) throws IOException {
        noteLeft(own.clusterId(), true);
        removeClaim(own);
    }

    /** Whether an operator has taken this node out of a cluster, which may not know that. */
    public boolean hasLeft(String clusterId) throws IOException {
        return lines(leftClusters).contains(clusterId);
    }

    private synchronized void noteLeft(String clusterId, boolean hasLeft) throws IOException {
        List<String> ids = new ArrayList<>(lines(leftClusters));
        if (hasLeft == ids.remove(clusterId)) {
            return;
        }
        if (hasLeft) {
            ids.add(clusterId);
        }
        Stream<String> last = ids.stream().skip(Math.max(0, ids.size() - LEFT_MAX));
        write(leftClusters, last.map(each -> each + "\n").collect(Collectors.joining()));
    }

    /**
     * The cluster to which the own one must give way. A node that has lost its data folder may have founded a cluster of its
     * own, and learns of the real one only when its former peers call.
     */
    public synchronized Optional<Roster> claimAgainst(Roster own) throws IOException {
        return readRoster(claim(own));
    }

    /** Notes a claim, unless an operator has taken this node out of that cluster. @return whether it is noted */
    public synchronized boolean addClaim(Roster own, Roster other, NodeName caller) throws IOException {
        if (hasLeft(other.clusterId()) || !own.mustYieldTo(other, caller)) {
            return false;
        }
        writeRoster(claim(own), other);
        return true;
    }

    /** An operator wants the own cluster to go on, whatever the other one says. @return whether there was a claim */
    public synchronized boolean rejectClaim(Roster own) throws IOException {
        Optional<Roster> other = claimAgainst(own);
        if (other.isPresent()) {
            noteLeft(other.get().clusterId(), true);
            removeClaim(own);
        }
        return other.isPresent();
    }

    public synchronized void removeClaim(Roster own) throws IOException {
        delete(claim(own));
    }

    private Path claim(Roster own) {
        return folder.resolveSibling("claim-" + own.clusterId());
    }

    /**
     * The node that has last used a data folder. It is stored so that a copy of the folder is noticed.
     *
     * @param listener the IP address and the port of its control API, which no two running nodes share
     */
    public record Owner(NodeName node, String listener) {}

    /** Empty when no owner is stored, or the file is damaged. */
    public Optional<Owner> owner() throws IOException {
        try {
            return read(owner, in -> new Owner(new NodeName(in.getText()), in.getText()));
        } catch (CodecException e) {
            return Optional.empty();
        }
    }

    public void store(Owner user) throws IOException {
        writeTexts(owner, user.node().value(), user.listener());
    }

    /** The order to give a node another name: see {@link NodeRenamer}. */
    public record RenameRequest(NodeName from, NodeName to) {}

    public Optional<RenameRequest> newName() throws IOException {
        try {
            return read(renaming, in -> new RenameRequest(new NodeName(in.getText()), new NodeName(in.getText())));
        } catch (CodecException e) {
            throw new IOException(renaming + " is corrupt. Restore it from a backup, or reset the node", e);
        }
    }

    void store(RenameRequest order) throws IOException {
        writeTexts(renaming, order.from().value(), order.to().value());
    }

    /** The order is carried out, or withdrawn. */
    public void removeNewName() throws IOException {
        delete(renaming);
    }

    /** From here on no start uses a part of the data. */
    public void beginReset() throws IOException {
        write(resetting, "");
    }

    /** As {@link MemberState#isResetting}, also when the other files are damaged. */
    public boolean isResetting() throws IOException {
        return FileTree.exists(resetting);
    }

    public void endReset() throws IOException {
        delete(resetting);
    }

    private JoinState entry() throws IOException {
        String content = text(begun).orElse("");
        return Stream.of(JoinState.values())
                .filter(each -> content.equals(word(each)))
                .findAny()
                .orElse(JoinState.NONE);
    }

    void note(JoinState entry) throws IOException {
        if (entry == JoinState.NONE) {
            delete(begun);
        } else {
            FileTree.createFolders(folder);
            write(begun, word(entry));
        }
    }

    private static String word(JoinState entry) {
        return entry.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    int generation() throws IOException {
        try {
            return Integer.parseInt(text(generation).orElse("0").strip());
        } catch (NumberFormatException e) {
            throw new IOException("the generation file in " + folder + " is corrupt", e);
        }
    }

    /** A node without a log takes the generation of its cluster. The order of an interrupted force_boot must not count in that. */
    void adopt(int found) throws IOException {
        delete(forced);
        write(generation, found + "\n");
    }

    /** The order counts only with its generation, so a crash between the two files forces nothing. */
    void orderForcedStart(Collection<NodeName> forgotten) throws IOException {
        int next = generation() + 1;
        write(forced, next + forgotten.stream().map(each -> "\n" + each.value()).collect(Collectors.joining()));
        write(generation, next + "\n");
    }

    /** The node leads all queues that it has. */
    public void endForcedStart() throws IOException {
        delete(forced);
    }

    /** See {@link MemberState#isOutdated}. */
    void noteOutdated() throws IOException {
        write(outdated, "");
    }

    /**
     * Makes the next start of a closed store join as a learner, so that it does not vote with this log. The node keeps its
     * journal and its store id, and {@code ReplicaRetentionPolicy} merges its replicas.
     */
    public void giveUpLog(Path group) throws IOException {
        noteOutdated();
        if (FileTree.exists(formerLog)) {
            discard(group);
        } else {
            move(group, formerLog);
        }
        // Last, because beside a log this word would make a learner a voter.
        note(JoinState.JOINING);
    }

    /** For a forced start of a node that has not caught up. A part of the new log would not name all its queues. */
    void takeBackLog(Path group) throws IOException {
        if (FileTree.exists(formerLog)) {
            discard(group);
            move(formerLog, group);
        }
    }

    /** The node has the metadata of its cluster. Called at each start, before a replica changes. */
    public void caughtUp() throws IOException {
        if (FileTree.exists(formerLog)) {
            noteOutdated();
            discard(formerLog);
        }
    }

    /** The first boot of this node in a generation. A cluster that does not know this boot has another history. */
    private record FirstBoot(long generation, long boot) {}

    /** The cluster has recorded this boot. Called at each start, before the node serves clients. */
    public void recorded(long boot) throws IOException {
        delete(outdated);
        if (entered().generation() != generation()) {
            RecordWriter out = new RecordWriter();
            out.putVar(generation());
            out.putVar(boot);
            new AtomicFile(entered).write(out.sealed());
        }
    }

    /** Whether this node has served after another forced start than the cluster's, so that both may have used the same ids. */
    public boolean hasOtherHistory(MajorityReport cluster) throws IOException {
        return cluster.storeId() != null && cluster.boot() < entered().boot();
    }

    private FirstBoot entered() throws IOException {
        try {
            return read(entered, in -> new FirstBoot(in.getVar(), in.getVar())).orElse(new FirstBoot(0, 0));
        } catch (CodecException e) {
            throw new IOException(entered + " is corrupt. Delete it, unless several nodes were forced to start", e);
        }
    }

    /** Renames first, so that no start finds half a log. */
    private void discard(Path log) throws IOException {
        Path discarded = formerLog.resolveSibling("discarded");
        FileTree.delete(discarded);
        move(log, discarded);
        FileTree.delete(discarded);
    }

    private void move(Path from, Path to) throws IOException {
        if (FileTree.exists(from)) {
            Path aside = FileTree.createFolders(parent(formerLog));
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
            AtomicFile.fsyncFolder(aside);
            AtomicFile.fsyncFolder(folder);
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
                for (int left = in.getCount(); left > 0; left--) {
                    members.add(MemberAddress.parse(in.getText()));
                }
                in.expectEnd();
                return new Roster(clusterId, members);
            });
        } catch (IllegalArgumentException e) {
            FormatVersionCheck.refuseIfUnknown(file, e);
            throw new IOException("the file " + file + " is corrupt (" + e.getMessage()
                    + "). Copy it from another node of the cluster");
        }
    }

    private static void writeRoster(Path file, Roster cluster) throws IOException {
        RecordWriter out = new RecordWriter();
        out.putByte(ROSTER_VERSION);
        out.putText(cluster.clusterId());
        out.putVar(cluster.members().size());
        cluster.members().forEach(each -> out.putText(each.toString()));
        FileTree.createFolders(parent(file));
        new AtomicFile(file).write(out.sealed());
    }

    private static <T> Optional<T> read(Path file, Function<RecordReader, T> decoder) throws IOException {
        return new AtomicFile(file).read().map(RecordReader::ofSealed).map(decoder);
    }

    private static void writeTexts(Path file, String... texts) throws IOException {
        RecordWriter out = new RecordWriter();
        Stream.of(texts).forEach(out::putText);
        new AtomicFile(file).write(out.sealed());
    }

    private static List<String> lines(Path file) throws IOException {
        return text(file).orElse("").lines().toList();
    }

    private static Optional<String> text(Path file) throws IOException {
        return new AtomicFile(file).read().map(bytes -> new String(bytes, StandardCharsets.UTF_8));
    }

    private static void write(Path file, String text) throws IOException {
        new AtomicFile(file).write(text.getBytes(StandardCharsets.UTF_8));
    }

    private static void delete(Path file) throws IOException {
        if (Files.deleteIfExists(file)) {
            AtomicFile.fsyncFolder(parent(file));
        }
    }

    private static Path parent(Path file) {
        return Objects.requireNonNull(file.toAbsolutePath().getParent());
    }
}
