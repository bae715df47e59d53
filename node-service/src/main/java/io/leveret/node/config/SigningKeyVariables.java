package io.leveret.node.config;

import io.leveret.model.Causes;
import io.leveret.model.TextFile;
import io.leveret.model.Values;
import io.leveret.model.settings.ErlangTerm;
import io.leveret.node.broker.auth.oauth.ResourceServer.KeyConfig;
import io.leveret.node.broker.auth.oauth.SigningKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads the OAuth 2 backend's static keys and algorithms. Unusable ones are skipped with a warning. */
record SigningKeyVariables(Consumer<String> warnings) {
    static final List<String> KEYS = List.of("signing_keys", "default_key", "algorithms");
    static final KeyConfig NO_KEYS = new KeyConfig(Map.of(), null, Set.copyOf(SigningKey.ALGORITHMS));

    private static final String ALGORITHMS = "LEVERET_OAUTH2_ALGORITHMS";

    KeyConfig readTopLevel(EnvironmentSettings env) {
        TermMap keys = TermMap.read(env, "LEVERET_OAUTH2_SIGNING_KEYS");
        return new KeyConfig(
                keys == null ? Map.of() : parseKeys(keys),
                env.optional("LEVERET_OAUTH2_DEFAULT_KEY"),
                supportedAlgorithms(ALGORITHMS, env.list(ALGORITHMS, String.join(",", SigningKey.ALGORITHMS))));
    }

    /** Reads the {@link #KEYS} of a resource server or provider, and takes missing ones from {@code defaults}. */
    KeyConfig read(TermMap config, KeyConfig defaults) {
        TermMap keys = config.map("signing_keys");
        String defaultId = config.string("default_key");
        return new KeyConfig(
                keys == null ? defaults.byId() : parseKeys(keys),
                defaultId == null ? defaults.defaultId() : defaultId,
                supportedAlgorithms(
                        config.settingName(), config.strings("algorithms", List.copyOf(defaults.algorithms()))));
    }

    private Set<String> supportedAlgorithms(String setting, List<String> names) {
        List<String> supported =
                names.stream().filter(SigningKey.ALGORITHMS::contains).toList();
        for (String name : names.isEmpty() ? List.of("none") : names) {
            if (!supported.contains(name)) {
                String error =
                        setting + ": " + Values.invalid("algorithm", name, String.join(", ", SigningKey.ALGORITHMS));
                if (supported.isEmpty()) {
                    throw new ConfigException(error);
                }
                warnings.accept(error + ". Tokens that use it are refused");
            }
        }
        return Set.copyOf(supported);
    }

    private Map<String, SigningKey> parseKeys(TermMap map) {
        Map<String, SigningKey> keys = new HashMap<>();
        map.entries()
                .forEach((id, term) ->
                        keys.compute(id, (key, absent) -> parseKey(map.settingName() + ", key '" + id + "'", term)));
        return Map.copyOf(keys);
    }

    private @Nullable SigningKey parseKey(String setting, ErlangTerm term) {
        List<ErlangTerm> pair = term instanceof ErlangTerm.Tuple tuple ? tuple.elements() : List.of();
        ErlangTerm value = pair.size() == 2 ? pair.get(1) : term;
        try {
            return switch (pair.size() == 2 ? pair.get(0).word() : "") {
                case "pem_file" -> SigningKey.parse(TextFile.read(Path.of(value.word())));
                case "pem", "json", "map" ->
                    value.isSimple() ? SigningKey.parse(value.word()) : parseJwk(TermMap.of(setting, value));
                default ->
                    throw new IllegalArgumentException(
                            "expected {pem_file, Path}, {pem, Text}, {json, Text} or {map, Map}");
            };
        } catch (IOException e) {
            // Most likely the file was not copied from RabbitMQ's host, where its tokens still work.
            throw new ConfigException(setting + ": " + Causes.cannotRead(value.word(), e));
        } catch (IllegalArgumentException e) {
            warnings.accept(setting + ": " + e.getMessage() + ". This key is not used");
            return null;
        }
    }

    private static SigningKey parseJwk(TermMap fields) {
        Map<String, String> jwk = new HashMap<>();
        fields.entries().forEach((field, item) -> jwk.put(field, item.word()));
        return SigningKey.ofJwk(jwk);
    }
}
