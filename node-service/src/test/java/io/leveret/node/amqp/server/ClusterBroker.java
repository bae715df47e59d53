package io.leveret.node.amqp.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.leveret.model.NodeName;
import io.leveret.model.NodeRole;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.PermissionDefinition;
import io.leveret.model.definition.UserDefinition;
import io.leveret.node.LoggedErrors;
import io.leveret.node.broker.auth.AuthFixtures;
import io.leveret.node.broker.auth.Authenticator;
import io.leveret.node.broker.auth.PasswordHash;
import io.leveret.node.broker.auth.Permissions;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.queue.Removal;
import io.leveret.node.broker.queue.core.QueueFixtures;
import io.leveret.node.broker.vhost.TestPublishing;
import io.leveret.node.broker.vhost.VhostServices;
import io.leveret.node.broker.vhost.VirtualHosts;
import io.leveret.node.clients.BrokerServices;
import io.leveret.node.clients.ClientServer;
import io.leveret.node.clients.TestSpools;
import io.leveret.node.cluster.metadata.BootstrapDefinitions;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.Guest;
import io.leveret.node.cluster.metadata.SharedMetadata;
import io.leveret.node.cluster.origin.ClusterQueueDirectory;
import io.leveret.node.cluster.origin.ClusterReplies;
import io.leveret.node.cluster.peer.NettyPeerTransport;
import io.leveret.node.cluster.peer.PeerConfig;
import io.leveret.node.cluster.raft.StoredMetadata;
import io.leveret.node.cluster.replication.LocalReplicas;
import io.leveret.node.cluster.replication.context.ReplicationSettings;
import io.leveret.node.journal.FileJournal;
import io.leveret.node.journal.JournalFixtures;
import io.leveret.node.journal.JournalSizes;
import io.leveret.node.runtime.EventLoops;
import io.leveret.node.runtime.HeapBudget;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.RecordedFaults;
import io.leveret.node.runtime.SecureRandomness;
import io.leveret.node.runtime.SystemClock;
import io.leveret.node.setaside.SetAsideStore;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * Two nodes in this JVM with real sockets, links and journals. Metadata are in memory. The first node leads every queue
 * that is not exclusive, and clients may connect to either. The users are guest, ro, imp and cf.
 */
final class ClusterBroker implements AutoCloseable {
    private static final NodeName LEADER = new NodeName("rabbit1@localhost");
    private static final NodeName OTHER = new NodeName("rabbit2@localhost");

    final SharedMetadata metadata = new SharedMetadata();
    private final RecordedFaults faults = new RecordedFaults();
    private final List<AutoCloseable> opened = new ArrayList<>();
    final Node leader;
    final Node other;

    ClusterBroker(Path directory) throws Exception {
        LoggedErrors.watch();
        leader = new Node(LEADER, directory);
        other = new Node(OTHER, directory);
        metadata.apply(BootstrapDefinitions.formCommand("test", new byte[16], List.of(new VhostName("/")), Guest.USER));
        user("ro", "", "", ".*");
        user("imp", "", ".*", "", "impersonator");
        user("cf", ".*", "", "");
        metadata.lead(LEADER);
        leader.transport.setMembers(Map.of(OTHER, new InetSocketAddress("127.0.0.1", other.linkPort)));
        other.transport.setMembers(Map.of(LEADER, new InetSocketAddress("127.0.0.1", leader.linkPort)));
        leader.start();
        other.start();
    }

    private void user(String name, String configure, String write, String read, String... tags) {
        UserName user = new UserName(name);
        define(new DefinitionChange.PutUser(
                new UserDefinition(user, PasswordHash.of(name, new byte[4]), PasswordHash.SHA_256, List.of(tags))));
        define(new DefinitionChange.PutPermission(
                new PermissionDefinition(user, new VhostName("/"), configure, write, read)));
    }

    private void define(DefinitionChange change) {
        metadata.apply(new ClusterCommand.Define(change));
    }

    /** One of the two nodes. */
    final class Node {
        final ClientServer server;
        final SharedMetadata.Node store;
        int port;
        private final LocalReplicas replicas;
        private final NettyPeerTransport transport;
        private final int linkPort;

        private final SetAsideStore setAside;

        Node(NodeName name, Path directory) throws Exception {
            setAside = new SetAsideStore(directory, new SystemClock());
            SystemClock clock = new SystemClock();
            SecureRandomness randomness = new SecureRandomness();
            EventLoops loops = opened(new EventLoops(2, faults));
            FileJournal journal =
                    opened(JournalFixtures.open(directory.resolve(name.value()), JournalSizes.SMALL, clock, faults));
            store = opened(metadata.node(name, 1, UUID.randomUUID()));
            transport = opened(new NettyPeerTransport(
                    new PeerConfig(
                            name, 1, new InetSocketAddress("127.0.0.1", 0), "secret".getBytes(UTF_8), 10_000, null),
                    loops,
                    randomness));
            replicas = new LocalReplicas(new LocalReplicas.Dependencies(
                    store, journal, transport, loops.all(), clock, ReplicationSettings.defaults(), NodeRole.BROKER));
            replicas.recover();
            replicas.context().setDeliveryMemory(QueueFixtures.deliveryMemory());
            replicas.context().setRemovalListener(Removal.Listener.NONE);
            replicas.context().setDeadLetterSinkFactory((queue, source, executor) -> QueueFixtures.NO_DEAD_LETTERS);
            ClusterQueueDirectory queues = new ClusterQueueDirectory(new ClusterQueueDirectory.Dependencies(
                    store, replicas, transport, loops.next(), clock, TimeUnit.SECONDS.toNanos(20)));
            ClusterReplies replies = ClusterReplies.register(queues, transport, loops.next(), randomness);
            AmqpServerConfig amqp = new ListenerSettings().on(0, "golden", name + "/1");
            server = opened(new ClientServer(
                    amqp.limits(),
                    amqp.ownerPrefix(),
                    new BrokerServices(
                            new VirtualHosts(new VhostServices(
                                    store, queues, loops.next(), randomness, TestPublishing.with(replies))),
                            new Authenticator(
                                    new Permissions(store),
                                    Runnable::run,
                                    AuthFixtures.internalChain(Set.of()),
                                    clock,
                                    loops.next()),
                            new Permissions(store),
                            AuthFixtures.NO_OTHER_NODES,
                            new MessagePool(HeapBudget.MESSAGES::bytes),
                            TestSpools.withoutDisk(),
                            () -> false),
                    loops,
                    clock,
                    faults));
            server.addProtocol(new AmqpProtocol(amqp, null));
            linkPort = transport.start();
        }

        private void start() throws Exception {
            replicas.applyRetention(StoredMetadata.NONE, false, setAside);
            replicas.start().toCompletableFuture().get(30, TimeUnit.SECONDS);

            port = server.start();
        }
    }

    private <T extends AutoCloseable> T opened(T part) {
        opened.add(0, part);
        return part;
    }

    @Override
    public void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        faults.assertNone();
    }
}
