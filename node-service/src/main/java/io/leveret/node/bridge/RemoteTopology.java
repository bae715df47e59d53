package io.leveret.node.bridge;

import io.leveret.node.amqp.client.ChannelListener;
import io.leveret.node.amqp.client.ClientChannel;
import io.leveret.node.amqp.client.ClientException;
import io.leveret.node.amqp.client.RemoteBrokerConnection;
import io.leveret.node.amqp.wire.ExchangeMethod;
import io.leveret.node.amqp.wire.Method;
import io.leveret.node.amqp.wire.QueueMethod;
import io.leveret.node.amqp.wire.ReplyCode;
import io.leveret.node.bridge.plan.BridgeException;
import io.leveret.node.bridge.plan.ExchangeSpec;
import io.leveret.node.bridge.plan.SourceSpec;
import io.leveret.node.bridge.plan.Topology;
import io.leveret.node.bridge.plan.UpstreamBinding;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Declares objects at a remote broker. Each call opens a new channel, as errors close channels. Not thread-safe. */
final class RemoteTopology implements Topology {
    /** Matches the "not found" errors that RabbitMQ returns for a queue that exists but is unreachable. */
    private static final Pattern UNREACHABLE =
            Pattern.compile("(is down or inaccessible|failed to restart|stopped by supervisor|due to timeout)$");

    private final RemoteBrokerConnection connection;

    RemoteTopology(RemoteBrokerConnection connection) {
        this.connection = connection;
    }

    static Method passiveDeclare(String queue) {
        return new QueueMethod.Declare(queue, true, false, false, false, false, toTable(Map.of()));
    }

    /** Returns whether the broker's error means that the queue or exchange does not exist. */
    static boolean isNotFound(ClientException refusal) {
        return refusal.hasReplyCode(ReplyCode.NOT_FOUND)
                && !UNREACHABLE.matcher(refusal.reason()).find();
    }

    static Map<String, @Nullable Object> toTable(Map<String, Object> arguments) {
        return new LinkedHashMap<String, @Nullable Object>(arguments);
    }

    private Method callOnNewChannel(Method request) throws ClientException {
        try (ClientChannel channel = connection.openChannel(ChannelListener.NONE)) {
            return channel.call(request);
        }
    }

    private Method call(Method request) throws BridgeException {
        try {
            return callOnNewChannel(request);
        } catch (ClientException e) {
            throw new BridgeException(e.reason());
        }
    }

    private boolean exists(Method passiveDeclaration) throws BridgeException {
        try {
            callOnNewChannel(passiveDeclaration);
            return true;
        } catch (ClientException e) {
            if (isNotFound(e)) {
                return false;
            }
            throw new BridgeException(e.reason());
        }
    }

    @Override
    public boolean hasQueue(String queue) throws BridgeException {
        return exists(passiveDeclare(queue));
    }

    @Override
    public void declareIfMissing(SourceSpec.Queue queue) throws BridgeException {
        if (!hasQueue(queue.name())) {
            call(new QueueMethod.Declare(
                    queue.name(),
                    false,
                    queue.isDurable(),
                    false,
                    queue.isAutoDelete(),
                    false,
                    toTable(queue.arguments())));
        }
    }

    /** Declares a server-named queue, which the broker deletes when the connection closes. */
    @Override
    public String declareExclusiveQueue(Map<String, Object> arguments) throws BridgeException {
        Method response = call(new QueueMethod.Declare("", false, false, true, false, false, toTable(arguments)));
        return ((QueueMethod.DeclareOk) response).queue();
    }

    @Override
    public boolean hasExchange(String exchange) throws BridgeException {
        return exists(new ExchangeMethod.Declare(exchange, "", true, false, false, false, false, toTable(Map.of())));
    }

    @Override
    public void declareExchange(ExchangeSpec spec) throws BridgeException {
        call(new ExchangeMethod.Declare(
                spec.name(),
                spec.type(),
                false,
                spec.isDurable(),
                spec.isAutoDelete(),
                spec.isInternal(),
                false,
                toTable(spec.arguments())));
    }

    @Override
    public void bindQueue(String queue, String exchange, UpstreamBinding binding) throws BridgeException {
        call(new QueueMethod.Bind(queue, exchange, binding.key(), false, toTable(binding.arguments())));
    }

    @Override
    public void bindExchange(String destination, String source, UpstreamBinding binding) throws BridgeException {
        call(new ExchangeMethod.Bind(destination, source, binding.key(), false, toTable(binding.arguments())));
    }

    @Override
    public void unbindExchange(String destination, String source, UpstreamBinding binding) throws BridgeException {
        call(new ExchangeMethod.Unbind(destination, source, binding.key(), false, toTable(binding.arguments())));
    }

    @Override
    public void deleteExchange(String exchange) throws BridgeException {
        call(new ExchangeMethod.Delete(exchange, false, false));
    }

    @Override
    public void deleteQueue(String queue) throws BridgeException {
        call(new QueueMethod.Delete(queue, false, false, false));
    }
}
