package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * The body of {@code POST /queues/…/get}.
 *
 * @param ackMode {@code ack_requeue_true}, {@code reject_requeue_true}, or either with {@code _false}
 * @param encoding {@code auto} or {@code base64}
 * @param truncate the maximum number of bytes to return per payload; absent for no limit
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record FetchRequest(
        int count,
        @JsonProperty("ackmode") String ackMode,
        String encoding,
        @Nullable Integer truncate) {}
