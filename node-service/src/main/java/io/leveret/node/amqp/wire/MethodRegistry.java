package io.leveret.node.amqp.wire;

import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** Registry of all methods, with the id, record type and reader of each. Thread-safe. */
final class MethodRegistry {
    private static final IntObjectMap<AmqpClass> CLASSES = new IntObjectHashMap<>();
    private static final Map<Class<?>, Integer> IDS = new IdentityHashMap<>();

    static {
        registerSessionMethods();
        registerTopologyMethods();
        registerMessageMethods();
    }

    private MethodRegistry() {}

    /** Decodes a method. Throws an {@link AmqpException} if the method is unknown or a field is malformed. */
    static Method read(int classId, int methodId, MethodReader in) {
        AmqpClass methods = CLASSES.get(classId);
        Function<MethodReader, ? extends Method> reader = methods == null ? null : methods.readers.get(methodId);
        if (reader == null) {
            throw AmqpException.connection(ReplyCode.NOT_IMPLEMENTED, "unknown method " + classId + "." + methodId)
                    .withMethod(classId, methodId);
        }
        return reader.apply(in);
    }

    /** Returns the combined class and method id of a method type, as described at {@link Method#id}. */
    static int id(Class<? extends Method> type) {
        return Objects.requireNonNull(IDS.get(type));
    }

    private static void registerSessionMethods() {
        amqpClass(ConnectionMethod.CLASS_ID)
                .register(10, ConnectionMethod.Start.class, ConnectionMethod.Start::read)
                .register(11, ConnectionMethod.StartOk.class, ConnectionMethod.StartOk::read)
                .register(20, ConnectionMethod.Secure.class, ConnectionMethod.Secure::read)
                .register(21, ConnectionMethod.SecureOk.class, ConnectionMethod.SecureOk::read)
                .register(30, ConnectionMethod.Tune.class, ConnectionMethod.Tune::read)
                .register(31, ConnectionMethod.TuneOk.class, ConnectionMethod.TuneOk::read)
                .register(40, ConnectionMethod.Open.class, ConnectionMethod.Open::read)
                .register(41, ConnectionMethod.OpenOk.class, ConnectionMethod.OpenOk::read)
                .register(50, ConnectionMethod.Close.class, ConnectionMethod.Close::read)
                .register(51, ConnectionMethod.CloseOk.class, in -> new ConnectionMethod.CloseOk())
                .register(60, ConnectionMethod.Blocked.class, ConnectionMethod.Blocked::read)
                .register(61, ConnectionMethod.Unblocked.class, in -> new ConnectionMethod.Unblocked())
                .register(70, ConnectionMethod.UpdateSecret.class, ConnectionMethod.UpdateSecret::read)
                .register(71, ConnectionMethod.UpdateSecretOk.class, in -> new ConnectionMethod.UpdateSecretOk());
        amqpClass(ChannelMethod.CLASS_ID)
                .register(10, ChannelMethod.Open.class, ChannelMethod.Open::read)
                .register(11, ChannelMethod.OpenOk.class, ChannelMethod.OpenOk::read)
                .register(20, ChannelMethod.Flow.class, ChannelMethod.Flow::read)
                .register(21, ChannelMethod.FlowOk.class, ChannelMethod.FlowOk::read)
                .register(40, ChannelMethod.Close.class, ChannelMethod.Close::read)
                .register(41, ChannelMethod.CloseOk.class, in -> new ChannelMethod.CloseOk());
        amqpClass(AccessMethod.CLASS_ID)
                .register(10, AccessMethod.Request.class, AccessMethod.Request::read)
                .register(11, AccessMethod.RequestOk.class, in -> new AccessMethod.RequestOk(in.shortInt()));
    }

