package io.leveret.ctl.client;

import io.leveret.model.Causes;
import io.leveret.model.settings.Cookie;
import io.leveret.model.settings.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Resolves the secret that signs requests, from the command line or from the same variables that the nodes use. */
public record ClusterSecret(Map<String, String> env, Map<String, String> options) {
    private static final String COOKIE_OPTION = "erlang-cookie";

    public String read() {
        if (options.containsKey(COOKIE_OPTION)) {
            return Cookie.secret(options.get(COOKIE_OPTION));
        }
        Path file = secretFile();
        try {
            return file == null ? secretFromEnv().strip() : SecretFile.read(file);
        } catch (IOException e) {
            throw new CtlException(
                    CtlException.UNAVAILABLE,
                    "Error: cluster secret: " + Causes.cannotRead(file, e)
                            + ". Set LEVERET_SECRET_FILE, LEVERET_SECRET or RABBITMQ_ERLANG_COOKIE.");
        }
    }

    public String describeSource() {
        if (options.containsKey(COOKIE_OPTION)) {
            return "the option --" + COOKIE_OPTION;
        }
        Path file = secretFile();
        if (file != null) {
            return "the file " + file.toAbsolutePath() + (Files.isReadable(file) ? "" : ", which cannot be read");
        }
        if (!secretFromEnv().startsWith(Cookie.secret(""))) {
            return "the variable LEVERET_SECRET";
        }
        return env.keySet().stream()
                .filter(name -> name.matches("RABBITMQ_ERL(ANG)?_COOKIE(_FILE)?"))
                .min(Comparator.naturalOrder())
                .map(name -> "the variable " + name)
                .orElse("-setcookie in the arguments for Erlang, or else the file .erlang.cookie in LEVERET_STATE_DIR");
    }

    private String secretFromEnv() {
        return env.getOrDefault("LEVERET_SECRET", "");
    }

    private @Nullable Path secretFile() {
        String name = env.getOrDefault("LEVERET_SECRET_FILE", "").strip();
        if (name.isEmpty()) {
            return secretFromEnv().isBlank() ? Path.of(".leveret/secret") : null;
        }
        return Path.of(name);
    }
}
