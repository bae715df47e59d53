package io.leveret.node.amqp.wire;

import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** The table of all methods: the id, the record and the reader of each. Any thread. */
final class MethodRegistry {
    private static final IntObjectMap<AmqpClass> CLASSES = new IntObjectHashMap<>();
    private static final Map<Class<?>, Integer> IDS = new IdentityHashMap<>();

    static {
        sessions();
        topology();
        messages();
    }

    private MethodRegistry() {}

    /** @throws AmqpException when there is no such method, or a field is malformed */
    static Method read(int classId, int methodId, MethodReader in) {
        AmqpClass methods = CLASSES.get(classId);
        Function<MethodReader, ? extends Method> reader = methods == null ? null : methods.readers.get(methodId);
        if (reader == null) {
            throw AmqpException.connection(ReplyCode.NOT_IMPLEMENTED, "unknown method " + classId + "." + methodId)
                    .at(classId, methodId);
        }
        return reader.apply(in);
    }

    /** See {@link Method#id}. */
    static int id(Class<? extends Method> type) {
        return Objects.requireNonNull(IDS.get(type));
    }

    private static void sessions() {
        amqpClass(ConnectionMethod.CLASS_ID)
                .with(10, ConnectionMethod.Start.class, ConnectionMethod.Start::read)
                .with(11, ConnectionMethod.StartOk.class, ConnectionMethod.StartOk::read)
                .with(20, ConnectionMethod.Secure.class, ConnectionMethod.Secure::read)
                .with(21, ConnectionMethod.SecureOk.class, ConnectionMethod.SecureOk::read)
                .with(30, ConnectionMethod.Tune.class, ConnectionMethod.Tune::read)
                .with(31, ConnectionMethod.TuneOk.class, ConnectionMethod.TuneOk::read)
                .with(40, ConnectionMethod.Open.class, ConnectionMethod.Open::read)
                .with(41, ConnectionMethod.OpenOk.class, ConnectionMethod.OpenOk::read)
                .with(50, ConnectionMethod.Close.class, ConnectionMethod.Close::read)
                .with(51, ConnectionMethod.CloseOk.class, in -> new ConnectionMethod.CloseOk())
                .with(60, ConnectionMethod.Blocked.class, ConnectionMethod.Blocked::read)
                .with(61, ConnectionMethod.Unblocked.class, in -> new ConnectionMethod.Unblocked())
                .with(70, ConnectionMethod.UpdateSecret.class, ConnectionMethod.UpdateSecret::read)
                .with(71, ConnectionMethod.UpdateSecretOk.class, in -> new ConnectionMethod.UpdateSecretOk());
        amqpClass(ChannelMethod.CLASS_ID)
                .with(10, ChannelMethod.Open.class, ChannelMethod.Open::read)
                .with(11, ChannelMethod.OpenOk.class, ChannelMethod.OpenOk::read)
                .with(20, ChannelMethod.Flow.class, ChannelMethod.Flow::read)
                .with(21, ChannelMethod.FlowOk.class, ChannelMethod.FlowOk::read)
                .with(40, ChannelMethod.Close.class, ChannelMethod.Close::read)
                .with(41, ChannelMethod.CloseOk.class, in -> new ChannelMethod.CloseOk());
        amqpClass(AccessMethod.CLASS_ID)
                .with(10, AccessMethod.Request.class, AccessMethod.Request::read)
                .with(11, AccessMethod.RequestOk.class, in -> new AccessMethod.RequestOk(in.shortInt()));
    }

