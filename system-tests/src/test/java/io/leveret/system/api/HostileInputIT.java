package io.leveret.system.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.OnSharedCluster;
import io.leveret.system.harness.Schedule;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Sends wrong names, queries and bodies to every route of the HTTP API. No response may be a server error, and no
 * process may log an error. The routes come from the admin's permission table, which its own tests keep complete.
 *
 * <p>A build tries some of the wrong values at each place. {@code -Dhostile.stride=1} tries all.
 */
@Tag("tools")
@OnSharedCluster
@Order(Schedule.LATE)
class HostileInputIT {
    private static final int STRIDE = Integer.getInteger("hostile.stride", 7);
    private static final JsonMapper JSON = new JsonMapper();
    private static final Pattern VARIABLE = Pattern.compile("\\{\\w+}");
    private static final String HUGE = "9".repeat(30);
    private static final String LONG = "n".repeat(300);
    private static final String LONGEST = "m".repeat(255);

    private static final List<String> NAMES =
            List.of(LONG, LONGEST, "%C3%A4".repeat(200), "%FF%C3", "a%0D%0A%25%5C%22(", HUGE, "%2E%2E");
    private static final List<String> QUERIES = List.of(
            "columns=.",
            "columns=,..a,name.,name.x,arguments,arguments.x&sort=arguments.",
            "page=" + HUGE + "&force=x&by=x&if-empty=x&download=%0A",
            "page=1&use_regex=true&name=(&sort=..",
            "name=%FF%C3&columns=%C3",
            windows(HUGE, "1"),
            windows("2147483647", "0"),
            windows("2147483647", "2147483647"));

    /** Each character of a body is sent as one byte. */
    private static final List<String> BODIES =
            List.of("", "null", "[1]", "{\"a\":\"\u00ff\u00c3\"}", "{\"a\":", "[".repeat(9999));

    private static final List<String> VALUES = List.of(
            HUGE,
            "9223372036854775807",
            "-1",
            "1.5e300",
            "\"" + LONGEST + "\"",
            "\"amqp:///" + LONG + "\"",
            "null",
            "\"\"",
            "\"" + LONG + "\"",
            "\"(\\u0000\\ud800%\\n\"",
            "[null,[],1]",
            "{\"a\":null}",
            "{\"" + LONG + "\":1}",
            "[".repeat(60) + "]".repeat(60));

    private static Cluster cluster;

    private final List<String> faults = new ArrayList<>();
    private int places;

    private record Route(String method, String path, String rest) {
        String body() {
            return rest.replaceFirst("^\\?", "");
        }
    }

    @BeforeAll
    static void start() throws Exception {
        cluster = Cluster.shared();
    }

    /** What was accepted would disturb other tests. */
    @AfterAll
    static void stop() throws Exception {
        Cluster.endShared();
    }

    @AfterEach
    void nothingHasFailed() throws Exception {
        for (String list : List.of("definitions", "queues", "bindings", "shovels", "nodes", "overview")) {
            send("GET", "/api/" + list, "");
        }
        assertThat(String.join("\n", faults)).as("see %s", cluster.directory()).isEmpty();
    }

    @Test
    void everyRouteBearsWrongInput() throws Exception {
        List<Route> examples = routes("system-tests/src/test/resources/api-bodies.txt");
        for (Route each : examples) {
            Cluster.Answer answer = send(each.method, filled(each.path), each.body());
            if (answer.status() >= 300 && !each.rest.startsWith("?")) {
                faults.add(each + " is no right example: " + answer);
            }
        }
        for (Route each : examples) {
            spoilValues(each, JsonPointer.empty());
        }
        List<Route> routes = routes("admin-ui/src/test/resources/rights.txt");
        assertThat(routes).hasSizeGreaterThan(100);
        for (String method : List.of("GET", "POST", "PUT", "DELETE")) {
            for (Route route : routes) {
                if (route.method.equals(method)) {
                    spoilRequest(
                            route,
                            examples.stream()
                                    .filter(each -> each.method.equals(method)
                                            && filled(each.path).equals(filled(route.path)))
                                    .map(Route::body)
                                    .findFirst()
                                    .orElse(""));
                }
            }
        }
    }

    @Test
    void aRefusalSaysWhatIsWrong() throws Exception {
        refused("PUT", "/api/queues/%2F/q", "{'arguments':{'x-max-length':" + HUGE + "}}", "/arguments/x-max-length");
        refused("PUT", "/api/policies/%2F/" + LONG, "{'pattern':'','definition':{'ha-mode':'all'}}", "255 bytes");
        refused("POST", "/api/bindings/%2F/e/amq.topic/q/" + LONG, "{}", "255 bytes");
        refused("POST", "/api/bindings/%2F/e/amq.topic/e/amq.direct", "{'routing_key':'" + LONG + "'}", "255 bytes");
        refused(
                "PUT",
                "/api/policies/%2F/p",
                "{'pattern':'','definition':{'ha-mode':'nodes','ha-params':['" + LONG + "']}}",
                "255 bytes");
        refused("GET", "/api/exchanges?columns=.", "", "names no field");
        refused("GET", "/api/exchanges?columns=%FF", "", "the query cannot be read");
        refused("GET", "/api/health/checks/is-in-service?node=%FF", "", "the query cannot be read");
        refused("PUT", "/api/vhosts/v", "{'description':'\u00ff'}", "not UTF-8");
        refused("POST", "/api/definitions", "{'queues':'text'}", "must be a JSON array");
        refused("PUT", "/api/global-parameters/g", "{'value':'" + "v".repeat(3 << 20) + "'}", "too large");
        refused("PUT", "/api/queues/%2F/q", "{'a':[" + "{},".repeat(2_000_000) + "]}", "values");
    }

