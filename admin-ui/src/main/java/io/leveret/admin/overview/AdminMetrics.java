package io.leveret.admin.overview;

import io.leveret.admin.security.PublicEndpoint;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import org.springframework.context.annotation.Bean;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Exposes the Prometheus metrics of the admin process. The endpoint is unauthenticated, so it has no cluster data. */
@RestController
class AdminMetrics {
    private static final MediaType TEXT_FORMAT = MediaType.parseMediaType("text/plain; version=0.0.4; charset=utf-8");

    private final PrometheusMeterRegistry meters;

    AdminMetrics(PrometheusMeterRegistry meters) {
        this.meters = meters;
    }

    /** Adds a help text to Spring's request timer, because promtool reports a missing one. */
    @Bean
    static MeterFilter describedRequests() {
        return new MeterFilter() {
            @Override
            public Meter.Id map(Meter.Id id) {
                return id.getName().equals("http.server.requests")
                        ? new Meter.Id(
                                id.getName(),
                                Tags.of(id.getTags()),
                                id.getBaseUnit(),
                                "Duration of requests to the HTTP API and the management UI",
                                id.getType())
                        : id;
            }
        };
    }

    @PublicEndpoint
    @GetMapping("/metrics")
    ResponseEntity<String> metrics() {
        return ResponseEntity.ok().contentType(TEXT_FORMAT).body(meters.scrape());
    }
}
