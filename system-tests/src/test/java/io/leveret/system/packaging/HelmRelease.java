package io.leveret.system.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import com.marcnuri.helm.Helm;
import io.leveret.model.settings.RabbitMqSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** What Helm makes of the chart, as the release "shop" in the namespace "prod". */
record HelmRelease(List<JsonNode> objects, String notes) {
    static final Path CHART = Path.of("../deploy/helm");
    static final YAMLMapper YAML = YAMLMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    private static final String LOOKUP = "\\(lookup \\S+ (\\S+) \\S+ (\\([^)]*\\)|[^)]*)\\)";
    private static final Path OFFLINE = withLookupsIn(Map.of());

    /**
     * A copy of the chart that finds only these objects of an earlier release, by {@code KIND/NAME}. Unlike the program, the library
     * would ask the Kubernetes of whoever runs the test, also in a dry run.
     */
    private static Path withLookupsIn(Map<String, Object> objects) {
        String found = "(`%s` | fromJson | dig (print $1 \"/\" ($2)) dict)"
                .formatted(new JsonMapper().writeValueAsString(objects));
        try (Stream<Path> files = Files.walk(CHART)) {
            Path copy = Files.createTempDirectory(Path.of("target"), "chart");
            for (Path each : files.filter(Files::isRegularFile).toList()) {
                Path to = copy.resolve(CHART.relativize(each));
                Files.createDirectories(to.getParent());
                Files.writeString(to, Files.readString(each).replaceAll(LOOKUP, found));
            }
            return copy;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Renders the chart.
     *
     * @param file the name of a file with values in the resources; empty for none
     * @param changes as for {@code --set}
     */
    static HelmRelease of(String file, String... changes) {
        return render(OFFLINE, file, changes);
    }

    /** Renders an upgrade. @param pods a letter for each pod of the running release: R if it is ready */
    static HelmRelease over(String pods, String... changes) {
        Map<String, Object> objects = new HashMap<>();
        objects.put("StatefulSet/shop-leveret", Map.of("spec", Map.of("replicas", pods.length())));
        for (int i = 0; i < pods.length(); i++) {
            var condition = Map.of("type", "Ready", "status", pods.charAt(i) == 'R' ? "True" : "False");
            objects.put("Pod/shop-leveret-" + i, Map.of("status", Map.of("conditions", List.of(condition))));
        }
        return render(withLookupsIn(objects), "", changes);
    }

    private static HelmRelease render(Path chart, String file, String... changes) {
        var template = new Helm(chart).template().withName("shop").withNamespace("prod");
        var install = new Helm(chart)
                .install()
                .withName("shop")
                .withNamespace("prod")
                .clientOnly()
                .dryRun();
        if (!file.isEmpty()) {
            Path values = Path.of("src/test/resources/helm", file + ".yaml");
            template.withValuesFile(values);
            install.withValuesFile(values);
        }
        for (String each : changes) {
            String[] parts = each.split("=", 2);
            template.set(parts[0], parts[1]);
            install.set(parts[0], parts[1]);
        }
        List<JsonNode> objects = YAML.readerFor(JsonNode.class)
                .<JsonNode>readValues(template.call())
                .readAll();
        String output = install.call().getOutput();
        return new HelmRelease(objects, output.substring(output.indexOf("NOTES:")));
    }

    /** The object, or a missing node. */
    JsonNode find(String kind, String name) {
        return objects.stream()
                .filter(each ->
                        is(each, kind) && each.at("/metadata/name").asString().equals(name))
                .findFirst()
                .orElse(YAML.missingNode());
    }

    /** The {@code spec} of the only object of this kind. */
    JsonNode spec(String kind) {
        List<JsonNode> found = objects.stream().filter(each -> is(each, kind)).toList();
        assertThat(found).as(kind).hasSize(1);
        return found.get(0).path("spec");
    }

    private static boolean is(JsonNode object, String kind) {
        return object.path("kind").asString("").equals(kind);
    }

    JsonNode pod() {
        return spec("StatefulSet").at("/template/spec");
    }

    /** What a node in this pod reads from its variables and files. */
    RabbitMqSettings settings(String pod, Path directory) throws IOException {
        for (JsonNode source : volumeAt("/etc/rabbitmq").at("/projected/sources")) {
            for (JsonNode item : source.at("/secret/items")) {
                Path file = directory.resolve(item.path("path").asString());
                Files.createDirectories(file.getParent());
                Files.writeString(
                        file, secret(source.at("/secret/name"), item.path("key").asString()));
            }
        }
        Map<String, String> environment = new HashMap<>(Map.of("LEVERET_CONFIG_DIR", directory.toString()));
        for (JsonNode each : pod().at("/containers/0/env")) {
            JsonNode reference = each.at("/valueFrom/secretKeyRef");
            environment.put(
                    each.path("name").asString(),
                    reference.isMissingNode()
                            ? each.path("value").asString("").replace("$(POD_NAME)", pod)
                            : secret(
                                    reference.path("name"),
                                    reference.path("key").asString()));
        }
        return RabbitMqSettings.read(environment, pod);
    }

    /** The text of a file that a pod gets from a secret. */
    String file(String path) {
        int slash = path.lastIndexOf('/');
        return secret(volumeAt(path.substring(0, slash)).at("/secret/secretName"), path.substring(slash + 1));
    }

    JsonNode volumeAt(String directory) {
        JsonNode mount = with(pod().at("/containers/0/volumeMounts"), "mountPath", directory);
        return with(pod().path("volumes"), "name", mount.path("name").asString());
    }

    static JsonNode with(JsonNode list, String field, String value) {
        return list.valueStream()
                .filter(each -> each.path(field).asString().equals(value))
                .findFirst()
                .orElseThrow();
    }

    /** A text of a secret; {@code NAME/KEY} for a secret that the chart does not make. */
    private String secret(JsonNode name, String key) {
        JsonNode secret = find("Secret", name.asString());
        if (secret.isMissingNode()) {
            return name.asString() + "/" + key;
        }
        return secret.has("stringData")
                ? secret.path("stringData").required(key).asString()
                : new String(
                        Base64.getDecoder()
                                .decode(secret.path("data").required(key).asString()),
                        StandardCharsets.UTF_8);
    }
}
