package io.leveret.node.simulation;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * The code of a node with one line broken, loaded alongside the intact code. Only the affected file is recompiled, into
 * a directory of its own.
 */
final class BrokenCode extends ClassLoader {
    private static final String OURS = "io.leveret.node.";
    static final Path SOURCES = Path.of("src/main/java/io/leveret/node");

    private final Path classes;

    private BrokenCode(Path classes) {
        super(BrokenCode.class.getClassLoader());
        this.classes = classes;
    }

    /**
     * Compiles a file of {@code io.leveret.node} with other text in place of a part that it has exactly once.
     *
     * @param classes an empty directory for the classes
     */
    static BrokenCode of(String file, String part, String replacement, Path classes) throws IOException {
        String source = Files.readString(SOURCES.resolve(file));
        int at = source.indexOf(part);
        if (at < 0 || source.indexOf(part, at + 1) >= 0) {
            throw new IllegalArgumentException(file + (at < 0 ? " has no longer: " : " has more than once: ") + part
                    + "\nName the line as it is now");
        }
        Path broken = classes.resolve(Path.of(file).getFileName());
        Files.writeString(broken, source.substring(0, at) + replacement + source.substring(at + part.length()));
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        List<String> arguments = List.of(
                "-nowarn",
                "-proc:none",
                "-cp",
                System.getProperty("java.class.path"),
                "-d",
                classes.toString(),
                broken.toString());
        if (compiler.run(null, errors, errors, arguments.toArray(String[]::new)) != 0) {
            throw new IllegalArgumentException(replacement + ": " + errors.toString(StandardCharsets.UTF_8));
        }
        return new BrokenCode(classes);
    }

    /** Runs a seed with this code. @param simulation a method of {@link SeedRun} @return what failed, or null */
    @Nullable
    String failureOf(String simulation, long seed) throws ReflectiveOperationException {
        return (String) loadClass(SeedRun.class.getName())
                .getMethod(simulation, long.class)
                .invoke(null, seed);
    }

    @Override
    protected Class<?> loadClass(String name, boolean isResolved) throws ClassNotFoundException {
        if (!name.startsWith(OURS)) {
            return super.loadClass(name, isResolved);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? define(name) : loaded;
        }
    }

    private Class<?> define(String name) throws ClassNotFoundException {
        String file = name.replace('.', '/') + ".class";
        Path broken = classes.resolve(file);
        try (InputStream in = Files.exists(broken)
                ? Files.newInputStream(broken)
                : getParent().getResourceAsStream(file)) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] content = in.readAllBytes();
            return defineClass(name, content, 0, content.length);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
