package io.leveret.admin.web.api;

import io.leveret.admin.security.PublicEndpoint;
import io.leveret.admin.web.text.Json;
import io.leveret.model.api.Operations;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.springframework.core.io.ClassPathResource;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import tools.jackson.databind.JsonNode;

/** Serves the HTTP API's documentation as HTML and OpenAPI, and redirects RabbitMQ's documentation URLs to it. */
@Controller
class ApiDocsController {
    private static final String PAGE = "/api/index.html";

    @GetMapping({"/api", "/doc/stats.html"})
    @PublicEndpoint
    ResponseEntity<Void> redirectToDocs(HttpServletRequest request) {
        return ResponseEntity.status(HttpStatus.MOVED_PERMANENTLY)
                .header(HttpHeaders.LOCATION, request.getContextPath() + PAGE)
                .build();
    }

    @GetMapping(PAGE)
    @PublicEndpoint
    String page(Model model) {
        model.addAttribute("topics", Operations.exposedByTopic());
        return "api";
    }

    @GetMapping("/api/openapi.json")
    @PublicEndpoint
    ResponseEntity<Object> openApi(HttpServletRequest request) throws IOException {
        JsonNode document =
                Json.parse(new ClassPathResource("openapi.json").getContentAsString(StandardCharsets.UTF_8));
        if (!request.getContextPath().isEmpty()) {
            document.withObject("/servers/0").put("url", request.getContextPath());
        }
        return ResponseEntity.ok().contentType(MediaType.APPLICATION_JSON).body(document);
    }
}
