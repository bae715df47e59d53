package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * The body of {@code POST /queues/…/get}.
 *
 * @param count the maximum number of messages; at most 10,000 are returned
 * @param ackMode one of {@code ack_requeue_true}, {@code reject_requeue_true}, {@code ack_requeue_false} or
 *     {@code reject_requeue_false}. The last two remove the messages from the queue
 * @param encoding one of {@code auto} or {@code base64}. The first returns a body as a string if it is valid UTF-8
 * @param truncate the maximum number of bytes to return per payload; absent for no limit
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record FetchRequest(
        int count,
        @JsonProperty("ackmode") String ackMode,
        String encoding,
        @Nullable Integer truncate) {}