    private static void topology() {
        amqpClass(ExchangeMethod.CLASS_ID)
                .with(10, ExchangeMethod.Declare.class, ExchangeMethod.Declare::read)
                .with(11, ExchangeMethod.DeclareOk.class, in -> new ExchangeMethod.DeclareOk())
                .with(20, ExchangeMethod.Delete.class, ExchangeMethod.Delete::read)
                .with(21, ExchangeMethod.DeleteOk.class, in -> new ExchangeMethod.DeleteOk())
                .with(30, ExchangeMethod.Bind.class, ExchangeMethod.Bind::read)
                .with(31, ExchangeMethod.BindOk.class, in -> new ExchangeMethod.BindOk())
                .with(40, ExchangeMethod.Unbind.class, ExchangeMethod.Unbind::read)
                .with(51, ExchangeMethod.UnbindOk.class, in -> new ExchangeMethod.UnbindOk());
        amqpClass(QueueMethod.CLASS_ID)
                .with(10, QueueMethod.Declare.class, QueueMethod.Declare::read)
                .with(11, QueueMethod.DeclareOk.class, QueueMethod.DeclareOk::read)
                .with(20, QueueMethod.Bind.class, QueueMethod.Bind::read)
                .with(21, QueueMethod.BindOk.class, in -> new QueueMethod.BindOk())
                .with(30, QueueMethod.Purge.class, QueueMethod.Purge::read)
                .with(31, QueueMethod.PurgeOk.class, QueueMethod.PurgeOk::read)
                .with(40, QueueMethod.Delete.class, QueueMethod.Delete::read)
                .with(41, QueueMethod.DeleteOk.class, QueueMethod.DeleteOk::read)
                .with(50, QueueMethod.Unbind.class, QueueMethod.Unbind::read)
                .with(51, QueueMethod.UnbindOk.class, in -> new QueueMethod.UnbindOk());
    }

    private static void messages() {
        amqpClass(BasicMethod.CLASS_ID)
                .with(10, BasicMethod.Qos.class, BasicMethod.Qos::read)
                .with(11, BasicMethod.QosOk.class, in -> new BasicMethod.QosOk())
                .with(20, BasicMethod.Consume.class, BasicMethod.Consume::read)
                .with(21, BasicMethod.ConsumeOk.class, BasicMethod.ConsumeOk::read)
                .with(30, BasicMethod.Cancel.class, BasicMethod.Cancel::read)
                .with(31, BasicMethod.CancelOk.class, BasicMethod.CancelOk::read)
                .with(40, BasicMethod.Publish.class, BasicMethod.Publish::read)
                .with(50, BasicMethod.Return.class, BasicMethod.Return::read)
                .with(60, BasicMethod.Deliver.class, BasicMethod.Deliver::read)
                .with(70, BasicMethod.Get.class, BasicMethod.Get::read)
                .with(71, BasicMethod.GetOk.class, BasicMethod.GetOk::read)
                .with(72, BasicMethod.GetEmpty.class, BasicMethod.GetEmpty::read)
                .with(80, BasicMethod.Ack.class, BasicMethod.Ack::read)
                .with(90, BasicMethod.Reject.class, BasicMethod.Reject::read)
                .with(100, BasicMethod.RecoverAsync.class, BasicMethod.RecoverAsync::read)
                .with(110, BasicMethod.Recover.class, BasicMethod.Recover::read)
                .with(111, BasicMethod.RecoverOk.class, in -> new BasicMethod.RecoverOk())
                .with(120, BasicMethod.Nack.class, BasicMethod.Nack::read);
        amqpClass(ConfirmMethod.CLASS_ID)
                .with(10, ConfirmMethod.Select.class, ConfirmMethod.Select::read)
                .with(11, ConfirmMethod.SelectOk.class, in -> new ConfirmMethod.SelectOk());
        amqpClass(TxMethod.CLASS_ID)
                .with(10, TxMethod.Select.class, in -> new TxMethod.Select())
                .with(11, TxMethod.SelectOk.class, in -> new TxMethod.SelectOk())
                .with(20, TxMethod.Commit.class, in -> new TxMethod.Commit())
                .with(21, TxMethod.CommitOk.class, in -> new TxMethod.CommitOk())
                .with(30, TxMethod.Rollback.class, in -> new TxMethod.Rollback())
                .with(31, TxMethod.RollbackOk.class, in -> new TxMethod.RollbackOk());
        amqpClass(ReplicationMethod.CLASS_ID).with(10, ReplicationMethod.class, ReplicationMethod::read);
    }

    private static AmqpClass amqpClass(int classId) {
        return CLASSES.computeIfAbsent(classId, id -> new AmqpClass(id, new IntObjectHashMap<>()));
    }

    /** @param readers by method id */
    private record AmqpClass(int id, IntObjectMap<Function<MethodReader, ? extends Method>> readers) {
        <M extends Method> AmqpClass with(int methodId, Class<M> type, Function<MethodReader, M> reader) {
            readers.put(methodId, reader);
            IDS.put(type, id << 16 | methodId);
            return this;
        }
    }
}
