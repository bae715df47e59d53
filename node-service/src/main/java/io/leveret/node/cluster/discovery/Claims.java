package io.leveret.node.cluster.discovery;

import io.leveret.model.NodeName;
import io.leveret.node.runtime.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Notes that another cluster counts this node as a member. A node that has lost its data folder may have founded a cluster of
 * its own, and learns of the real one only when its former peers call. Any thread.
 */
public final class Claims {
    private static final int LEFT_MAX = 16;

    private final Path data;
    private final AtomicFile left;

    /** @param data the data folder */
    public Claims(Path data) {
        this.data = data;
        this.left = new AtomicFile(data.resolve("left-clusters"));
    }

    /**
     * Whether the own cluster must give way: it has only members of the other one, and not the node that has called. That cannot
     * hold both ways. Nor can a member that is started on an old data folder make its cluster give way.
     */
    static boolean mustYield(Roster own, Roster other, NodeName caller) {
        return !own.clusterId().equals(other.clusterId())
                && other.has(caller)
                && !own.has(caller)
                && own.members().stream().allMatch(each -> other.has(each.name()));
    }

    private static String name(Roster own) {
        return "claim-" + own.clusterId();
    }

    /** The cluster to which the own one must give way. */
    public synchronized Optional<Roster> against(Roster own) throws IOException {
        return new RosterFile(data, name(own)).read();
    }

    /** Notes a claim, unless an operator has taken this node out of that cluster. @return whether it is noted */
    public synchronized boolean add(Roster own, Roster other, NodeName caller) throws IOException {
        if (hasLeft(other.clusterId()) || !mustYield(own, other, caller)) {
            return false;
        }
        new RosterFile(data, name(own)).write(other);
        return true;
    }

    /** An operator wants the own cluster to go on, whatever the other one says. @return whether there was a claim */
    public synchronized boolean reject(Roster own) throws IOException {
        Optional<Roster> other = against(own);
        if (other.isPresent()) {
            noteLeft(other.get().clusterId(), true);
            remove(own);
        }
        return other.isPresent();
    }

    public synchronized void remove(Roster own) throws IOException {
        if (Files.deleteIfExists(data.resolve(name(own)))) {
            AtomicFile.fsyncFolder(data);
        }
    }

    /** Whether an operator has taken this node out of a cluster, which may not know that. */
    public synchronized boolean hasLeft(String clusterId) throws IOException {
        return leftClusters().contains(clusterId);
    }

    /** See {@link #hasLeft}. */
    public synchronized void noteLeft(String clusterId, boolean hasLeft) throws IOException {
        List<String> ids = new ArrayList<>(leftClusters());
        if (hasLeft == ids.remove(clusterId)) {
            return;
        }
        if (hasLeft) {
            ids.add(clusterId);
        }
        String lines = ids.stream()
                .skip(Math.max(0, ids.size() - LEFT_MAX))
                .map(each -> each + "\n")
                .collect(Collectors.joining());
        left.write(lines.getBytes(StandardCharsets.UTF_8));
    }

    private List<String> leftClusters() throws IOException {
        return left.read()
                .map(bytes -> new String(bytes, StandardCharsets.UTF_8).lines().toList())
                .orElse(List.of());
    }
}
