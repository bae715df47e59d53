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

/** Declares objects in a vhost of this cluster, subject to a user's permissions. */
final class LocalTopology implements Topology {
    private final VirtualHost vhost;
    private final PermissionChecker checker;
    private final String owner;

    /** @param owner the owner id for exclusive queues */
    LocalTopology(VirtualHost vhost, PermissionChecker checker, String owner) {
        this.vhost = vhost;
        this.checker = checker;
        this.owner = owner;
    }

    private QueueName queueName(String name) {
        return new QueueName(vhost.name(), name);
    }

    private ExchangeName exchangeName(String name) {
        return new ExchangeName(vhost.name(), name);
    }

    /** Runs a permission check, and converts a refusal to a {@link BridgeException}. */
    private static void authorize(Runnable check) throws BridgeException {
        try {
            check.run();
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
            LocalBroker.await(vhost.declareQueuePassive(name, ""));
            return true;
        } catch (BridgeException notFound) {
            return false;
        }
    }

    @Override
    public void declareIfMissing(SourceSpec.Queue spec) throws BridgeException {
        if (!hasQueue(spec.name())) {
            declare(new QueueDeclaration(
                    spec.name(), false, spec.isDurable(), false, spec.isAutoDelete(), spec.arguments()));
        }
    }

    /** Declares a queue. A dead-letter exchange in its arguments requires additional permissions. */
    private void declare(QueueDeclaration queue) throws BridgeException {
        AccessRefusedException[] refusal = new AccessRefusedException[1];
        authorize(() -> refusal[0] = checker.checkDeclareQueue(queueName(queue.name()), queue.arguments()));
        LocalBroker.await(vhost.declareQueue(queue, queue.isExclusive() ? owner : "", refusal[0]));
    }

    @Override
    public String declareExclusiveQueue(Map<String, Object> arguments) throws BridgeException {
        String name = vhost.generateName("amq.gen");
        declare(new QueueDeclaration(name, true, false, true, false, arguments));
        return name;
    }

    @Override
    public boolean hasExchange(String name) {
        try {
            LocalBroker.await(vhost.declareExchangePassive(name));
            return true;
        } catch (BridgeException notFound) {
            return false;
        }
    }

    @Override
    public void declareExchange(ExchangeSpec spec) throws BridgeException {
        AccessRefusedException[] refusal = new AccessRefusedException[1];
        authorize(() -> refusal[0] = checker.checkDeclareExchange(exchangeName(spec.name()), spec.arguments()));
        LocalBroker.await(vhost.declareExchange(
                new ExchangeDefinition(
                        exchangeName(spec.name()),
                        spec.type(),
                        spec.isDurable(),
                        spec.isAutoDelete(),
                        spec.isInternal(),
                        spec.arguments()),
                refusal[0]));
    }

    @Override
    public void bindQueue(String name, String exchange, UpstreamBinding binding) throws BridgeException {
        authorize(() -> checker.checkBind(queueName(name), exchangeName(exchange), binding.key()));
        LocalBroker.await(vhost.bindQueue(name, exchange, binding.key(), binding.arguments(), owner));
    }

    @Override
    public void bindExchange(String destination, String source, UpstreamBinding binding) throws BridgeException {
        authorize(() -> checker.checkBind(exchangeName(destination), exchangeName(source), binding.key()));
        LocalBroker.await(vhost.bindExchange(destination, source, binding.key(), binding.arguments()));
    }

    @Override
    public void unbindExchange(String destination, String source, UpstreamBinding binding) throws BridgeException {
        authorize(() -> checker.checkBind(exchangeName(destination), exchangeName(source), binding.key()));
        LocalBroker.await(vhost.unbindExchange(destination, source, binding.key(), binding.arguments()));
    }

    @Override
    public void deleteExchange(String name) throws BridgeException {
        if (hasExchange(name)) {
            authorize(() -> checker.checkDeleteExchange(exchangeName(name)));
            LocalBroker.await(vhost.deleteExchange(name, false));
        }
    }

    @Override
    public void deleteQueue(String name) throws BridgeException {
        authorize(() -> checker.checkDeleteQueue(queueName(name)));
        LocalBroker.await(vhost.deleteQueue(name, false, false, ""));
    }
}
