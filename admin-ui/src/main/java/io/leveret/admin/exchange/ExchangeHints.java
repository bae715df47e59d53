package io.leveret.admin.exchange;

import io.leveret.admin.web.form.ArgumentEditor;
import io.leveret.admin.web.form.ArgumentEditor.Group;
import io.leveret.admin.web.form.ArgumentEditor.Hint;
import java.util.List;

/** The arguments suggested by the “Add a new exchange” form. */
final class ExchangeHints {
    static final ArgumentEditor EDITOR = new ArgumentEditor(List.of(
            new Group(
                    "Every type",
                    Hint.of(
                            "Alternate exchange",
                            "alternate-exchange",
                            "",
                            "Gets the messages that match no binding.")),
            new Group(
                    "x-consistent-hash",
                    Hint.of("Hash header", "hash-header", "", "This header chooses the queue, not the routing key."),
                    Hint.of(
                            "Hash property",
                            "hash-property",
                            "message_id",
                            "message_id, correlation_id or timestamp chooses the queue.")),
            new Group(
                    "x-delayed-message",
                    Hint.of(
                            "Delayed type",
                            "x-delayed-type",
                            "direct",
                            "How a message is routed after its delay: direct, fanout, topic or headers."))));

    private ExchangeHints() {}
}
