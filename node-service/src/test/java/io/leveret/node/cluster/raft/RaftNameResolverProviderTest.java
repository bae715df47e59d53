package io.leveret.node.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.InetSocketAddress;
import java.time.Duration;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.junit.jupiter.api.Test;

class RaftNameResolverProviderTest {
    /** Like a name with an underscore, 127.1 is no host for a URI. It needs no DNS. */
    @Test
    void aChannelReachesAHostThatAUriRefuses() throws Exception {
        RaftNameResolverProvider.register();
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .build()
                .start();
        ManagedChannel channel = NettyChannelBuilder.forTarget("127.1:" + server.getPort())
                .proxyDetector(address -> null)
                .usePlaintext()
                .build();
        try {
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(channel.getState(true)).isEqualTo(ConnectivityState.READY));
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }
}
