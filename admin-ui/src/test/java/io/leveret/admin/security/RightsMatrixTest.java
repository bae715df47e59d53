package io.leveret.admin.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.AdminTest;
import io.leveret.admin.fixture.FakeCluster;
import io.leveret.admin.fixture.FakeLogins;
import io.leveret.admin.fixture.PageClient;
import io.leveret.model.view.ParameterView;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.web.bind.annotation.RequestMethod;
import org.springframework.web.servlet.mvc.method.RequestMappingInfo;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;

/**
 * Every path of the HTTP API and every page, tried with every tag. {@code rights.txt} says what is right. The nodes check
 * the permissions to configure, write and read: here it matters that each change tells them its user.
 */
class RightsMatrixTest extends AdminTest {
    private static final Pattern VARIABLE = Pattern.compile("\\{([a-z]+)(:[^/]*)?}");

    /** The tag of each user, and the tags that it contains. */
    private static final Map<String, Set<String>> USERS = new LinkedHashMap<>(Map.of(
            "non", Set.of(),
            "mgt", Set.of("management"),
            "pol", Set.of("management", "policymaker"),
            "mon", Set.of("management", "monitoring"),
            "guest", Set.of("management", "policymaker", "monitoring", "administrator")));

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private final Map<String, PageClient> sessions = new HashMap<>();

    /** Whether the users come from another backend, and all have the name of the internal administrator. */
    private boolean isExternal;

    @Autowired
    @Qualifier("requestMappingHandlerMapping")
    private RequestMappingHandlerMapping handlers;

    /** A line of the file. */
    private record Row(String method, String path, String tag, boolean isForVhost, String example) {
        static Row of(String line) {
            String[] words = line.split(" +");
            String[] who = words[2].split("@");
            String example = words.length > 3 ? words[3] : words[1].replaceAll("\\{(vhost|in)}", "V");
            return new Row(
                    words[0],
                    words[1],
                    who[0],
                    who.length > 1,
                    VARIABLE.matcher(example).replaceAll("1"));
        }

        boolean isApi() {
            return path.startsWith("/api");
        }

        boolean allows(String user, String vhost) {
            return Objects.requireNonNull(USERS.get(user)).contains(tag)
                    && (!isForVhost || vhost.equals("%2F") || user.equals("guest"));
        }
    }

