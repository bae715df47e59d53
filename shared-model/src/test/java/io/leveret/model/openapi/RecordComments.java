package io.leveret.model.openapi;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** Reads the Javadoc of this module's records from their sources, and converts it to Markdown. Not thread-safe. */
final class RecordComments {
    private static final Pattern INLINE_TAG = Pattern.compile("\\{@(code|link) ([^}]+)}");

    private final Map<Class<?>, Source> sources = new HashMap<>();

    /** The imports of a file, and its class comments by simple name. */
    private record Source(List<String> imports, Map<String, String> comments) {}

    /** Returns the first paragraph of the comment, or an empty string. */
    String summary(Class<?> type) {
        return toMarkdown(type, comment(type).split("<p>|@param ", 2)[0]);
    }

    /** Returns the text of the component's {@code param} tag, or an empty string. */
    String describe(RecordComponent component) {
        Class<?> type = component.getDeclaringRecord();
        Matcher tag = Pattern.compile("@param " + component.getName() + " (.*?)(@param |$)")
                .matcher(comment(type));
        return tag.find() ? toMarkdown(type, tag.group(1)) : "";
    }

    static String jsonName(RecordComponent component) {
        JsonProperty property = component.getAccessor().getAnnotation(JsonProperty.class);
        if (property != null) {
            return property.value();
        }
        return component.getDeclaringRecord().getNestHost() == UntypedBodies.class
                ? component.getName().replaceAll("[A-Z]", "_$0").toLowerCase(Locale.ROOT)
                : component.getName();
    }

    private String comment(Class<?> type) {
        return source(type).comments().getOrDefault(type.getSimpleName(), "");
    }

    private Source source(Class<?> type) {
        return sources.computeIfAbsent(type.getNestHost(), RecordComments::parse);
    }

    private static Source parse(Class<?> type) {
        Path file = Path.of(
                type == UntypedBodies.class ? "src/test/java" : "src/main/java",
                type.getName().replace('.', '/') + ".java");
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files =
                compiler.getStandardFileManager(null, Locale.ROOT, StandardCharsets.UTF_8)) {
            JavacTask task = (JavacTask)
                    compiler.getTask(null, files, null, List.of("-proc:none"), null, files.getJavaFileObjects(file));
            CompilationUnitTree unit = task.parse().iterator().next();
            Map<String, String> comments = new HashMap<>();
            Deque<Tree> pending = new ArrayDeque<>(unit.getTypeDecls());
            while (!pending.isEmpty()) {
                if (pending.remove() instanceof ClassTree tree) {
                    String comment = Trees.instance(task).getDocComment(TreePath.getPath(unit, tree));
                    comments.put(
                            tree.getSimpleName().toString(), comment == null ? "" : comment.replaceAll("\\s+", " "));
                    pending.addAll(tree.getMembers());
                }
            }
            return new Source(
                    unit.getImports().stream()
                            .map(line -> line.getQualifiedIdentifier().toString())
                            .toList(),
                    comments);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Replaces the names of components with their JSON names, and links to constants and enums with their values. */
    private String toMarkdown(Class<?> type, String javadoc) {
        String text = INLINE_TAG
                .matcher(javadoc.strip())
                .replaceAll(tag -> Matcher.quoteReplacement(alternatives(
                        tag.group(1).equals("code")
                                ? List.of(fieldName(type, tag.group(2)))
                                : linkedValues(type, tag.group(2)))));
        return text.isEmpty()
                ? ""
                : Character.toUpperCase(text.charAt(0)) + text.substring(1) + (text.endsWith(".") ? "" : ".");
    }

    /** A lower-case word stays unchanged, because it may be a value rather than a component. */
    private static String fieldName(Class<?> type, String code) {
        return Stream.of(type.getRecordComponents())
                .filter(component -> component.getName().equals(code) && !code.matches("[a-z]+"))
                .map(RecordComments::jsonName)
                .findAny()
                .orElse(code);
    }

    private static String alternatives(List<?> values) {
        return values.stream()
                .map(value -> "`" + value + "`")
                .collect(Collectors.joining(", "))
                .replaceFirst(", (`[^`]*`)$", " or $1");
    }

    private List<?> linkedValues(Class<?> context, String link) {
        String[] parts = link.split("#", 2);
        Class<?> target = parts[0].isEmpty() ? context : resolve(context, parts[0]);
        if (parts.length == 1 && target.isRecord()) {
            return List.of(target.getSimpleName());
        }
        List<Object> values = new ArrayList<>();
        for (Field field : target.getFields()) {
            if (parts.length == 1 || field.getName().equals(parts[1])) {
                try {
                    Object value = field.get(null);
                    values.addAll(
                            value instanceof List<?> list
                                    ? list
                                    : List.of(
                                            value instanceof Enum<?> constant
                                                    ? constant.name().toLowerCase(Locale.ROOT)
                                                    : value));
                } catch (IllegalAccessException e) {
                    throw new IllegalStateException(e);
                }
            }
        }
        if (values.isEmpty() && parts[0].isEmpty() && context.isMemberClass()) {
            return linkedValues(context.getEnclosingClass(), link);
        }
        return values.isEmpty() ? List.of(link) : values;
    }

    private Class<?> resolve(Class<?> context, String name) {
        String binaryName = name.replaceAll("([A-Z]\\w*)\\.", "$1\\$");
        return Stream.concat(
                        Stream.of(
                                context.getNestHost().getName() + "$" + binaryName,
                                context.getPackageName() + "." + binaryName,
                                binaryName),
                        source(context).imports().stream().filter(imported -> imported.endsWith("." + name)))
                .<Class<?>>map(candidate -> Class.forName(context.getModule(), candidate))
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(context + " links to the unknown class " + name));
    }
}
