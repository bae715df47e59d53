package io.leveret.admin.web.api;

import io.leveret.admin.security.OpenToAll;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;

/** Serves the page that lists the paths of the HTTP API, and redirects to it from the addresses of RabbitMQ's page. */
@Controller
class ApiDocument {
    private static final String PAGE = "/api/index.html";

    private final RequestMappingHandlerMapping handlers;

    ApiDocument(@Qualifier("requestMappingHandlerMapping") RequestMappingHandlerMapping handlers) {
        this.handlers = handlers;
    }

    @GetMapping({"/api", "/doc/stats.html"})
    @OpenToAll
    ResponseEntity<Void> elsewhere(HttpServletRequest request) {
        return ResponseEntity.status(HttpStatus.MOVED_PERMANENTLY)
                .header(HttpHeaders.LOCATION, request.getContextPath() + PAGE)
                .build();
    }

    @GetMapping(PAGE)
    @OpenToAll
    String page(Model model) {
        Map<String, Set<String>> methods = new TreeMap<>();
        handlers.getHandlerMethods().forEach((mapping, method) -> {
            if (method.getBeanType().isAnnotationPresent(Api.class)) {
                for (String path : mapping.getPatternValues()) {
                    Set<String> known = methods.computeIfAbsent(path, first -> new TreeSet<>());
                    mapping.getMethodsCondition().getMethods().forEach(verb -> known.add(verb.name()));
                }
            }
        });
        model.addAttribute("methodsByPath", methods);
        return "api";
    }
}
