package io.leveret.node.bridge.shovel;

import io.leveret.model.Causes;
import io.leveret.model.TextFile;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.node.bridge.plan.Declarations;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads the file of static shovels: a JSON object that maps names to definitions. A definition has the keys of the
 * {@code shovel} parameter. It may also specify the vhost in which the shovel is listed, and declarations for its
 * source and target.
 */
public final class ShovelFile {
    private static final String VHOST = "vhost";
    private static final String DELETE_AFTER = "src-delete-after";

    private static final JsonMapper MAPPER = JsonMapper.builder(JsonFactory.builder()
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .build())
            .enable(DeserializationFeature.USE_LONG_FOR_INTS)
            .build();

    private ShovelFile() {}

    /** Thrown when the file is unreadable or invalid. The message names the file, the shovel and the error. */
    public static final class InvalidFileException extends Exception {
        InvalidFileException(String file, String reason) {
            super(file + ": " + reason);
        }
    }

    /** Reads the shovels from a file, in file order. Blocking. */
    public static List<ShovelDefinition> read(Path file) throws InvalidFileException {
        try {
            return read(file.toString(), TextFile.read(file));
        } catch (IOException e) {
            throw new InvalidFileException(file.toString(), "the file cannot be read: " + Causes.describe(e));
        }
    }

    /** Parses the shovels in a JSON string. {@code file} is the file name to report in error messages. */
    public static List<ShovelDefinition> read(String file, String json) throws InvalidFileException {
        List<ShovelDefinition> shovels = new ArrayList<>();
        for (Map.Entry<?, ?> entry : parseObject(file, json).entrySet()) {
            shovels.add(parseShovel(file, String.valueOf(entry.getKey()), entry.getValue()));
        }
        return List.copyOf(shovels);
    }

    private static Map<?, ?> parseObject(String file, String json) throws InvalidFileException {
        try {
            if (MAPPER.readValue(json, Object.class) instanceof Map<?, ?> object) {
                return object;
            }
        } catch (JacksonException e) {
            // Do not chain the exception: its message may contain a password from the file.
            throw new InvalidFileException(
                    file, "line " + e.getLocation().getLineNr() + " is not valid JSON, or has a duplicate key");
        }
        throw new InvalidFileException(file, "the file must contain a JSON object with one definition per shovel");
    }

    private static ShovelDefinition parseShovel(String file, String name, Object json) throws InvalidFileException {
        List<String> errors = new ArrayList<>();
        Object value = json;
        Declarations sourceDeclarations = Declarations.NONE;
        Declarations targetDeclarations = Declarations.NONE;
        VhostName vhost = new VhostName("/");
        if (json instanceof Map<?, ?> fields) {
            Map<Object, Object> remaining = new LinkedHashMap<>(fields);
            Object vhostValue = remaining.remove(VHOST);
            if (vhostValue instanceof String text) {
                vhost = new VhostName(text);
            } else if (fields.containsKey(VHOST)) {
                errors.add("vhost must be a string, actually was " + vhostValue);
            }
            if (!"never".equals(remaining.getOrDefault(DELETE_AFTER, "never"))) {
                errors.add(DELETE_AFTER + " must be never, because only this file can delete the shovel");
            }
            sourceDeclarations = DeclarationReader.read(remaining.remove("src-declarations"), true, errors);
            targetDeclarations = DeclarationReader.read(remaining.remove("dest-declarations"), false, errors);
            value = remaining;
        }
        ParameterDefinition param = new ParameterDefinition(vhost, ShovelReader.COMPONENT, name, value, null);
        errors.addAll(ShovelReader.validate(param));
        if (!errors.isEmpty()) {
            throw new InvalidFileException(file, "shovel '" + name + "': " + String.join("; ", errors));
        }
        return Objects.requireNonNull(ShovelReader.read(param)).asStatic(file, sourceDeclarations, targetDeclarations);
    }
}
