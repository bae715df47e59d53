package io.leveret.admin;

import io.leveret.model.server.AnyHostName;
import io.leveret.model.settings.InvalidSettingsException;
import io.leveret.model.settings.RabbitMqSettings;
import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.ConfigurationPropertiesScan;
import org.springframework.scheduling.annotation.EnableScheduling;

/**
 * Serves the HTTP API and the management UI, and records changes. It holds no broker state, so any number of instances may run.
 */
@SpringBootApplication
@ConfigurationPropertiesScan
@EnableScheduling
public class AdminApplication {
    /** Exit status for invalid settings ({@code EX_CONFIG} in sysexits.h). */
    private static final int EXIT_CONFIG = 78;

    public static void main(String[] arguments) {
        AnyHostName.acceptInTls();
        Map<String, String> environment;
        Map<String, Object> properties;
        try {
            // The node already logs ignored settings, so the admin does not.
            environment = RabbitMqSettings.read(System.getenv(), RabbitMqSettings.hostName())
                    .environment();
            properties = AdminProperties.of(environment);
        } catch (InvalidSettingsException e) {
            System.err.println("the admin cannot start: " + e.getMessage());
            System.exit(EXIT_CONFIG);
            return;
        }
        SpringApplication application = new SpringApplication(AdminApplication.class);
        application.setDefaultProperties(properties);
        if (properties.containsKey("server.ssl.bundle")) {
            application.addInitializers(
                    context -> context.addProtocolResolver(AdminProperties.privateKey(environment)));
        }
        application.run(arguments);
    }
}