    private static void registerTopologyMethods() {
        amqpClass(ExchangeMethod.CLASS_ID)
                .register(10, ExchangeMethod.Declare.class, ExchangeMethod.Declare::read)
                .register(11, ExchangeMethod.DeclareOk.class, in -> new ExchangeMethod.DeclareOk())
                .register(20, ExchangeMethod.Delete.class, ExchangeMethod.Delete::read)
                .register(21, ExchangeMethod.DeleteOk.class, in -> new ExchangeMethod.DeleteOk())
                .register(30, ExchangeMethod.Bind.class, ExchangeMethod.Bind::read)
                .register(31, ExchangeMethod.BindOk.class, in -> new ExchangeMethod.BindOk())
                .register(40, ExchangeMethod.Unbind.class, ExchangeMethod.Unbind::read)
                .register(51, ExchangeMethod.UnbindOk.class, in -> new ExchangeMethod.UnbindOk());
        amqpClass(QueueMethod.CLASS_ID)
                .register(10, QueueMethod.Declare.class, QueueMethod.Declare::read)
                .register(11, QueueMethod.DeclareOk.class, QueueMethod.DeclareOk::read)
                .register(20, QueueMethod.Bind.class, QueueMethod.Bind::read)
                .register(21, QueueMethod.BindOk.class, in -> new QueueMethod.BindOk())
                .register(30, QueueMethod.Purge.class, QueueMethod.Purge::read)
                .register(31, QueueMethod.PurgeOk.class, QueueMethod.PurgeOk::read)
                .register(40, QueueMethod.Delete.class, QueueMethod.Delete::read)
                .register(41, QueueMethod.DeleteOk.class, QueueMethod.DeleteOk::read)
                .register(50, QueueMethod.Unbind.class, QueueMethod.Unbind::read)
                .register(51, QueueMethod.UnbindOk.class, in -> new QueueMethod.UnbindOk());
    }

    private static void registerMessageMethods() {
        amqpClass(BasicMethod.CLASS_ID)
                .register(10, BasicMethod.Qos.class, BasicMethod.Qos::read)
                .register(11, BasicMethod.QosOk.class, in -> new BasicMethod.QosOk())
                .register(20, BasicMethod.Consume.class, BasicMethod.Consume::read)
                .register(21, BasicMethod.ConsumeOk.class, BasicMethod.ConsumeOk::read)
                .register(30, BasicMethod.Cancel.class, BasicMethod.Cancel::read)
                .register(31, BasicMethod.CancelOk.class, BasicMethod.CancelOk::read)
                .register(40, BasicMethod.Publish.class, BasicMethod.Publish::read)
                .register(50, BasicMethod.Return.class, BasicMethod.Return::read)
                .register(60, BasicMethod.Deliver.class, BasicMethod.Deliver::read)
                .register(70, BasicMethod.Get.class, BasicMethod.Get::read)
                .register(71, BasicMethod.GetOk.class, BasicMethod.GetOk::read)
                .register(72, BasicMethod.GetEmpty.class, BasicMethod.GetEmpty::read)
                .register(80, BasicMethod.Ack.class, BasicMethod.Ack::read)
                .register(90, BasicMethod.Reject.class, BasicMethod.Reject::read)
                .register(100, BasicMethod.RecoverAsync.class, BasicMethod.RecoverAsync::read)
                .register(110, BasicMethod.Recover.class, BasicMethod.Recover::read)
                .register(111, BasicMethod.RecoverOk.class, in -> new BasicMethod.RecoverOk())
                .register(120, BasicMethod.Nack.class, BasicMethod.Nack::read);
        amqpClass(ConfirmMethod.CLASS_ID)
                .register(10, ConfirmMethod.Select.class, ConfirmMethod.Select::read)
                .register(11, ConfirmMethod.SelectOk.class, in -> new ConfirmMethod.SelectOk());
        amqpClass(TxMethod.CLASS_ID)
                .register(10, TxMethod.Select.class, in -> new TxMethod.Select())
                .register(11, TxMethod.SelectOk.class, in -> new TxMethod.SelectOk())
                .register(20, TxMethod.Commit.class, in -> new TxMethod.Commit())
                .register(21, TxMethod.CommitOk.class, in -> new TxMethod.CommitOk())
                .register(30, TxMethod.Rollback.class, in -> new TxMethod.Rollback())
                .register(31, TxMethod.RollbackOk.class, in -> new TxMethod.RollbackOk());
        amqpClass(ReplicationMethod.CLASS_ID).register(10, ReplicationMethod.class, ReplicationMethod::read);
    }

    private static AmqpClass amqpClass(int classId) {
        return CLASSES.computeIfAbsent(classId, id -> new AmqpClass(id, new IntObjectHashMap<>()));
    }

    /** The methods of one AMQP class, with their readers indexed by method id. */
    private record AmqpClass(int id, IntObjectMap<Function<MethodReader, ? extends Method>> readers) {
        <M extends Method> AmqpClass register(int methodId, Class<M> type, Function<MethodReader, M> reader) {
            readers.put(methodId, reader);
            IDS.put(type, id << 16 | methodId);
            return this;
        }
    }
}
