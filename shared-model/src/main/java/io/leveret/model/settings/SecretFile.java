package io.leveret.model.settings;

import io.leveret.model.TextFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the cluster secret or the Erlang cookie from a file. A byte order mark in UTF-8 and quotes stay part of the
 * secret and only cause a warning: running nodes and stored data depend on its exact value. Thread-safe.
 */
public final class SecretFile {
    private static final String VARIABLE = "LEVERET_SECRET_FILE";

    private SecretFile() {}

    /** Returns the secret without surrounding white space. */
    public static String read(Path file) throws IOException {
        byte[] bytes = TextFile.readBytes(file);
        try {
            return decodeUtf8(bytes).strip();
        } catch (CharacterCodingException notUtf8) {
            try {
                return decodeUtf8(TextFile.toUtf8(bytes)).strip();
            } catch (CharacterCodingException e) {
                throw new IOException("it is not UTF-8. Save the file as UTF-8");
            }
        }
    }

    private static String decodeUtf8(byte[] bytes) throws CharacterCodingException {
        return StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(bytes))
                .toString();
    }

    /** Returns a warning if the secret in these translated variables has characters that are probably unintended. */
    public static Optional<String> warning(Map<String, String> vars) {
        String file = vars.getOrDefault(VARIABLE, "").strip();
        String secret = file.isEmpty() ? vars.getOrDefault("LEVERET_SECRET", "") : peek(file);
        String prefix = Cookie.secret("");
        boolean isCookie = secret.startsWith(prefix);
        String source = !file.isEmpty() ? file : isCookie ? "the Erlang cookie" : "LEVERET_SECRET";
        return StrayCharacters.describe(isCookie ? secret.substring(prefix.length()) : secret)
                .map(reason -> source + ": " + reason + ". The nodes, the admin and the CLI need the same secret, and"
                        + " a node with data needs LEVERET_SECRET_CHANGED=true to change it");
    }

    /** Returns the content, or nothing for a pipe, which can be read only once. Errors are reported by its user. */
    private static String peek(String file) {
        try {
            return Files.isRegularFile(Path.of(file)) ? read(Path.of(file)) : "";
        } catch (IOException | InvalidPathException e) {
            return "";
        }
    }
}
