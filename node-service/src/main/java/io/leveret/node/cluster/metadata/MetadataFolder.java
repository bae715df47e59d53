package io.leveret.node.cluster.metadata;

import io.leveret.node.runtime.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The folder of a metadata store that is closed. */
public final class MetadataFolder {
    private MetadataFolder() {}

    /** The folder in the data folder of a node. */
    public static Path in(Path data) {
        return data.resolve("metadata");
    }

    /** Whether the node has begun a Raft log, in any cluster. */
    public static boolean hasLog(Path folder) throws IOException {
        if (!FileTree.isFolder(folder)) {
            return false;
        }
        try (Stream<Path> files = Files.list(folder)) {
            for (Path each : files.toList()) {
                if (FileTree.isFolder(each) && FileTree.isFolder(each.resolve("current"))) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether the node has given up its log and waits for that of its cluster. Its journal still has its messages. */
    public static boolean awaitsLog(Path folder) throws IOException {
        return !hasLog(folder) && (GroupFormation.isLost(folder) || FileTree.exists(Comeback.formerLog(folder)));
    }

    /** Makes the next start of a store without data wait for a cluster that exists, and never form one. */
    public static void prepareToJoin(Path folder) throws IOException {
        FileTree.createFolders(folder);
        GroupFormation.joining(folder);
    }

    /**
     * Prepares a closed store to vote under the new name. It may be repeated until the store has been opened.
     *
     * @param settings with the new name
     */
    public static void prepareNewName(MetadataSettings settings) throws IOException {
        if (settings.voters().size() == 1) {
            ForceBoot.voteAlone(settings, GroupFormation.groupFolder(settings, GenerationFile.read(settings.folder())));
        } else {
            GroupFormation.rejoining(settings.folder());
        }
    }

    /**
     * Refuses the log of another Raft group. The node would begin an empty log beside it, and then drop the messages of
     * all queues, because that log names none.
     */
    static void checkOwner(MetadataSettings settings, int generation) throws IOException {
        if (hasLog(settings.folder()) && !FileTree.isFolder(GroupFormation.groupFolder(settings, generation))) {
            throw new IOException(
                    "the data in " + settings.folder() + " belongs to a cluster with another secret. Start the"
                            + " node with the secret or cookie that it had before, or with an empty data folder");
        }
    }
}
