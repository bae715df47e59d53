package io.leveret.node.bridge;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.IOException;
import java.util.Map;

/**
 * Declarations at another broker. They have a channel of their own for each call, because the other broker closes it when
 * it refuses. One thread.
 */
final class RemoteTopology implements Topology {
    private final Connection connection;
    private final Channel consuming;

    /** @param consuming the channel whose connection owns exclusive queues */
    RemoteTopology(Channel consuming) {
        this.connection = consuming.getConnection();
        this.consuming = consuming;
    }

    @FunctionalInterface
    private interface Call {
        void on(Channel channel) throws IOException;
    }

    private void call(Call call) throws BridgeException {
        try {
            Channel channel = connection.createChannel();
            if (channel == null) {
                throw new BridgeException("the other broker allows no more channels");
            }
            try {
                call.on(channel);
            } finally {
                RemoteConnections.quietly(channel);
            }
        } catch (IOException | ShutdownSignalException e) {
            throw new BridgeException(RemoteConnections.reason(e));
        }
    }

    private boolean has(Call passiveDeclaration) throws BridgeException {
        boolean[] isFound = {true};
        call(channel -> {
            try {
                passiveDeclaration.on(channel);
            } catch (IOException e) {
                if (!RemoteConnections.isNotFound(e)) {
                    throw e;
                }
                isFound[0] = false;
            }
        });
        return isFound[0];
    }

    @Override
    public boolean hasQueue(String queue) throws BridgeException {
        return has(channel -> channel.queueDeclarePassive(queue));
    }

    @Override
    public void declareIfMissing(SourcePlace.Queue queue) throws BridgeException {
        if (!hasQueue(queue.name())) {
            call(channel -> channel.queueDeclare(
                    queue.name(), queue.isDurable(), false, queue.isAutoDelete(), queue.arguments()));
        }
    }

    @Override
    public String declareOwnQueue(Map<String, Object> arguments) throws BridgeException {
        try {
            return consuming.queueDeclare("", false, true, false, arguments).getQueue();
        } catch (IOException | ShutdownSignalException e) {
            throw new BridgeException(RemoteConnections.reason(e));
        }
    }

    @Override
    public boolean hasExchange(String exchange) throws BridgeException {
        return has(channel -> channel.exchangeDeclarePassive(exchange));
    }

    @Override
    public void declareExchange(NewExchange wanted) throws BridgeException {
        call(channel -> channel.exchangeDeclare(
                wanted.name(),
                wanted.type(),
                wanted.isDurable(),
                wanted.isAutoDelete(),
                wanted.isInternal(),
                wanted.arguments()));
    }

    @Override
    public void bindQueue(String queue, String exchange, UpstreamBinding binding) throws BridgeException {
        call(channel -> channel.queueBind(queue, exchange, binding.key(), binding.arguments()));
    }

    @Override
    public void bindExchange(String destination, String source, UpstreamBinding binding) throws BridgeException {
        call(channel -> channel.exchangeBind(destination, source, binding.key(), binding.arguments()));
    }

    @Override
    public void unbindExchange(String destination, String source, UpstreamBinding binding) throws BridgeException {
        call(channel -> channel.exchangeUnbind(destination, source, binding.key(), binding.arguments()));
    }

    @Override
    public void deleteExchange(String exchange) throws BridgeException {
        call(channel -> channel.exchangeDelete(exchange));
    }

    @Override
    public void deleteQueue(String queue) throws BridgeException {
        call(channel -> channel.queueDelete(queue));
    }
}
