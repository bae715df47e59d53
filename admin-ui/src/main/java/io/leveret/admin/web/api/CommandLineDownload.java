package io.leveret.admin.web.api;

import io.leveret.admin.security.PublicEndpoint;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.Resource;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.GetMapping;

/**
 * Serves the {@code rabbitmqadmin} script at the same URL as RabbitMQ. It requires no login, because setup scripts
 * download it before they have created a user.
 */
@Controller
class CommandLineDownload {
    @GetMapping({"/cli", "/cli/", "/cli/index.html"})
    @PublicEndpoint
    String page() {
        return "cli";
    }

    @GetMapping("/cli/rabbitmqadmin")
    @PublicEndpoint
    ResponseEntity<Resource> script() {
        return ResponseEntity.ok()
                .contentType(MediaType.APPLICATION_OCTET_STREAM)
                .body(new ClassPathResource("cli/rabbitmqadmin"));
    }
}
