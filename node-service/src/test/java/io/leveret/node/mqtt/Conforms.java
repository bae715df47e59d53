package io.leveret.node.mqtt;

import static io.leveret.testing.MqttClient.V3_1_1;
import static io.leveret.testing.MqttClient.V5;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsProvider;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.ParameterDeclarations;

/**
 * Marks a test that asserts normative statements of the MQTT standards. It runs once for each version whose statements
 * it names, with the protocol level as its argument. {@link MqttStatementsTest} checks that none is left out.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ParameterizedTest(name = "level {0}")
@ArgumentsSource(Conforms.Levels.class)
@interface Conforms {
    /** The statements of MQTT 3.1.1, separated by spaces, such as {@code 3.1.2-24} for [MQTT-3.1.2-24]. */
    String v3() default "";

    /** The statements of MQTT 5. */
    String v5() default "";

    /** Provides the protocol levels of a test. */
    final class Levels implements ArgumentsProvider {
        @Override
        public Stream<Arguments> provideArguments(ParameterDeclarations parameters, ExtensionContext context) {
            Conforms statements = context.getRequiredTestMethod().getAnnotation(Conforms.class);
            return Stream.of(V3_1_1, V5)
                    .filter(level -> !(level == V5 ? statements.v5() : statements.v3()).isEmpty())
                    .map(Arguments::of);
        }
    }
}
