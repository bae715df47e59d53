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

/** Sends a {@link PairRequest} to the other cluster, and reads its answer. One thread; the methods block. */
record PairClient(RemoteClusterConnection other) {
    /** How release 1.0.0 refuses all of these requests. */
    private static final String UNKNOWN = "a replication request of type";

    /** A cluster that does not know reports ignores them. */
    void report(PairRequest.Report report) throws LinkException {
        ask(report, in -> true);
    }

    /** Whether each auto-delete queue has consumers. It lacks those of which that is not known. */
    Map<String, Boolean> consumed() throws LinkException {
        Map<String, Boolean> queues = new LinkedHashMap<>();
        ask(
                        new PairRequest.ConsumerPresence(),
                        in -> in.getList(from -> Map.entry(from.getShortText(), from.getFlag())))
                .ifPresent(all -> all.forEach(each -> queues.put(each.getKey(), each.getValue())));
        return queues;
    }

    List<String> queues(String after) throws LinkException {
        return ask(new PairRequest.ListQueues(after), in -> in.getList(RecordReader::getShortText))
                .orElseThrow(PairClient::tooOld);
    }

    QueueCopyResponse checksums(String queue, IdRangeSet ids) throws LinkException {
        return ask(new PairRequest.Checksum(queue, ids), QueueCopyCodec::readAnswer)
                .orElseThrow(PairClient::tooOld);
    }

    private static LinkException tooOld() {
        return new LinkException("the active cluster cannot compute checksums, because it has nodes of release 1.0.0."
                + " Nothing was compared. Upgrade all its nodes; replication is not affected");
    }

    /** Empty if the other cluster is too old for the request. */
    private <T> Optional<T> ask(PairRequest request, Function<RecordReader, T> answer) throws LinkException {
        try {
            RecordReader in = new RecordReader(other.exchange(request.encode()));
            String refusal = in.getOptionalText();
            if (refusal == null) {
                return Optional.of(answer.apply(in));
            } else if (refusal.contains(UNKNOWN) || refusal.equals(PairServer.FLAG_IS_OFF)) {
                return Optional.empty();
            }
            throw new LinkException("the other cluster refused the request: " + refusal);
        } catch (CodecException e) {
            throw new LinkException("malformed response from the other cluster: " + e.getMessage());
        }
    }
}
