package io.leveret.node.bridge.shovel;

import io.leveret.model.VhostName;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.node.bridge.plan.Declarations;
import java.io.IOException;
import java.nio.file.Files;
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
 * Reads the file of static shovels: a JSON object with a definition for each name. A definition has the keys of the
 * parameter {@code shovel}, and may name the vhost in which the shovel is listed, and what to declare at its ends.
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

    /** The file cannot be used. The message names the file, the shovel and what is wrong with it. */
    public static final class InvalidFileException extends Exception {
        InvalidFileException(String file, String reason) {
            super(file + ": " + reason);
        }
    }

    /** The shovels of a file, in its order. Blocks while it reads. */
    public static List<ShovelDefinition> read(Path file) throws InvalidFileException {
        try {
            return read(file.toString(), Files.readString(file));
        } catch (IOException e) {
            throw new InvalidFileException(file.toString(), "the file cannot be read");
        }
    }

    /** The shovels of a text. @param file where the text is from, for people */
    public static List<ShovelDefinition> read(String file, String json) throws InvalidFileException {
        List<ShovelDefinition> shovels = new ArrayList<>();
        for (Map.Entry<?, ?> each : object(file, json).entrySet()) {
            shovels.add(shovel(file, String.valueOf(each.getKey()), each.getValue()));
        }
        return List.copyOf(shovels);
    }

    private static Map<?, ?> object(String file, String json) throws InvalidFileException {
        try {
            if (MAPPER.readValue(json, Object.class) instanceof Map<?, ?> object) {
                return object;
            }
        } catch (JacksonException e) {
            // The message of the exception may have a part of the file, with a password.
            throw new InvalidFileException(
                    file, "line " + e.getLocation().getLineNr() + " is not valid JSON, or has a duplicate key");
        }
        throw new InvalidFileException(file, "the file must contain a JSON object with one definition per shovel");
    }

    private static ShovelDefinition shovel(String file, String name, Object definition) throws InvalidFileException {
        List<String> faults = new ArrayList<>();
        Object value = definition;
        Declarations atSource = Declarations.NONE;
        Declarations atTarget = Declarations.NONE;
        VhostName vhost = new VhostName("/");
        if (definition instanceof Map<?, ?> given) {
            Map<Object, Object> keys = new LinkedHashMap<>(given);
            Object named = keys.remove(VHOST);
            if (named instanceof String text) {
                vhost = new VhostName(text);
            } else if (given.containsKey(VHOST)) {
                faults.add("vhost must be a string, actually was " + named);
            }
            if (!"never".equals(keys.getOrDefault(DELETE_AFTER, "never"))) {
                faults.add(DELETE_AFTER + " must be never, because only this file can delete the shovel");
            }
            atSource = DeclarationReader.read(keys.remove("src-declarations"), true, faults);
            atTarget = DeclarationReader.read(keys.remove("dest-declarations"), false, faults);
            value = keys;
        }
        ParameterDefinition parameter = new ParameterDefinition(vhost, ShovelReader.COMPONENT, name, value, null);
        faults.addAll(ShovelReader.faults(parameter));
        if (!faults.isEmpty()) {
            throw new InvalidFileException(file, "shovel '" + name + "': " + String.join("; ", faults));
        }
        return Objects.requireNonNull(ShovelReader.read(parameter)).definedIn(file, atSource, atTarget);
    }
}
