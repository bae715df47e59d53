package io.leveret.system.clients;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The tests of a client library, as its package has them. They connect to port 5672 of this machine. */
enum ForeignSuite {
    AMQP091_GO(110) {
        @Override
        Map<String, Boolean> run(Path directory, String names) throws Exception {
            return go("github.com/rabbitmq/amqp091-go", directory, names);
        }
    },
    STREADWAY_AMQP(95) {
        @Override
        Map<String, Boolean> run(Path directory, String names) throws Exception {
            return go("github.com/streadway/amqp", directory, names);
        }
    },
    AMQPLIB(250) {
        @Override
        Map<String, Boolean> run(Path directory, String names) throws Exception {
            return mocha(directory, names, "amqplib/test", "--ui", "tdd");
        }
    },
    SERVICEBUS(30) {
        @Override
        Map<String, Boolean> run(Path directory, String names) throws Exception {
            return mocha(directory, names, "servicebus/test/*.js");
        }
    },
    NODE_AMQP(45) {
        @Override
        Map<String, Boolean> run(Path directory, String names) throws Exception {
            return programs(directory, names);
        }
    };

    static final Path PACKAGES = Path.of("src/test/clients/suites").toAbsolutePath();
    static final Path GO = Path.of("/usr/share/gocode");

    /**
     * A test of node-amqp with this text runs rabbitmqctl, which would stop a RabbitMQ of this machine, or connects to
     * another machine. Such tests are left out.
     */
    private static final String HARMFUL = "require('child_process')";

    /**
     * These tests of node-amqp are left out, because they lose a race too often for three attempts, with RabbitMQ 3.10 too. Four
     * publish on one channel without waiting for the binding on another. The last hangs when its own proxy closes a
     * connection without a reset, because the client reconnects only after an error.
     */
    private static final Set<String> RACY = Set.of(
            "test-queue-bind-headers.js",
            "test-queue-subscribe-event.js",
            "test-queue-unbind-headers.js",
            "test-unbind.js",
            "test-volume.js");

    private static final int MAX_SUITE_SECONDS = 900;
    /** Most tests of node-amqp take one second. Those that hang on a current Node.js end here. */
    private static final int MAX_PROGRAM_SECONDS = 30;

    private final int size;

    /** @param size the number of tests that run at least, if the package is complete */
    ForeignSuite(int size) {
        this.size = size;
    }

    int size() {
        return size;
    }

    /**
     * Runs all tests.
     *
     * @param directory for the output
     * @return for each test by its name, whether it has passed
     */
    Map<String, Boolean> runAll(Path directory) throws Exception {
        return run(directory, ".*");
    }

    /** Like {@link #runAll}, for these tests. */
    Map<String, Boolean> runOnly(Path directory, List<String> tests) throws Exception {
        // JavaScript does not understand Pattern.quote.
        return run(
                directory,
                tests.stream()
                        .map(each -> each.replaceAll("\\p{Punct}", "\\\\$0"))
                        .collect(Collectors.joining("|", "^(", ")$")));
    }

    /** @param names a regular expression that Java, Go and JavaScript read alike */
    abstract Map<String, Boolean> run(Path directory, String names) throws Exception;

    private static Map<String, Boolean> go(String library, Path directory, String names) throws Exception {
        Path out = directory.resolve("tests.json");
        ProcessBuilder tests = new ProcessBuilder(
                "go",
                "test",
                "-json",
                "-count=1",
                "-vet=off",
                "-timeout=10m",
                "-tags=integration",
                "-run=" + names,
                library);
        tests.environment()
                .putAll(Map.of(
                        "GO111MODULE",
                        "off",
                        "GOPATH",
                        GO.toString(),
                        "GOCACHE",
                        directory.resolveSibling("go-cache").toString(),
                        "AMQP_URL",
                        "amqp://guest:guest@127.0.0.1:5672/"));
        end(tests, out, MAX_SUITE_SECONDS);
        Map<String, Boolean> passed = new TreeMap<>();
        for (String line : Files.readAllLines(out)) {
            if (line.startsWith("{")) {
                note(JsonMapper.shared().readTree(line), passed);
            }
        }
        return passed;
    }

    /** A test that only ran, and did not end, has failed. A skipped one does not count. */
    private static void note(JsonNode event, Map<String, Boolean> passed) {
        String test = event.path("Test").asString("");
        if (!test.isEmpty()) {
            switch (event.path("Action").asString()) {
                case "run", "fail" -> passed.put(test, false);
                case "pass" -> passed.put(test, true);
                case "skip" -> passed.remove(test);
                default -> {
                    // output
                }
            }
        }
    }

    private static Map<String, Boolean> mocha(Path directory, String names, String files, String... options)
            throws Exception {
        Path report = directory.resolve("tests.json");
        List<String> command = new ArrayList<>(List.of(
                PACKAGES + "/node_modules/.bin/mocha",
                PACKAGES + "/node_modules/" + files,
                "--exit",
                "--grep=" + names,
                // The default of 2 s is too short for amqplib's property tests on a busy machine.
                "--timeout=10000",
                "--reporter",
                "json",
                "--reporter-option",
                "output=" + report));
        command.addAll(List.of(options));
        // In the directory of the output, because servicebus leaves a file where it runs.
        ProcessBuilder tests = new ProcessBuilder(command).directory(directory.toFile());
        String url = "amqp://guest:guest@localhost:5672";
        tests.environment().putAll(Map.of("URL", url, "RABBITMQ_URL", url));
        end(tests, directory.resolve("output.log"), MAX_SUITE_SECONDS);
        Map<String, Boolean> passed = new HashMap<>();
        for (JsonNode test : JsonMapper.shared().readTree(report).path("tests")) {
            // Some tests of a suite have the same name: all of them must pass.
            passed.merge(test.path("fullTitle").asString(), test.path("err").isEmpty(), Boolean::logicalAnd);
        }
        return passed;
    }

    /** Each test of node-amqp is a program, which ends with 0 if it has passed. */
    private static Map<String, Boolean> programs(Path directory, String names) throws Exception {
        Path library = PACKAGES.resolve("node_modules/amqp");
        Map<String, Boolean> passed = new TreeMap<>();
        try (var files = Files.newDirectoryStream(library.resolve("test"), "test-*.js")) {
            for (Path each : files) {
                String name = each.getFileName().toString();
                if (name.matches(names)
                        && !RACY.contains(name)
                        && !Files.readString(each).contains(HARMFUL)) {
                    ProcessBuilder test = new ProcessBuilder("node", each.toString()).directory(library.toFile());
                    passed.put(name, end(test, directory.resolve(name + ".log"), MAX_PROGRAM_SECONDS));
                }
            }
        }
        return passed;
    }

    /** Waits for the end of the program, and kills it after this time. @return whether it ended with 0 */
    private static boolean end(ProcessBuilder program, Path output, int secondsMax)
            throws IOException, InterruptedException {
        Process process = program.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            return process.waitFor(secondsMax, TimeUnit.SECONDS) && process.exitValue() == 0;
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
