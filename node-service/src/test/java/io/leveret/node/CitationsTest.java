package io.leveret.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Comments and documents may only cite documents and sections that exist. A citation names the section by its heading,
 * in quotation marks after a comma. {@link DocumentationTest} checks links.
 */
class CitationsTest {
    private static final Path CHECKOUT = Path.of("..");
    private static final List<String> ENDINGS = List.of(".java", ".md", ".html", ".yml", ".xml", ".properties", ".sql");

    private static final Pattern DOCUMENT = Pattern.compile("(?<![\\w/.-])([\\w./-]*[A-Za-z][\\w-]*\\.md)\\b");
    /** A page of the manual, in the checkout or where the Debian package installs it. */
    private static final Pattern PAGE = Pattern.compile("(?:docs|/usr/share/doc/leveret)/([\\w/-]+\\.md)");

    private static final Pattern SECTION = Pattern.compile("([\\w./-]+\\.md)[)}`]*, \"([^\"]+)\"");
    private static final Pattern NUMBER = Pattern.compile("\\.md[)}`]* §");
    /** The end of a line, with the comment marker that begins the next one. */
    private static final Pattern LINE_BREAK = Pattern.compile("\\s*\\n\\s*(?:(?:\\*|//|#+) )?\\s*");

    @Test
    void citedDocumentsAndSectionsExist() throws IOException {
        List<String> wrong = new ArrayList<>();
        for (Path file : files()) {
            String content = Files.readString(file, StandardCharsets.UTF_8);
            if (content.contains(".md") && !file.endsWith("CitationsTest.java")) {
                wrongIn(content, file).forEach(each -> wrong.add(CHECKOUT.relativize(file) + ": " + each));
            }
        }

        assertThat(wrong).isEmpty();
    }

    @Test
    void scriptsAndDeploymentFilesCiteExistingPages() throws IOException {
        List<String> wrong = new ArrayList<>();
        String debianPackage = Files.readString(CHECKOUT.resolve("deploy/debian/pom.xml"));
        for (String name : List.of("bin", "deploy", "Dockerfile")) {
            try (Stream<Path> all = Files.walk(CHECKOUT.resolve(name))) {
                for (Path file : all.filter(each ->
                                Files.isRegularFile(each) && !each.toString().contains("target"))
                        .toList()) {
                    for (MatchResult each : matches(PAGE, Files.readString(file, StandardCharsets.ISO_8859_1))) {
                        if (!Files.exists(CHECKOUT.resolve("docs").resolve(each.group(1)))
                                && !debianPackage.contains("<linkName>" + each.group() + "<")) {
                            wrong.add(CHECKOUT.relativize(file) + ": there is no " + each.group());
                        }
                    }
                }
            }
        }

        assertThat(wrong).isEmpty();
    }

    @Test
    void aMissingDocumentOrSectionIsFound() throws IOException {
        Path page = CHECKOUT.resolve("docs/internals/replication.md");

        assertThat(wrongIn("see README.md and docs/internals/replication.md,\n * \"Publish\n * and confirm\"", page))
                .isEmpty();
        assertThat(wrongIn("see docs/nothing.md", page)).containsExactly("there is no docs/nothing.md");
        assertThat(wrongIn("see docs/internals/replication.md, \"Nothing\"", page))
                .hasSize(1);
        assertThat(wrongIn("see README.md §4", page)).hasSize(1);
    }

    /** Files that people write: documents, sources and resources, but no build output. */
    private static List<Path> files() throws IOException {
        List<Path> files = new ArrayList<>();
        try (Stream<Path> top = Files.list(CHECKOUT)) {
            for (Path each : top.toList()) {
                Path directory = each.endsWith("docs") ? each : each.resolve("src");
                if (Files.isRegularFile(each)) {
                    files.add(each);
                } else if (Files.isDirectory(directory)) {
                    try (Stream<Path> inside = Files.walk(directory)) {
                        inside.filter(Files::isRegularFile).forEach(files::add);
                    }
                }
            }
        }
        files.removeIf(each -> ENDINGS.stream().noneMatch(each.toString()::endsWith)
                || each.toString().contains("node_modules"));
        return files;
    }

    private static List<String> wrongIn(String content, Path citing) throws IOException {
        String text = LINE_BREAK.matcher(content).replaceAll(" ");
        List<String> wrong = new ArrayList<>();
        for (MatchResult each : matches(DOCUMENT, text)) {
            if (!Files.exists(document(each.group(1), citing))) {
                wrong.add("there is no " + each.group(1));
            }
        }
        for (MatchResult each : matches(SECTION, text)) {
            Path document = document(each.group(1), citing);
            if (Files.exists(document) && !hasHeading(document, each.group(2))) {
                wrong.add(each.group(1) + " has no section \"" + each.group(2) + "\"");
            }
        }
        for (MatchResult each : matches(NUMBER, text)) {
            wrong.add("sections have headings, not numbers: " + each.group());
        }
        return wrong;
    }

    private static List<MatchResult> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().toList();
    }

    /** Resolves a link from the directory of its document, and a name in a comment from the top of the checkout. */
    private static Path document(String name, Path citing) {
        Path beside = citing.resolveSibling(name);
        return Files.exists(beside) ? beside : CHECKOUT.resolve(name);
    }

    /** The citation may leave out a part in parentheses at the end of the heading. */
    private static boolean hasHeading(Path document, String heading) throws IOException {
        Pattern line = Pattern.compile("#+ " + Pattern.quote(heading) + "(?: \\(.*\\))?");
        try (Stream<String> lines = Files.lines(document)) {
            return lines.anyMatch(each -> line.matcher(each).matches());
        }
    }
}
