package io.leveret.node.control.definitions;

import io.leveret.model.Causes;
import io.leveret.model.json.LenientJson;
import io.leveret.model.json.NotJsonException;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/**
 * The definitions that a node loads at each start, from a file or from all {@code *.json} files in a directory. Loading
 * adds and replaces objects but never deletes any. Exceptions are thrown without a cause, because a node that fails to
 * start prints only the root cause.
 */
public final class StartupDefinitions {
    private static final Logger LOG = LoggerFactory.getLogger(StartupDefinitions.class);
    /** HTTP status of an import that was aborted by a node limit. */
    private static final int LIMIT_REACHED_STATUS = 400;

    private final Path path;
    private final DefinitionsFile definitions;

    private StartupDefinitions(Path path, DefinitionsFile definitions) {
        this.path = path;
        this.definitions = definitions.skipReservedQueues();
    }

    /** Reads the file or directory without applying it. Throws if it is unreadable or invalid. */
    public static StartupDefinitions read(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            return new StartupDefinitions(path, DefinitionsFile.of(readJson(path)));
        }
        List<Path> files;
        try (Stream<Path> entries = Files.list(path)) {
            files = entries.filter(file -> file.toString().endsWith(".json"))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new IOException("load_definitions: " + Causes.cannotRead(path, e));
        }
        if (files.isEmpty()) {
            // Docker mounts an empty directory in place of a file that is missing.
            throw new IOException(
                    path
                            + ": this is a directory without *.json files. Check load_definitions, and the source of the volume mount");
        }
        DefinitionsFile definitions = new DefinitionsFile(null);
        for (Path file : files) {
            definitions.add(file.getFileName() + " ", readJson(file));
        }
        return new StartupDefinitions(path, definitions);
    }

    private static JsonNode readJson(Path file) throws IOException {
        try {
            if (LenientJson.read(Files.readAllBytes(file)) instanceof Map<?, ?> object) {
                return Json.MAPPER.valueToTree(object);
            }
        } catch (NotJsonException e) {
            throw new IOException(file + ": " + e.getMessage());
        } catch (IOException e) {
            throw new IOException("load_definitions: " + Causes.cannotRead(file, e));
        }
        throw new IOException(file + ": a definitions file must be one JSON object, as export_definitions writes it");
    }

    public boolean hasUsers() {
        return !definitions.entries("users").isEmpty();
    }

    public Set<String> vhostNames() {
        return definitions.entries("vhosts").stream()
                .map(entry -> entry.optionalString("name"))
                .collect(Collectors.toSet());
    }

    /** Imports the definitions, waits until they are applied, and logs the result. Throws if any object is invalid. */
    public void load(LocalDefinitions target) throws IOException {
        try {
            DefinitionsImport plan = target.planImport(definitions, null);
            if (plan.hasRefusedEntries()) {
                throw new IOException(
                        path + ": " + String.join("; ", plan.report().faults()));
            }
            plan.apply(Definitions.INTERNAL_AUTHOR).log(path.toString());
        } catch (ControlApiException e) {
            if (e.status() != LIMIT_REACHED_STATUS) {
                throw new IOException(path + ": " + e.reason());
            }
            // A node limit was hit. Start anyway, because an operator can only free capacity on a running node.
            LOG.error("import of definitions from {} is incomplete: {}", path, e.reason());
        }
        if (!hasUsers()) {
            LOG.info("{} has no users, so the first start of the cluster creates the default user", path);
        }
    }
}
