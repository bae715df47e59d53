package io.leveret.model.api;

import static io.leveret.model.api.Operation.delete;
import static io.leveret.model.api.Operation.list;
import static io.leveret.model.api.Operation.put;

import io.leveret.model.api.Operation.BodyMode;
import io.leveret.model.control.SilenceRequest;
import io.leveret.model.view.DiagnosisKind;
import io.leveret.model.view.SilenceView;
import java.util.List;

/** Operations on the silences of diagnoses. */
public final class SilenceOperations {
    public static final Operation<List<SilenceView>> LIST = list("silences", SilenceView.class)
            .forward(Tag.MANAGEMENT, "Lists the silenced diagnoses")
            .accepts(Query.PAGED);
    public static final Operation<List<SilenceView>> LIST_IN_VHOST = list("silences/{vhost}", SilenceView.class)
            .forward(Tag.MANAGEMENT, "Lists the silenced diagnoses of a vhost")
            .accepts(Query.PAGED);
    public static final Operation<Void> SET_FOR_QUEUE = put(
                    "queues/{vhost}/{name}/silences/{kind}", SilenceRequest.class)
            .body(BodyMode.STRICT)
            .refusesIgnored("until", "seconds", "duration")
            .forward(Tag.MANAGEMENT, "Silences a kind of diagnosis for a queue")
            .audited(Audit.action("silence {kind} for", "queue").withBody())
            .responds(201, 204);
    public static final Operation<Void> CLEAR_FOR_QUEUE = delete("queues/{vhost}/{name}/silences/{kind}")
            .forward(Tag.MANAGEMENT, "Ends a silence of a queue")
            .audited(Audit.action("end the silence of {kind} for", "queue"));
    public static final Operation<Void> SET_FOR_EXCHANGE = put(
                    "exchanges/{vhost}/{name}/silences/{kind}", SilenceRequest.class)
            .body(BodyMode.STRICT)
            .refusesIgnored("until", "seconds", "duration")
            .forward(Tag.MANAGEMENT, "Silences a kind of diagnosis for an exchange")
            .audited(Audit.action("silence {kind} for", "exchange").withBody())
            .responds(201, 204);
    public static final Operation<Void> CLEAR_FOR_EXCHANGE = delete("exchanges/{vhost}/{name}/silences/{kind}")
            .forward(Tag.MANAGEMENT, "Ends a silence of an exchange")
            .audited(Audit.action("end the silence of {kind} for", "exchange"));

    private SilenceOperations() {}

    /** Returns the request that sets a silence. The kind decides whether the name is a queue's or an exchange's. */
    public static Operation.Call<Void> set(String vhost, String name, String kind) {
        return isForExchange(kind)
                ? SET_FOR_EXCHANGE.at(vhost, pathName(name), kind)
                : SET_FOR_QUEUE.at(vhost, name, kind);
    }

    /** Returns the request that undoes {@link #set}. */
    public static Operation.Call<Void> clear(String vhost, String name, String kind) {
        return isForExchange(kind)
                ? CLEAR_FOR_EXCHANGE.at(vhost, pathName(name), kind)
                : CLEAR_FOR_QUEUE.at(vhost, name, kind);
    }

    private static boolean isForExchange(String kind) {
        return DiagnosisKind.of(kind) == DiagnosisKind.UNROUTABLE;
    }

    private static String pathName(String exchange) {
        return exchange.isEmpty() ? "amq.default" : exchange;
    }
}
