package io.leveret.node.cluster.raft;

import io.leveret.node.runtime.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;

/**
 * Decides whether the voter configuration that came with a snapshot has yet to replace the applied one. Releases
 * before 1.3.0 ignore its file, which can therefore outlast a downgrade.
 */
final class StagedConfiguration {
    private StagedConfiguration() {}

    /**
     * Whether the staged file exists, and has not been superseded. A higher index in the applied file is no proof of
     * that, because an earlier snapshot may have come with a configuration that was never committed. The node must
     * also have continued, and taken a snapshot of its own. Until it has, its log contains every later configuration.
     */
    static boolean isPending(Path stagedFile, Path appliedFile) throws IOException {
        if (!FileTree.exists(stagedFile)) {
            return false;
        }
        return countSnapshots(stagedFile.resolveSibling(".")) <= 1
                || !FileTree.exists(appliedFile)
                || readIndex(appliedFile) <= readIndex(stagedFile);
    }

    private static long countSnapshots(Path dir) throws IOException {
        try (Stream<Path> files = Files.list(dir)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(SimpleStateMachineStorage.SNAPSHOT_REGEX.asMatchPredicate())
                    .count();
        }
    }

    private static long readIndex(Path file) throws IOException {
        return LogEntryProto.parseFrom(Files.readAllBytes(file)).getIndex();
    }
}
