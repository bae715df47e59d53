package io.leveret.system.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import java.time.Duration;
import org.testcontainers.containers.Container;
import org.testcontainers.rabbitmq.RabbitMQContainer;
import org.testcontainers.utility.DockerImageName;

/** Uses the image as a Java team's test does. It is a program, because Testcontainers reads its settings from the environment. */
final class TestcontainersJob {
    private TestcontainersJob() {}

    /** @param arguments the network for the container */
    public static void main(String[] arguments) throws Exception {
        DockerImageName image = DockerImageName.parse("leveret").asCompatibleSubstituteFor("rabbitmq");
        try (RabbitMQContainer broker = new RabbitMQContainer(image)
                .withAdminUser("tester")
                .withAdminPassword("clover")
                .withImagePullPolicy(name -> false)
                .withNetworkMode(arguments[0])
                .withStartupTimeout(Duration.ofMinutes(5))) {
            broker.start();

            // No retry: when the container counts as started, the HTTP API answers too.
            Container.ExecResult declared = broker.execInContainer(
                    "rabbitmqadmin", "-u", "tester", "-p", "clover", "declare", "queue", "name=orders");
            assertThat(declared.getExitCode()).as(declared.getStderr()).isZero();
            ConnectionFactory factory = new ConnectionFactory();
            factory.setUri(broker.getAmqpUrl());
            factory.setUsername(broker.getAdminUsername());
            factory.setPassword(broker.getAdminPassword());
            try (Connection connection = factory.newConnection()) {
                assertThat(connection.createChannel().messageCount("orders")).isZero();
            }
        }
    }
}
