package io.leveret.node.cluster.raft;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.io.grpc.EquivalentAddressGroup;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.NameResolverProvider;
import org.apache.ratis.thirdparty.io.grpc.NameResolverRegistry;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusOr;
import org.jspecify.annotations.Nullable;

/**
 * Lets Raft call hosts whose names {@link URI} does not take for a host, such as {@code node1.shop_cluster}. gRPC refuses
 * them. All other names stay with gRPC's own resolver. Any thread.
 */
final class RaftNameResolverProvider extends NameResolverProvider {
    private static final String SCHEME = "dns";
    /** That of gRPC's own resolver is 5. */
    private static final int PRIORITY = 6;

    private final NameResolverProvider usual;

    private RaftNameResolverProvider(NameResolverProvider usual) {
        this.usual = usual;
    }

    /** Ratis builds its channels itself, so this is for the whole process. */
    static synchronized void register() {
        NameResolverRegistry registry = NameResolverRegistry.getDefaultRegistry();
        NameResolverProvider current = Objects.requireNonNull(registry.getProviderForScheme(SCHEME));
        if (!(current instanceof RaftNameResolverProvider)) {
            registry.register(new RaftNameResolverProvider(current));
        }
    }

    @Override
    public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args arguments) {
        String address = Objects.requireNonNullElse(target.getPath(), "").replaceFirst("^/", "");
        return address.matches("[\\w.-]+:[0-9]+") && URI.create("//" + address).getHost() == null
                ? new Resolver(address, Objects.requireNonNull(arguments.getOffloadExecutor()))
                : usual.newNameResolver(target, arguments);
    }

    @Override
    public String getDefaultScheme() {
        return SCHEME;
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    @Override
    protected int priority() {
        return PRIORITY;
    }

    /** gRPC asks again after a failed look-up or connection. */
    private static final class Resolver extends NameResolver {
        private final String address;
        private final Executor blocking;
        private @Nullable Listener2 listener;

        Resolver(String address, Executor blocking) {
            this.address = address;
            this.blocking = blocking;
        }

        @Override
        public String getServiceAuthority() {
            return address;
        }

        @Override
        public void start(Listener2 given) {
            listener = given;
            refresh();
        }

        @Override
        public void refresh() {
            Listener2 waiting = Objects.requireNonNull(listener);
            blocking.execute(() -> lookUp(waiting));
        }

        private void lookUp(Listener2 waiting) {
            int colon = address.indexOf(':');
            int port = Integer.parseInt(address.substring(colon + 1));
            try {
                List<EquivalentAddressGroup> found = Stream.of(InetAddress.getAllByName(address.substring(0, colon)))
                        .map(each -> new EquivalentAddressGroup(new InetSocketAddress(each, port)))
                        .toList();
                waiting.onResult(ResolutionResult.newBuilder()
                        .setAddressesOrError(StatusOr.fromValue(found))
                        .build());
            } catch (UnknownHostException e) {
                waiting.onError(Status.UNAVAILABLE
                        .withDescription("Unable to resolve host " + address)
                        .withCause(e));
            }
        }

        @Override
        public void shutdown() {
            // It holds nothing, and gRPC ignores a late result.
        }
    }
}
