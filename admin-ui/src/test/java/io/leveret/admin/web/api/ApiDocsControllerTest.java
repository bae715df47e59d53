package io.leveret.admin.web.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.AdminTest;
import io.leveret.admin.fixture.Samples;
import io.leveret.admin.web.text.Json;
import java.io.InputStream;
import java.lang.reflect.Parameter;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;
import tools.jackson.databind.JsonNode;

/** Holds the served OpenAPI description to the routes of the running admin. */
class ApiDocsControllerTest extends AdminTest {
    @Autowired
    @Qualifier("requestMappingHandlerMapping")
    private RequestMappingHandlerMapping handlers;

    private JsonNode description;

    @BeforeEach
    void fetch() throws Exception {
        description = Json.parse(get("/api/openapi.json"));
    }

    private String get(String path) throws Exception {
        try (InputStream answer =
                URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
            return new String(answer.readAllBytes(), UTF_8);
        }
    }

    private Map<String, JsonNode> described() {
        Map<String, JsonNode> operations = new TreeMap<>();
        description
                .path("paths")
                .properties()
                .forEach(path -> path.getValue()
                        .properties()
                        .forEach(method -> operations.put(
                                method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey(), method.getValue())));
        return operations;
    }

    private void forEachRoute(BiConsumer<String, HandlerMethod> action) {
        handlers.getHandlerMethods().forEach((mapping, handler) -> {
            if (handler.getBeanType().isAnnotationPresent(Api.class)) {
                for (String pattern : mapping.getPatternValues()) {
                    mapping.getMethodsCondition()
                            .getMethods()
                            .forEach(method ->
                                    action.accept(method + " " + pattern.replaceAll(":[^/]*}", "}"), handler));
                }
            }
        });
    }

    @Test
    void everyRouteIsDescribedAndEveryOperationHasARoute() {
        Set<String> routes = new TreeSet<>();
        forEachRoute((route, handler) -> routes.add(route));
        assertThat(described().keySet()).containsExactlyInAnyOrderElementsOf(routes);
        assertThat(description.findValuesAsString("operationId")).doesNotHaveDuplicates();
    }

    @Test
    void theBodiesAndParametersOfEachRouteAreDescribed() {
        Map<String, JsonNode> described = described();
        forEachRoute((route, handler) -> {
            JsonNode operation = described.get(route);
            List<String> names = operation.path("parameters").findValuesAsString("name");
            boolean hasBody = false;
            for (Parameter each : handler.getMethod().getParameters()) {
                RequestParam query = each.getAnnotation(RequestParam.class);
                boolean isForm = query != null && each.getType() == Map.class;
                hasBody |= isForm || each.getType() == JsonBody.class || each.isAnnotationPresent(RequestBody.class);
                if (query != null && !isForm) {
                    assertThat(names).as(route).contains(query.name().isEmpty() ? each.getName() : query.name());
                }
            }
            assertThat(operation.has("requestBody")).as(route).isEqualTo(hasBody);
        });
    }

    @Test
    void aSchemaHasTheFieldsOfItsAnswer() {
        JsonNode queue = description.at("/components/schemas/Queue/properties");
        assertThat(queue.propertyNames())
                .containsAll(Json.toTree(Samples.queues().get(0)).propertyNames());
        assertThat(queue.at("/policy/nullable").asBoolean()).isTrue();
        assertThat(description.findValuesAsString("$ref"))
                .allSatisfy(
                        target -> assertThat(description.at(target.substring(1)).isObject())
                                .as(target)
                                .isTrue());
    }

    @Test
    void serverUrlIsThePathPrefix() throws Exception {
        MockHttpServletRequest request = new MockHttpServletRequest();
        request.setContextPath("/broker");

        assertThat(description.at("/servers/0/url").asString()).isEqualTo("/");
        assertThat(new ApiDocsController().openApi(request).getBody())
                .asString()
                .contains("\"servers\":[{\"url\":\"/broker\"}]");
    }

    @Test
    void downloadAcceptsItsDocumentedMediaType() throws Exception {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create("http://127.0.0.1:" + port + "/api/queues/v/q/messages/1/body")
                        .toURL()
                        .openConnection();
        connection.setRequestProperty("Accept", "application/octet-stream");

        // Content negotiation, which would respond with 406, precedes authentication.
        assertThat(connection.getResponseCode()).isEqualTo(401);
    }

    @Test
    void thePageListsTheOperationsAndLinksTheDescription() throws Exception {
        assertThat(get("/api/index.html"))
                .contains("openapi.json", "/api/queues/{vhost}/{name}/contents", "Purges a queue");
    }
}
