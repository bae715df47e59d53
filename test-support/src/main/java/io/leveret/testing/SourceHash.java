package io.leveret.testing;

import java.io.IOException;
import java.util.zip.CRC32;

/** A hash of the sources in git's index, used to pick a reproducible test subset and random seeds. Thread-safe. */
public final class SourceHash {
    /** The system property that overrides the hash. */
    static final String PROPERTY = "source.hash";

    private static final long VALUE =
            System.getProperty(PROPERTY) == null ? hashGitIndex() : Long.parseLong(System.getProperty(PROPERTY));

    private SourceHash() {}

    /** The hash, from 0 to 2^32 - 1. It is 0 if git or the repository is unavailable. */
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
