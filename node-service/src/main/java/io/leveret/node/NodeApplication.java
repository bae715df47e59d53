package io.leveret.node;

import io.leveret.model.settings.InvalidSettingsException;
import io.leveret.model.settings.RabbitMqSettings;
import io.leveret.node.control.ControlApi;
import io.leveret.node.prometheus.MetricsServer;
import io.leveret.node.runtime.FatalFaultHandler;
import io.leveret.node.runtime.SecureRandomness;
import io.leveret.node.runtime.SystemClock;
import io.leveret.node.tls.TlsMaterial;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import jakarta.servlet.http.HttpServlet;
import java.security.Security;
import java.util.HashMap;
import java.util.Map;
import org.apache.tomcat.util.buf.EncodedSolidusHandling;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.ApplicationPidFileWriter;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.boot.web.servlet.ServletRegistrationBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;

/** The process of a node. It reads the settings from the environment, and runs the control API and the broker. */
@SpringBootApplication
public class NodeApplication {
    private static final Logger LOG = LoggerFactory.getLogger(NodeApplication.class);
    /** The exit status for unusable settings: EX_CONFIG of sysexits. */
    private static final int EXIT_CONFIG = 78;

    private static final int EXIT_FAILED = 1;
    private static final String NAMES_KEPT_SECONDS = "5";

    @SuppressWarnings("IllegalCatch") // the last place to report in one line why the node cannot start
    public static void main(String[] arguments) {
        forgetAddressesSoon();
        RabbitMqSettings settings;
        NodeConfig config;
        try {
            settings = RabbitMqSettings.read(System.getenv(), RabbitMqSettings.hostName());
            config = NodeConfig.fromEnvironment(settings.environment());
        } catch (ConfigException | InvalidSettingsException | IllegalArgumentException e) {
            end(EXIT_CONFIG, e);
            return;
        }
        SpringApplication application = new SpringApplication(NodeApplication.class);
        Map<String, Object> properties = new HashMap<>();
        properties.put("server.port", config.self().controlPort());
        properties.put("server.address", config.clusterInterface());
        properties.put("leveret.log-level", settings.environment().getOrDefault("LEVERET_LOG_LEVEL", "info"));
        if (config.tls() != null) {
            properties.putAll(config.tls().files().bundles());
        }
        application.setDefaultProperties(properties);
        application.addInitializers(context -> {
            settings.remarks().forEach(LOG::warn);
            context.getBeanFactory().registerSingleton("nodeConfig", config);
        });
        announce(application, settings.environment());
        try {
            application.run(arguments);
        } catch (Exception e) {
            end(EXIT_FAILED, root(e));
        }
    }

    /** Scripts and systemd learn from these listeners that the process exists, and that it is ready. */
    private static void announce(SpringApplication application, Map<String, String> environment) {
        String pidFile = environment.getOrDefault("LEVERET_PID_FILE", "");
        if (!pidFile.isBlank()) {
            application.addListeners(new ApplicationPidFileWriter(pidFile));
        }
        if (environment.containsKey(SystemdNotice.SOCKET)) {
            application.addListeners(new SystemdNotice());
        }
    }

    /**
     * A container may return with another address, and its name may be looked up before it exists. So names are cached
     * for a short time only.
     */
    private static void forgetAddressesSoon() {
        Security.setProperty("networkaddress.cache.ttl", NAMES_KEPT_SECONDS);
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
        // gRPC, which Raft uses, has a cache of its own. It reads the system property.
        System.setProperty("networkaddress.cache.ttl", NAMES_KEPT_SECONDS);
    }

    private static Throwable root(Throwable e) {
        Throwable cause = e;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    private static void end(int status, Throwable cause) {
        String reason = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        System.err.println("this node cannot start: " + reason.replace('\n', ' '));
        System.exit(status);
    }

    @Bean(destroyMethod = "stopBroker")
    NodeProcess nodeProcess(
            NodeConfig config,
            ApplicationContext context,
            SslBundles bundles,
            @Value("${leveret.version}") String version) {
        TlsSettings tls = config.tls();
        return new NodeProcess(
                config,
                new FatalFaultHandler(),
                version,
                tls == null ? null : new TlsMaterial(bundles, tls.files().authorities() != null),
                isReady -> AvailabilityChangeEvent.publish(
                        context, isReady ? ReadinessState.ACCEPTING_TRAFFIC : ReadinessState.REFUSING_TRAFFIC));
    }

    @Bean
    MetricsServer metricsServer(NodeConfig config, NodeProcess process, PrometheusMeterRegistry meters) {
        return new MetricsServer(config.metrics(), process::metrics, meters);
    }

    /** The control API answers from the start of the process, in any state of the broker. */
    @Bean
    ServletRegistrationBean<HttpServlet> controlServlet(NodeProcess process, NodeConfig config) {
        return new ServletRegistrationBean<>(
                ControlApi.servlet(process, config.secret(), new SystemClock(), new SecureRandomness()),
                ControlApi.PATH);
    }

    /** Names may contain a slash, which is percent-encoded in a path. */
    @Bean
    WebServerFactoryCustomizer<TomcatServletWebServerFactory> encodedSlashes() {
        return factory -> factory.addConnectorCustomizers(connector -> {
            connector.setEncodedSolidusHandling(EncodedSolidusHandling.PASS_THROUGH.getValue());
            connector.setEncodedReverseSolidusHandling(EncodedSolidusHandling.PASS_THROUGH.getValue());
        });
    }

    /** The process is ready when the broker accepts connections. That may take until other nodes have started. */
    @Bean
    ApplicationRunner brokerRunner(NodeProcess process) {
        return arguments -> process.boot();
    }
}
