package io.leveret.testing;

import java.io.IOException;
import java.util.zip.CRC32;

/**
 * A number that changes with the source trees, as they are in git's index. It picks the slice and the changing seeds, so a run can
 * be repeated. Any thread.
 */
public final class SourceHash {
    /** Overrides the hash. */
    static final String PROPERTY = "source.hash";

    private static final long VALUE =
            System.getProperty(PROPERTY) == null ? hashGitIndex() : Long.parseLong(System.getProperty(PROPERTY));

    private SourceHash() {}

    /** From 0 to 2^32 - 1. Without git or a repository it is 0. */
    public static long value() {
        return VALUE;
    }

    private static long hashGitIndex() {
        try {
            Process git = new ProcessBuilder(
                            "git", "ls-files", "-z", "--stage", "--full-name", "--", ":/*/src/*", ":/bin")
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            CRC32 hash = new CRC32();
            hash.update(git.getInputStream().readAllBytes());
            return hash.getValue();
        } catch (IOException e) {
            return 0;
        }
    }
}