    @Test
    void anImpossibleNameIsNotTakenForAnOlderRelease() throws Exception {
        Cluster.Answer answer = send("POST", "/api/exchanges/" + LONG + "/x/explain-route", "{\"routing_key\":\"k\"}");

        assertThat(answer.status()).isEqualTo(404);
    }

    private void refused(String method, String target, String body, String reason) throws Exception {
        Cluster.Answer answer = send(method, target, body);
        if (answer.status() != 400 || !answer.body().contains(reason)) {
            faults.add(method + " " + target + " is not refused with '" + reason + "': " + answer);
        }
    }

    private void spoilRequest(Route route, String body) throws Exception {
        for (Matcher variable = VARIABLE.matcher(route.path); variable.find(); ) {
            for (String name : some(NAMES)) {
                send(route.method, filled(route.path.replace(variable.group(), name)), body);
            }
        }
        for (String query : some(QUERIES)) {
            send(route.method, filled(route.path) + "?" + query, body);
        }
        if (route.method.startsWith("P")) {
            for (String wrong : some(BODIES)) {
                send(route.method, filled(route.path), wrong);
            }
        }
    }

    /** Replaces each value below this place in the example's body, one at a time. */
    private void spoilValues(Route example, JsonPointer place) throws Exception {
        JsonNode right = JSON.readTree(example.body()).at(place);
        for (String name : right.isArray() && !right.isEmpty() ? List.of("0") : right.propertyNames()) {
            JsonNode body = JSON.readTree(example.body());
            if (body.at(place) instanceof ArrayNode list) {
                list.set(0, "WRONG");
            } else {
                ((ObjectNode) body.at(place)).put(name, "WRONG");
            }
            for (String value : some(VALUES)) {
                // A queue or exchange that exists would refuse any other arguments.
                boolean isDeclared = example.path.matches("/api/(queues|exchanges)/.*name}");
                String target = filled(example.path) + (isDeclared ? places + "." + VALUES.indexOf(value) : "");
                send(example.method, target, body.toString().replace("\"WRONG\"", value));
            }
            spoilValues(example, place.appendProperty(name));
        }
    }

    /** The values for the next place. */
    private List<String> some(List<String> all) {
        int first = places++ % STRIDE;
        return all.stream().filter(each -> all.indexOf(each) % STRIDE == first).toList();
    }

    private Cluster.Answer send(String method, String target, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(cluster.adminUrl() + target))
                .timeout(Duration.ofSeconds(60))
                .header("Authorization", "Basic " + Base64.getEncoder().encodeToString("guest:guest".getBytes()))
                .method(method, HttpRequest.BodyPublishers.ofString(body, StandardCharsets.ISO_8859_1))
                .build();
        HttpResponse<String> answer = cluster.http.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(answer.body())
                .as("after %.999s, at %s %s %.999s", faults, method, target, body)
                .doesNotContain("no node is available");
        boolean isFailedCheck = answer.statusCode() == 503 && answer.body().contains("\"status\":\"failed\"");
        if (answer.statusCode() >= 500 && !isFailedCheck) {
            faults.add("%s %.400s %.700s: %d %.500s"
                    .formatted(method, target, body, answer.statusCode(), answer.body())
                    .replace(LONG, "LONG"));
        }
        return new Cluster.Answer(answer.statusCode(), answer.body());
    }

    private static String filled(String path) {
        String diagnosis = path.startsWith("/api/exchanges") ? "unroutable" : "growing";
        return VARIABLE.matcher(path).replaceAll(variable -> switch (variable.group()) {
            case "{kind}" -> path.contains("/silences/") ? diagnosis : "q";
            case "{limit}" -> "max-connections";
            case "{component}" -> "federation-upstream";
            case "{check}" -> "alarms";
            case "{port}", "{within}" -> "99999";
            case "{unit}" -> "years";
            default -> "hostile";
        });
    }

    private static String windows(String age, String step) {
        return String.join(
                "&",
                List.of("lengths", "msg_rates", "data_rates", "node_stats").stream()
                        .map(each -> each + "_age=" + age + "&" + each + "_incr=" + step)
                        .toList());
    }

    private static List<Route> routes(String file) throws Exception {
        return Files.readAllLines(Cluster.HOME.resolve(file)).stream()
                .filter(line -> line.matches("[A-Z]+ +/api.*"))
                .map(line -> line.split(" +", 3))
                .map(words -> new Route(words[0], words[1], words[2]))
                .toList();
    }
}
