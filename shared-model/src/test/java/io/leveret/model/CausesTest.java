package io.leveret.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.net.http.HttpConnectTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CausesTest {
    @Test
    void aFileErrorHasItsPathOnceAndItsReason(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("secret");
        Throwable missing = catchThrowable(() -> Files.readString(file));
        assertThat(Causes.describe(missing)).isEqualTo(file + ": no such file or directory");
        assertThat(Causes.cannotRead(file, missing)).isEqualTo("cannot read " + file + ": no such file or directory");
        assertThat(Causes.describe(new AccessDeniedException("/a"))).isEqualTo("/a: permission denied");

        Files.write(file, new byte[] {(byte) 0xff});
        assertThat(Causes.cannotRead(file, catchThrowable(() -> Files.readString(file))))
                .endsWith(": invalid UTF-8");
    }

    @Test
    void anExceptionWithoutWordsIsNeverNull() {
        assertThat(Causes.describe(new UnknownHostException("mq2"))).isEqualTo("cannot resolve host mq2");
        assertThat(Causes.describe(new CompletionException(new TimeoutException())))
                .isEqualTo("timed out");
        assertThat(Causes.describe(new IllegalStateException())).isEqualTo("IllegalStateException");
    }

    @Test
    void aFailedRequestNamesItsTargetAndTheTimeoutThatApplied() {
        assertThat(failed(new CompletionException(new TimeoutException())))
                .isEqualTo("request to rabbit@mq2 timed out after 5 s");
        assertThat(failed(new HttpConnectTimeoutException("x")))
                .isEqualTo("cannot connect to rabbit@mq2: connection timed out");
        assertThat(failed(new ConnectException().initCause(new UnresolvedAddressException())))
                .isEqualTo("cannot connect to rabbit@mq2: cannot resolve the host name");
        assertThat(failed(new IOException("Connection reset")))
                .isEqualTo("request to rabbit@mq2 failed: Connection reset");
    }

    private static String failed(Throwable cause) {
        return Causes.requestFailed("rabbit@mq2", Duration.ofSeconds(5), cause);
    }
}
