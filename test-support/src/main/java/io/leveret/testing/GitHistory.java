package io.leveret.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Lists the files of each change in a git checkout, newest first. The uncommitted files are the first change. A commit
 * without a parent, such as the oldest one of a shallow clone, has no files. Thread-safe.
 */
record GitHistory(Path checkout) {
    private static final int MAX_COMMITS = 200;
    private static final Pattern SUBCLASS = Pattern.compile("class (\\w+) extends (\\w+)");

    /** Returns the latest changes, or none outside a repository. */
    List<List<String>> latest() {
        return changes("--max-count=" + MAX_COMMITS).orElse(List.of());
    }

    List<List<String>> since(String revision) {
        return changes(revision + "..HEAD")
                .orElseThrow(() -> new IllegalArgumentException("git does not know the revision '" + revision + "'"));
    }

    /** Returns the direct subclasses that each class has in the test sources, by simple names. */
    Map<String, List<String>> subclasses() {
        Map<String, List<String>> subclasses = new HashMap<>();
        Matcher declaration =
                SUBCLASS.matcher(git("grep", "--no-color", "-h", "class .* extends ", "--", ":(top)*/src/test/*.java")
                        .orElse(""));
        while (declaration.find()) {
            subclasses
                    .computeIfAbsent(declaration.group(2), name -> new ArrayList<>())
                    .add(declaration.group(1));
        }
        return subclasses;
    }

    private Optional<List<List<String>>> changes(String range) {
        // No path starts with a slash, so that line separates the commits.
        return git("log", "--no-merges", "--no-renames", "--name-only", "--format=tformat:/", range, "--")
                .map(log -> {
                    List<List<String>> changes = new ArrayList<>(List.of(uncommittedFiles()));
                    for (String commit : log.split("(?m)^/$", -1)) {
                        changes.add(commit.strip().lines().toList());
                    }
                    return changes;
                });
    }

    private List<String> uncommittedFiles() {
        return git("status", "--porcelain", "--no-renames", "--untracked-files=all").stream()
                .flatMap(String::lines)
                .map(line -> line.substring("XY ".length()))
                .toList();
    }

    /** Returns the output of a git command, unless it fails. */
    private Optional<String> git(String... arguments) {
        Stream<String> git =
                Stream.of("git", "--no-optional-locks", "-c", "log.showRoot=false", "-c", "core.quotePath=false");
        try {
            Process process = new ProcessBuilder(
                            Stream.concat(git, Stream.of(arguments)).toList())
                    .directory(checkout.toFile())
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return process.onExit().join().exitValue() == 0 ? Optional.of(output) : Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
