package io.leveret.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.Charset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InputEncodingTest extends CtlTest {
    @Test
    void refusesAnUndecodedArgumentWithoutPrintingIt() {
        Run run = run("add_user", "ann", "secret\uFFFD");

        assertThat(run.status()).isEqualTo(64);
        assertThat(run.err()).contains("argument 3", "UTF-8").doesNotContain("secret");
        assertThat(requests).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"add_user ann", "change_password ann", "authenticate_user ann", "hash_password", "eval"})
    void refusesGbkOnStandardInput(String command) {
        InputStream original = System.in;
        System.setIn(new ByteArrayInputStream("密码\n".getBytes(Charset.forName("GBK"))));
        try {
            Run run = run(command.split(" "));

            assertThat(run.status()).isNotZero();
            assertThat(run.err()).contains("is not valid UTF-8");
            assertThat(requests).allMatch(request -> request.startsWith("GET"));
        } finally {
            System.setIn(original);
        }
    }
}
