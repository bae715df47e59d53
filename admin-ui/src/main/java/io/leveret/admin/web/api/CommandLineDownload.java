package io.leveret.admin.web.api;

import io.leveret.admin.security.PublicEndpoint;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.Resource;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.stereotype.Controller;
import org.springframework.web.bind.annotation.GetMapping;

/** Serves {@code rabbitmqadmin} at RabbitMQ's URL. Needs no login, as setup scripts fetch it before creating users. */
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
