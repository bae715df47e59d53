package io.leveret.admin.web.api;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Marks a controller of the HTTP API, which is mapped under /api and produces JSON. */
@RestController
@RequestMapping(path = "/api", produces = MediaType.APPLICATION_JSON_VALUE)
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Api {
    /** The health checks that need no login unless a node is named, as a regular expression. */
    String PUBLIC_HEALTH_CHECKS =
            "is-in-service|below-node-connection-limit|ready-to-serve-clients|reached-target-cluster-size";

    /** The health checks that take no argument, as a regular expression. */
    String HEALTH_CHECKS =
            "alarms|local-alarms|virtual-hosts|network-partitions|node-is-mirror-sync-critical|node-is-quorum-critical|"
                    + PUBLIC_HEALTH_CHECKS;
}
