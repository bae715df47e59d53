package io.leveret.admin;

import io.leveret.model.Causes;
import io.leveret.model.server.AnyHostName;
import io.leveret.model.settings.InvalidSettingsException;
import io.leveret.model.settings.NodeHost;
import io.leveret.model.settings.RabbitMqSettings;
import io.leveret.model.settings.SecretFile;
import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.ConfigurationPropertiesScan;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.scheduling.annotation.EnableScheduling;

/** Serves the HTTP API and management UI, and records changes. Holds no broker state, so many instances may run. */
@SpringBootApplication
@ConfigurationPropertiesScan
@EnableScheduling
public class AdminApplication {
    /** Exit status for invalid settings ({@code EX_CONFIG} in sysexits.h). */
    private static final int EXIT_CONFIG = 78;

    public static void main(String[] args) {
        AnyHostName.acceptInTls();
        Map<String, String> env;
        Map<String, Object> properties;
        try {
            // Broker nodes already log the RabbitMQ settings that are ignored, so they are not logged here.
            env = RabbitMqSettings.read(
                            System.getenv(),
                            NodeHost.selectForAdmin(System.getenv()).name())
                    .environment();
            properties = AdminProperties.of(env);
        } catch (InvalidSettingsException e) {
            System.err.println("the admin cannot start: " + e.getMessage());
            System.exit(EXIT_CONFIG);
            return;
        }
        SecretFile.warning(env).ifPresent(warning -> System.err.println("warning: " + warning));
        SpringApplication app = new SpringApplication(AdminApplication.class);
        app.setDefaultProperties(properties);
        if (properties.containsKey("server.ssl.bundle")) {
            app.addInitializers(context -> AdminProperties.pemFiles(env).forEach(context::addProtocolResolver));
        }
        run(app, args);
    }

    /** Ends a failed start with its cause in one line, because Spring may log only a long stack trace. */
    @SuppressWarnings("IllegalCatch") // the failure is reported and rethrown
    private static void run(SpringApplication app, String[] args) {
        try {
            app.run(args);
        } catch (RuntimeException e) {
            System.err.println("the admin cannot start: "
                    + Causes.describe(NestedExceptionUtils.getMostSpecificCause(e))
                            .replace('\n', ' '));
            throw e;
        }
    }
}
