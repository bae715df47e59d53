package io.leveret.node.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.util.ReflectionUtils;

class RaftShutdownFilterTest extends MetadataStores {
    private static final String HTTP2_PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    private static final byte[] EMPTY_SETTINGS_FRAME = {0, 0, 0, 4, 0, 0, 0, 0, 0};

    @Test
    @Timeout(120)
    void closeCompletesWhenPeerConnectsDuringShutdown() throws Exception {
        String name = NAMES.get(0);
        voters = voters.subList(0, 1);
        get(start(name));
        Object rpc = stores.get(name).raft().division().getRaftServer().getServerRpc();
        CountDownLatch registered = delayHandlersUntilShutdown(
                ((Map<?, ?>) read(rpc, "servers")).values().iterator().next());

        try (Socket peer = new Socket(voters.get(0).host(), voters.get(0).port())) {
            peer.getOutputStream().write(HTTP2_PREFACE.getBytes(StandardCharsets.US_ASCII));
            peer.getOutputStream().write(EMPTY_SETTINGS_FRAME);
            registered.await();
            FutureTask<Void> closed = new FutureTask<>(() -> {
                stop(name);
                return null;
            });
            new Thread(closed, "close-store").start();

            assertThat(closed).succeedsWithin(Duration.ofSeconds(30));
        }
    }

    /** Forces the race by pausing two gRPC threads. The latch opens when a connection has been registered. */
    private static CountDownLatch delayHandlersUntilShutdown(Object grpcServer) throws IllegalAccessException {
        CountDownLatch registered = new CountDownLatch(1);
        Object nettyServer = read(grpcServer, "transportServer");
        Field field = findField(nettyServer, "protocolNegotiator");
        Object negotiator = field.get(nettyServer);
        InvocationHandler handler = (proxy, method, args) -> {
            if (method.getName().equals("newHandler")) {
                registered.countDown();
                await().until(() -> (Boolean) read(grpcServer, "transportServersTerminated"));
            } else if (method.getName().equals("close")) {
                // Otherwise gRPC may try a graceful close first, which works without handlers.
                await().until(() -> read(grpcServer, "shutdownNowStatus") != null);
            }
            method.setAccessible(true);
            return method.invoke(negotiator, args);
        };
        Class<?> type = field.getType();
        field.set(nettyServer, Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
        return registered;
    }

    private static Object read(Object target, String name) throws IllegalAccessException {
        return findField(target, name).get(target);
    }

    private static Field findField(Object target, String name) {
        Field field = ReflectionUtils.findField(target.getClass(), name);
        assertThat(field).as("field %s of %s", name, target.getClass()).isNotNull();
        field.setAccessible(true);
        return field;
    }
}
