package io.leveret.system.problems;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.problem.AffectedObject;
import io.leveret.model.problem.NextStep;
import io.leveret.model.problem.Problem;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.problem.ProblemList;
import io.leveret.model.problem.ProblemSeverity;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.ConsoleSession;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.awaitility.core.ThrowingRunnable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Checks that the API, the overview, the CLI, the metric and the alerts agree on a cluster's problems. Its Prometheus has
 * the shipped rules without their delays, which {@code AlertRulesIT} checks. Not thread-safe.
 */
public final class ProblemProbe implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Pattern TITLE =
            Pattern.compile("(?s)<(\\w+)[^>]* class=\"(?:[^\"]* )?title[ \"][^>]*>(.*?)</\\1>");

    private final Cluster cluster;
    private final int nodes;
    private final Prometheus prometheus;
    private int chosenNode;
    private ConsoleSession session;

    /** Starts a Prometheus for the first {@code nodes} nodes. The cluster needs an admin that accepts guest. */
    public ProblemProbe(Cluster cluster, int nodes) throws Exception {
        this.cluster = cluster;
        this.nodes = nodes;
        session = new ConsoleSession(cluster.adminUrl());
        prometheus = new Prometheus(
                cluster, nodes, Files.readString(Prometheus.RULES).replaceAll("(?m)^( +for:) .*", "$1 0s"));
    }

    /** Sends commands to this node from now on, instead of to the first whose process runs. */
    public void useNode(int node) {
        chosenNode = node;
    }

    /** Logs in again, as is necessary after a restart of the admin. */
    public void logIn() throws Exception {
        session = new ConsoleSession(cluster.adminUrl());
    }

    /** Returns the list from the HTTP API. */
    public ProblemList list() throws Exception {
        return JsonMapper.shared().treeToValue(cluster.get("/api/problems?limit=1000"), ProblemList.class);
    }

    /**
     * Waits until every view has the same entry, as a cause or as a symptom, and until its alert fires if it is serious.
     *
     * @param object the name of an affected object, or an empty string for any
     */
    public Problem awaitProblem(ProblemKind kind, String object) {
        AtomicReference<Problem> found = new AtomicReference<>();
        awaitAsserted(kind.word() + " of '" + object + "'", () -> {
            ProblemList list = list();
            Problem problem = find(list, kind, object).orElseThrow(() -> new AssertionError("the API has " + list));
            assertInPrometheus(kind, problem, causeOf(problem, list));
            assertThat(titlesInOverview(kind, problem.severity()))
                    .as("the overview")
                    .contains(problem.title());
            assertThat(find(listOfCli(), kind, object).map(ProblemProbe::describe))
                    .as("the CLI")
                    .contains(describe(problem));
            found.set(problem);
        });
        return found.get();
    }

    /** Waits until no view has a problem of this kind, and its alert has resolved unless it follows a five-minute rate. */
    public void awaitGone(ProblemKind kind) {
        awaitAsserted("the end of " + kind.word(), () -> {
            assertThat(find(list(), kind, "")).as("the API").isEmpty();
            assertThat(prometheus.query(
                            "leveret_problems{kind='%1$s'} > 0 or ALERTS{problem='%1$s',reason='',protocol=''}"
                                    .formatted(kind.word())))
                    .as("Prometheus")
                    .isEmpty();
            assertThat(titlesInOverview(kind, "")).as("the overview").isEmpty();
            assertThat(find(listOfCli(), kind, "")).as("the CLI").isEmpty();
        });
    }

    /** Waits until the object no longer has the problem, which other objects may still have. */
    public void awaitGone(ProblemKind kind, String object) throws Exception {
        awaitAsserted("the end of " + kind.word() + " of '" + object + "'", () -> {
            assertThat(find(list(), kind, object)).as("the API").isEmpty();
            assertThat(find(listOfCli(), kind, object)).as("the CLI").isEmpty();
        });
        if (find(list(), kind, "").isEmpty()) {
            awaitGone(kind);
        }
    }

    /** Runs the command of a next step in a shell, exactly as printed, and returns its output. It must succeed. */
    public String follow(NextStep step) throws Exception {
        assertThat(step.command()).as("the command of %s", step).isNotNull();
        Path output = Files.createTempFile(cluster.directory(), "remedy", ".out");
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", step.command());
        builder.environment().putAll(cluster.commandEnvironment(node()));
        Process process = builder.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        process.getOutputStream().close();
        assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .as("%s ends", step.command())
                .isTrue();
        assertThat(process.exitValue())
                .as("%s: %s", step.command(), Files.readString(output))
                .isZero();
        return Files.readString(output);
    }

    /** Evaluates a PromQL expression. Each series has its labels in {@code metric}. */
    public List<JsonNode> query(String expression) throws Exception {
        return prometheus.query(expression);
    }

    private void assertInPrometheus(ProblemKind kind, Problem problem, String cause) throws Exception {
        String series = "leveret_problems{kind='%s',cause='%s'}".formatted(kind.word(), cause);
        // For a problem of a node itself, each affected node exports 1.
        assertThat(prometheus.query("%1$s == %2$d or sum(%1$s) == %2$d".formatted(series, problem.count())))
                .as("%s is %d in %s", series, problem.count(), prometheus.query("leveret_problems > 0"))
                .isNotEmpty();
        AffectedObject worst = problem.objects().get(0);
        assertThat(prometheus.query(series + " > 0"))
                .extracting(each -> each.path("metric").path("severity").asString())
                .containsAnyOf(problem.severity(), worst.severity());
        ProblemKind.Alert alert = kind.alert();
        if (alert != null && worst.level() != ProblemSeverity.INFO && !cause.equals(ProblemKind.NO_MAJORITY.word())) {
            boolean isLastCopy = kind == ProblemKind.MESSAGES_SET_ASIDE && worst.level() == ProblemSeverity.CRITICAL;
            String name = isLastCopy ? "LeveretCopySetAside" : alert.name();
            assertThat(prometheus.query("ALERTS{alertname='%s',alertstate='firing',severity='%s'}"
                            .formatted(name, worst.severity())))
                    .as(name + " fires")
                    .isNotEmpty();
        }
    }

    /** @param severity an empty string for any */
    private List<String> titlesInOverview(ProblemKind kind, String severity) throws Exception {
        String html = session.get("/").html();
        assertThat(html.contains("id=\"problems\""))
                .as("the overview has #problems")
                .isTrue();
        return Pattern.compile("<[^>]* data-kind=\"" + kind.word() + "\"[^>]*>")
                .matcher(html)
                .results()
                .filter(entry -> entry.group().contains("data-severity=\"" + severity))
                .flatMap(entry ->
                        TITLE.matcher(html.substring(entry.end())).results().limit(1))
                .map(title -> ConsoleSession.Page.unescape(title.group(2).replaceAll("<[^>]*>", ""))
                        .strip())
                .toList();
    }

    private ProblemList listOfCli() throws Exception {
        Cluster.Output output = cluster.ctl(node(), "problems", "--formatter", "json", "--limit", "1000");
        assertThat(output.out()).as("%s", output).startsWith("{");
        return JsonMapper.shared().readValue(output.out(), ProblemList.class);
    }

    private int node() {
        return chosenNode != 0
                ? chosenNode
                : IntStream.rangeClosed(1, nodes)
                        .filter(cluster::isRunning)
                        .findFirst()
                        .orElseThrow();
    }

    private static Optional<Problem> find(ProblemList list, ProblemKind kind, String object) {
        return list.flatten()
                .filter(problem -> problem.hasKind(kind))
                .filter(problem -> object.isEmpty()
                        || problem.objects().stream()
                                .anyMatch(each -> each.name().equals(object)))
                .findFirst();
    }

    private static String causeOf(Problem problem, ProblemList list) {
        return list.problems().stream()
                .filter(cause -> cause.symptoms().contains(problem))
                .map(Problem::kind)
                .findFirst()
                .orElse("");
    }

    /** Omits the evidence, whose durations and counts change between two requests. */
    private static String describe(Problem problem) {
        return problem.severity() + ", " + problem.count() + ": " + problem.title();
    }

    private void awaitAsserted(String what, ThrowingRunnable assertion) {
        await(what + ", see " + cluster.directory())
                .atMost(TIMEOUT)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(assertion);
    }

    @Override
    public void close() {
        prometheus.close();
    }
}
