package io.leveret.node.crosscluster;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.node.LoggedErrors;
import io.leveret.node.runtime.ManualExecutor;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.SecureRandomness;
import io.leveret.node.setaside.SetAsideStore;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LinkServerTest {
    @Test
    void aRequestDuringShutdownIsRefusedWithoutLoggingAnError(@TempDir Path directory) {
        LoggedErrors.watch();
        ManualExecutor clock = new ManualExecutor();
        LinkServer server = new LinkServer(new LinkServices(
                new SimulatedSite().store(),
                (image, vhost, requests, acceptsMessages) -> CompletableFuture.completedFuture(List.of()),
                new SetAsideStore(directory, clock),
                new MessagePool(() -> 0),
                () -> null,
                clock,
                clock,
                new SecureRandomness()));
        server.close();

        byte[] response = server.handle(SimulatedSite.VHOST, new LinkRequest.Hello().encode())
                .toCompletableFuture()
                .join();

        assertThatThrownBy(() -> LinkResponse.decode(response))
                .hasMessage("the other cluster refused the request: the node is stopping");
    }
}
