package io.leveret.node.bridge;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.node.bridge.plan.BridgeException;
import io.leveret.node.bridge.plan.ExchangeSpec;
import io.leveret.node.bridge.plan.SourceSpec;
import io.leveret.node.bridge.plan.Topology;
import io.leveret.node.bridge.plan.UpstreamBinding;
import io.leveret.node.broker.auth.AccessRefusedException;
import io.leveret.node.broker.auth.PermissionChecker;
import io.leveret.node.broker.vhost.QueueDeclaration;
import io.leveret.node.broker.vhost.VirtualHost;
import java.util.Map;

/** Declarations in a vhost of this cluster, with the permissions of a user. */
final class LocalTopology implements Topology {
    private final VirtualHost vhost;
    private final PermissionChecker rights;
    private final String owner;

    /** @param owner of exclusive queues */
    LocalTopology(VirtualHost vhost, PermissionChecker rights, String owner) {
        this.vhost = vhost;
        this.rights = rights;
        this.owner = owner;
    }

    private QueueName queue(String name) {
        return new QueueName(vhost.name(), name);
    }

    private ExchangeName exchange(String name) {
        return new ExchangeName(vhost.name(), name);
    }

    /** A check of permissions comes first, and its refusal is the reason of the failure. */
    private static void check(Runnable permission) throws BridgeException {
        try {
            permission.run();
        } catch (AccessRefusedException e) {
            throw new BridgeException(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public boolean hasQueue(String name) {
        if (vhost.findQueue(name, "") != null) {
            return true;
        }
        try {
            LocalBroker.await(vhost.inspectQueue(name, ""));
            return true;
        } catch (BridgeException missing) {
            return false;
        }
    }

    @Override
    public void declareIfMissing(SourceSpec.Queue wanted) throws BridgeException {
        if (!hasQueue(wanted.name())) {
            declare(new QueueDeclaration(
                    wanted.name(), false, wanted.isDurable(), false, wanted.isAutoDelete(), wanted.arguments()));
        }
    }

    /** A dead-letter exchange among the arguments takes permissions, too. */
    private void declare(QueueDeclaration declaration) throws BridgeException {
        AccessRefusedException[] refusal = new AccessRefusedException[1];
        check(() -> refusal[0] = rights.declareQueue(queue(declaration.name()), declaration.arguments()));
        LocalBroker.await(vhost.declareQueue(declaration, declaration.isExclusive() ? owner : "", refusal[0]));
    }

    @Override
    public String declareOwnQueue(Map<String, Object> arguments) throws BridgeException {
        String name = vhost.generateName("amq.gen");
        declare(new QueueDeclaration(name, true, false, true, false, arguments));
        return name;
    }

    @Override
    public boolean hasExchange(String name) {
        try {
            LocalBroker.await(vhost.inspectExchange(name));
            return true;
        } catch (BridgeException missing) {
            return false;
        }
    }

    @Override
    public void declareExchange(ExchangeSpec wanted) throws BridgeException {
        AccessRefusedException[] refusal = new AccessRefusedException[1];
        check(() -> refusal[0] = rights.declareExchange(exchange(wanted.name()), wanted.arguments()));
        LocalBroker.await(vhost.declareExchange(
                new ExchangeDefinition(
                        exchange(wanted.name()),
                        wanted.type(),
                        wanted.isDurable(),
                        wanted.isAutoDelete(),
                        wanted.isInternal(),
                        wanted.arguments()),
                refusal[0]));
    }

    @Override
    public void bindQueue(String name, String exchange, UpstreamBinding binding) throws BridgeException {
        check(() -> rights.bind(queue(name), exchange(exchange), binding.key()));
        LocalBroker.await(vhost.bindQueue(name, exchange, binding.key(), binding.arguments(), owner));
    }

    @Override
    public void bindExchange(String destination, String source, UpstreamBinding binding) throws BridgeException {
        check(() -> rights.bind(exchange(destination), exchange(source), binding.key()));
        LocalBroker.await(vhost.bindExchange(destination, source, binding.key(), binding.arguments()));
    }

    @Override
    public void unbindExchange(String destination, String source, UpstreamBinding binding) throws BridgeException {
        check(() -> rights.bind(exchange(destination), exchange(source), binding.key()));
        LocalBroker.await(vhost.unbindExchange(destination, source, binding.key(), binding.arguments()));
    }

    @Override
    public void deleteExchange(String name) throws BridgeException {
        if (hasExchange(name)) {
            check(() -> rights.deleteExchange(exchange(name)));
            LocalBroker.await(vhost.deleteExchange(name, false));
        }
    }

    @Override
    public void deleteQueue(String name) throws BridgeException {
        check(() -> rights.deleteQueue(queue(name)));
        LocalBroker.await(vhost.deleteQueue(name, false, false, ""));
    }
}
