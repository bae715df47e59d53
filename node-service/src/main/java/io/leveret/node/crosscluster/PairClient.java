package io.leveret.node.crosscluster;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.cluster.replication.core.copy.QueueCopyCodec;
import io.leveret.node.cluster.replication.core.copy.QueueCopyResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Sends {@link PairRequest}s to the remote cluster, and decodes the responses. Blocking, and not thread-safe. */
record PairClient(RemoteClusterConnection remote) {
    /** Part of the error message with which release 1.0.0 rejects any {@link PairRequest}. */
    private static final String UNKNOWN_TYPE_ERROR = "a replication request of type";

    /** Sends a status report. Clusters that do not support reports ignore it. */
    void sendReport(PairRequest.Report report) throws LinkException {
        send(report, in -> true);
    }

    /** Returns whether each auto-delete queue has consumers. Queues whose state is unknown are omitted. */
    Map<String, Boolean> fetchConsumerPresence() throws LinkException {
        Map<String, Boolean> queues = new LinkedHashMap<>();
        send(
                        new PairRequest.ConsumerPresence(),
                        in -> in.getList(reader -> Map.entry(reader.getShortText(), reader.getFlag())))
                .ifPresent(entries -> entries.forEach(entry -> queues.put(entry.getKey(), entry.getValue())));
        return queues;
    }

    List<String> listQueues(String after) throws LinkException {
        return send(new PairRequest.ListQueues(after), in -> in.getList(RecordReader::getShortText))
                .orElseThrow(PairClient::unsupported);
    }

    QueueCopyResponse fetchChecksums(String queue, IdRangeSet ids) throws LinkException {
        return send(new PairRequest.Checksum(queue, ids), QueueCopyCodec::readResponse)
                .orElseThrow(PairClient::unsupported);
    }

    private static LinkException unsupported() {
        return new LinkException("the active cluster cannot compute checksums, because it has nodes of release 1.0.0."
                + " Nothing was compared. Upgrade all its nodes; replication is not affected");
    }

    /** Sends a request, and decodes the response. Returns empty if the remote cluster is too old to support it. */
    private <T> Optional<T> send(PairRequest request, Function<RecordReader, T> decoder) throws LinkException {
        try {
            RecordReader in = new RecordReader(remote.sendRaw(request.encode()));
            String refusal = in.getOptionalText();
            if (refusal == null) {
                return Optional.of(decoder.apply(in));
            } else if (refusal.contains(UNKNOWN_TYPE_ERROR) || refusal.equals(PairServer.FLAG_DISABLED_ERROR)) {
                return Optional.empty();
            }
            throw new LinkException("the other cluster refused the request: " + refusal);
        } catch (CodecException e) {
            throw new LinkException("malformed response from the other cluster: " + e.getMessage());
        }
    }
}
