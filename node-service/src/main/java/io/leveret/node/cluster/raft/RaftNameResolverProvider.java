package io.leveret.node.cluster.raft;

import io.leveret.model.Networks;
import io.leveret.node.runtime.PeerHosts;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.apache.ratis.thirdparty.io.grpc.EquivalentAddressGroup;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.NameResolverProvider;
import org.apache.ratis.thirdparty.io.grpc.NameResolverRegistry;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusOr;
import org.jspecify.annotations.Nullable;

/**
 * Resolves host names with {@link PeerHosts}, including those that gRPC refuses because {@link URI} does, such as
 * {@code node1.shop_cluster}. IP addresses are delegated to gRPC's own resolver. Thread-safe.
 */
final class RaftNameResolverProvider extends NameResolverProvider {
    private static final String SCHEME = "dns";
    /** Higher than the priority of gRPC's own resolver, which is 5. */
    private static final int PRIORITY = 6;

    private final NameResolverProvider delegate;

    private RaftNameResolverProvider(NameResolverProvider delegate) {
        this.delegate = delegate;
    }

    /** Registers the provider process-wide, because Ratis builds its own channels. */
    static synchronized void register() {
        NameResolverRegistry registry = NameResolverRegistry.getDefaultRegistry();
        NameResolverProvider current = Objects.requireNonNull(registry.getProviderForScheme(SCHEME));
        if (!(current instanceof RaftNameResolverProvider)) {
            registry.register(new RaftNameResolverProvider(current));
        }
    }

    @Override
    public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
        String address = Objects.requireNonNullElse(target.getPath(), "").replaceFirst("^/", "");
        return address.matches("[\\w.-]+:[0-9]+")
                        && Networks.address(address.substring(0, address.indexOf(':')))
                                .isEmpty()
                ? new Resolver(address, Objects.requireNonNull(args.getOffloadExecutor()))
                : delegate.newNameResolver(target, args);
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

    /** Resolves one address. gRPC calls {@link #refresh} after a failed lookup or connection. */
    private static final class Resolver extends NameResolver {
        private final String address;
        private final Executor executor;
        private @Nullable Listener2 listener;

        Resolver(String address, Executor executor) {
            this.address = address;
            this.executor = executor;
        }

        @Override
        public String getServiceAuthority() {
            return address;
        }

        @Override
        public void start(Listener2 newListener) {
            listener = newListener;
            refresh();
        }

        @Override
        public void refresh() {
            Listener2 target = Objects.requireNonNull(listener);
            executor.execute(() -> lookUp(target));
        }

        private void lookUp(Listener2 target) {
            int colon = address.indexOf(':');
            int port = Integer.parseInt(address.substring(colon + 1));
            try {
                List<EquivalentAddressGroup> addresses = PeerHosts.resolveAll(address.substring(0, colon)).stream()
                        .map(address -> new EquivalentAddressGroup(new InetSocketAddress(address, port)))
                        .toList();
                target.onResult(ResolutionResult.newBuilder()
                        .setAddressesOrError(StatusOr.fromValue(addresses))
                        .build());
            } catch (UnknownHostException e) {
                target.onError(Status.UNAVAILABLE
                        .withDescription("Unable to resolve host " + address)
                        .withCause(e));
            }
        }

        @Override
        public void shutdown() {
            // Nothing to release, and gRPC ignores a late result.
        }
    }
}
