package io.leveret.node.amqp.server;

import io.leveret.model.QueueName;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.PermissionDefinition;
import io.leveret.model.definition.UserDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.broker.auth.AuthFixtures;
import io.leveret.node.broker.auth.Authenticator;
import io.leveret.node.broker.auth.PasswordHash;
import io.leveret.node.broker.auth.Permissions;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.DefinitionsDelta;
import io.leveret.node.broker.definitions.InMemoryDefinitions;
import io.leveret.node.broker.vhost.TestPublishing;
import io.leveret.node.broker.vhost.VhostServices;
import io.leveret.node.broker.vhost.VirtualHosts;
import io.leveret.node.clients.BrokerServices;
import io.leveret.node.clients.ClientProtocol;
import io.leveret.node.clients.ClientServer;
import io.leveret.node.clients.TestSpools;
import io.leveret.node.runtime.EventLoops;
import io.leveret.node.runtime.HeapBudget;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.RecordedFaults;
import io.leveret.node.runtime.SecureRandomness;
import io.leveret.node.runtime.SystemClock;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A node with real sockets, event loops, routing and queue leaders, but without a disk or a cluster. The users are
 * guest, ro, imp and cf.
 */
public final class MemoryBroker implements AutoCloseable {
    public final InMemoryDefinitions definitions = new InMemoryDefinitions();
    public final Map<QueueName, MemoryQueue> queues = new ConcurrentHashMap<>();
    final RecordedFaults faults = new RecordedFaults();
    public volatile long poolBytes = HeapBudget.MESSAGES.bytes();
    public final MessagePool memory = new MessagePool(() -> poolBytes);
    /** While true, the disk cannot keep up with the publishers. */
    volatile boolean isCongested;
    /** Each is thrown once, when a connection asks whether the disk keeps up: after a publish. */
    final Queue<RuntimeException> failures = new ConcurrentLinkedQueue<>();

    public final Authenticator authenticator;
    public final ClientServer server;
    public final int port;
    public final ExecutorService hashing = Executors.newSingleThreadExecutor();
    private final EventLoops loops;

    MemoryBroker(int loopCount, int port) {
        this(loopCount, port, 0);
    }

    MemoryBroker(int loopCount, int port, long settleTimeoutMillis) {
        this(loopCount, port, config -> config.withSettleTimeout(settleTimeoutMillis));
    }

    /** @param others the protocols beside AMQP */
    public MemoryBroker(int loopCount, int port, UnaryOperator<ListenerSettings> settings, ClientProtocol... others) {
        this(loopCount, port, settings, definitions -> List.of(others));
    }

    public MemoryBroker(
            int loopCount,
            int port,
            UnaryOperator<ListenerSettings> settings,
            Function<Definitions, List<ClientProtocol>> others) {
        loops = new EventLoops(loopCount, faults);
        definitions.addListener((delta, image) -> apply(delta));
        define();
        VirtualHosts vhosts = new VirtualHosts(new VhostServices(
                definitions, queues::get, loops.next(), new SecureRandomness(), TestPublishing.alone(memory)));
        Permissions permissions = new Permissions(definitions);
        ListenerSettings chosen = settings.apply(new ListenerSettings());
        authenticator = new Authenticator(permissions, hashing, chosen.auth, new SystemClock(), loops.next());
        AmqpServerConfig amqp = chosen.on(port, "golden", "rabbit1@localhost/1");
        server = new ClientServer(
                amqp.limits(),
                amqp.ownerPrefix(),
                new BrokerServices(
                        vhosts,
                        authenticator,
                        permissions,
                        AuthFixtures.NO_OTHER_NODES,
                        memory,
                        TestSpools.withoutDisk(),
                        this::askDisk),
                loops,
                new SystemClock(),
                faults);
        others.apply(definitions).forEach(server::addProtocol);
        server.addProtocol(new AmqpProtocol(amqp, null));
        this.port = server.start();
    }

    MemoryBroker() {
        this(2, 0);
    }

    private boolean askDisk() {
        RuntimeException failure = failures.poll();
        if (failure != null) {
            throw failure;
        }
        return isCongested;
    }

    private void define() {
        VhostName vhost = new VhostName("/");
        definitions.agree(new DefinitionChange.PutVhost(new VhostDefinition(vhost, "", List.of())));
        definitions.agree(new DefinitionChange.PutVhost(new VhostDefinition(new VhostName("other"), "", List.of())));
        user("guest");
        user("ro");
        user("novh");
        user("imp", "impersonator");
        user("cf");
        definitions.agree(
                new DefinitionChange.PutPermission(new PermissionDefinition(new UserName("cf"), vhost, ".*", "", "")));
        definitions.agree(
                new DefinitionChange.PutPermission(new PermissionDefinition(new UserName("imp"), vhost, "", ".*", "")));
        definitions.agree(new DefinitionChange.PutPermission(
                new PermissionDefinition(new UserName("guest"), vhost, ".*", ".*", ".*")));
        definitions.agree(
                new DefinitionChange.PutPermission(new PermissionDefinition(new UserName("ro"), vhost, "", "", ".*")));
    }

    void user(String name, String... tags) {
        String hash = PasswordHash.of(name, new byte[] {1, 2, 3, 4});
        definitions.agree(new DefinitionChange.PutUser(
                new UserDefinition(new UserName(name), hash, PasswordHash.SHA_256, List.of(tags))));
    }

    private void apply(DefinitionsDelta delta) {
        delta.queuesDeclared()
                .forEach(queue -> queues.put(
                        queue.name(),
                        new MemoryQueue(
                                queue,
                                loops.next(),
                                new SystemClock(),
                                () -> definitions.submit(new DefinitionChange.DeleteQueue(queue.name())))));
        delta.queuesDeleted().forEach(queue -> queues.remove(queue.name()).delete());
    }

    public MemoryQueue queue(String name) {
        return queues.get(QueueName.of("/", name));
    }

    @Override
    public void close() {
        server.close();
        loops.close();
        hashing.shutdownNow();
        faults.assertNone();
    }
}