    private static List<Row> rows() throws IOException {
        try (InputStream file = RightsMatrixTest.class.getResourceAsStream("/rights.txt")) {
            return new String(Objects.requireNonNull(file).readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .map(Row::of)
                    .toList();
        }
    }

    @Test
    void everyPathOfTheApplicationHasARowAndEveryRowAPath() throws IOException {
        Set<String> mapped = new TreeSet<>();
        for (RequestMappingInfo info : handlers.getHandlerMethods().keySet()) {
            Set<RequestMethod> methods = info.getMethodsCondition().getMethods();
            for (String pattern : info.getPatternValues()) {
                String path = VARIABLE.matcher(pattern).replaceAll("{$1}");
                if (methods.isEmpty()) {
                    mapped.add("* " + path);
                }
                methods.forEach(method -> mapped.add(method + " " + path));
            }
        }
        Set<String> known = new TreeSet<>();
        rows().forEach(row -> known.add(row.method() + " " + row.path()));
        assertThat(known).isEqualTo(mapped);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theHttpApiAllowsWhatTheTagsAllow(boolean external) throws Exception {
        isExternal = external;
        List<String> wrong = new ArrayList<>();
        for (Row row : rows()) {
            if (row.isApi() && !row.tag().equals("all")) {
                for (String user : users()) {
                    tryVhosts(row, user, wrong);
                }
            }
        }
        assertThat(wrong).isEmpty();
    }

    /** For an external user, the least and the most rights show whether its name gives any. */
    private Set<String> users() {
        return isExternal ? Set.of("mgt", "guest") : USERS.keySet();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void thePagesAllowWhatTheTagsAllow(boolean external) throws Exception {
        isExternal = external;
        for (String user : users()) {
            if (!user.equals("non")) {
                sessions.put(user, PageClient.loggedIn(port, user, isExternal ? "ldap:" + user : "pw"));
            }
        }
        List<String> wrong = new ArrayList<>();
        for (Row row : rows()) {
            if (!row.isApi() && !row.tag().equals("all")) {
                for (String user : sessions.keySet()) {
                    tryVhosts(row, user, wrong);
                }
            }
        }
        assertThat(wrong).isEmpty();
    }

    @Test
    void withoutALoginNothingIsAnswered() throws Exception {
        List<String> wrong = new ArrayList<>();
        for (Row row : rows()) {
            if (!row.tag().equals("all")) {
                NODE.forget();
                HttpRequest request = request(row.method(), row.example()).build();
                int status = HTTP.send(request, HttpResponse.BodyHandlers.discarding())
                        .statusCode();
                boolean isRefused = row.isApi() ? status == 401 : status == 302 || status == 403;
                if (!isRefused || !NODE.received().isEmpty()) {
                    wrong.add(row + " answers " + status);
                }
            }
        }
        assertThat(wrong).isEmpty();
    }

    @Test
    void onlyAnAdministratorReadsThePasswordsOfAStandbyLink() throws Exception {
        Map<String, Object> value = Map.of("src-queue", "amq.standby", "src-uri", "amqp://standby:sesame@active");
        ParameterView link = new ParameterView(value, "/", "shovel", "standby", null);
        List<String> lists = List.of("/parameters", "/parameters/shovel", "/parameters/shovel/%2F");
        lists.forEach(each -> NODE.shows(each, List.of(link)));
        NODE.shows("/parameters/shovel/%2F/standby", link);

        for (String path : Stream.concat(lists.stream(), Stream.of("/parameters/shovel/%2F/standby"))
                .toList()) {
            for (String user : List.of("pol", "guest")) {
                String password = Base64.getEncoder().encodeToString((user + ":pw").getBytes(StandardCharsets.UTF_8));
                HttpRequest request = request("GET", "/api" + path)
                        .header("Authorization", "Basic " + password)
                        .build();
                assertThat(HTTP.send(request, HttpResponse.BodyHandlers.ofString())
                                .body()
                                .contains("sesame"))
                        .as("%s reads %s", user, path)
                        .isEqualTo(user.equals("guest"));
            }
        }
    }

    private void tryVhosts(Row row, String user, List<String> wrong) throws Exception {
        for (String vhost : row.example().matches(".*[/=]V\\b.*") ? List.of("%2F", "v1") : List.of("%2F")) {
            FakeCluster.on(NODE);
            NODE.forget();
            String path = row.example().replaceFirst("([/=])V\\b", "$1" + vhost);
            int status = status(row, path, user);
            boolean isAllowed = row.allows(user, vhost);
            if ((status != 401 && status != 403) != isAllowed) {
                wrong.add(user + " " + row.method() + " " + path + " answers " + status);
            }
            if (!isAllowed && !NODE.changes().isEmpty()) {
                wrong.add(user + " " + row.method() + " " + path + " changes something");
            }
            NODE.changes().stream()
                    .filter(change -> !change.user().equals(isExternal ? FakeLogins.ticket(user) : user))
                    .forEach(change -> wrong.add(row + " does not tell the node its user: " + change));
        }
    }

    private int status(Row row, String path, String user) throws Exception {
        if (row.isApi()) {
            String password = Base64.getEncoder().encodeToString((user + ":pw").getBytes(StandardCharsets.UTF_8));
            HttpRequest request = request(row.method(), path)
                    .header("Authorization", isExternal ? "Bearer token:" + user : "Basic " + password)
                    .header("Content-Type", "application/json")
                    .build();
            return HTTP.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
        }
        PageClient session = Objects.requireNonNull(sessions.get(user));
        String[] parts = path.split("\\?", 2);
        HttpResponse<String> page = row.method().equals("GET")
                ? session.get(path)
                : session.post(parts[0], parts.length > 1 ? parts[1] : "");
        assertThat(page.headers().firstValue("location").orElse("")).doesNotContain("/login");
        return page.statusCode();
    }

    private HttpRequest.Builder request(String method, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, HttpRequest.BodyPublishers.noBody());
    }
}
