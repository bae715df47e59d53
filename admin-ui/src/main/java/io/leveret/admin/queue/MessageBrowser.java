package io.leveret.admin.queue;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.BrokerUnavailableException;
import io.leveret.admin.cluster.UnknownOutcomeException;
import io.leveret.model.api.MessageOperations;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.control.ApiError;
import io.leveret.model.control.MessageQuery;
import io.leveret.model.control.MoveRequest;
import io.leveret.model.view.BrowsedMessage;
import io.leveret.model.view.BrowsedMessage.BodyPart;
import io.leveret.model.view.MessagePage;
import io.leveret.model.view.MoveView;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Base64;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Component;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Reads, downloads and moves the messages of a queue, for the HTTP API and the management UI. Thread-safe. */
@Component
class MessageBrowser {
    /** Each download holds one part of a body, of a few megabytes, until its client has received that. */
    private static final int MAX_DOWNLOADS = 8;

    /** The error with which a node responds to a path that it does not know. */
    private static final String UNKNOWN_PATH = "Object Not Found";

    /** Tolerates the fields that an older node omits. */
    private static final JsonMapper JSON = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .build();

    private final BrokerQueries queries;
    private final BrokerCommands commands;
    private final Semaphore downloads = new Semaphore(MAX_DOWNLOADS);

    MessageBrowser(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    MessagePage browse(String vhost, String queue, MessageQuery query) {
        Call<MessagePage> call = MessageOperations.BROWSE.at(vhost, queue);
        return requireSupport(() -> queries.get(call.withBody(query)));
    }

    BrowsedMessage get(String vhost, String queue, String id, int truncate) {
        Call<BrowsedMessage> call =
                MessageOperations.GET.at(vhost, queue, id).with("truncate", String.valueOf(truncate));
        return requireSupport(() -> queries.get(call));
    }

    /**
     * Sends a body as an attachment. Neither its type nor its file name comes from the message, so that no publisher
     * can make a browser render it. If the message leaves the queue meanwhile, the response ends short of its length.
     */
    void download(String vhost, String queue, String id, HttpServletResponse response) {
        if (!downloads.tryAcquire()) {
            throw refusal(429, "too_many_requests", MAX_DOWNLOADS + " downloads are in progress. Try again later");
        }
        try {
            Call<?> call = MessageOperations.BODY.at(vhost, queue, id);
            BodyPart first = requireSupport(() -> readPart(call, 0));
            response.setContentType(MediaType.APPLICATION_OCTET_STREAM_VALUE);
            response.setContentLengthLong(first.size());
            response.setHeader(
                    HttpHeaders.CONTENT_DISPOSITION,
                    "attachment; filename=message-" + id.replaceAll("[^0-9-]", "") + ".bin");
            response.setHeader("X-Content-Type-Options", "nosniff");
            response.setHeader("Content-Security-Policy", "default-src 'none'; sandbox");
            response.setHeader(HttpHeaders.CACHE_CONTROL, "no-store");
            // Only a closed connection shows the client that a short response has ended.
            response.setHeader(HttpHeaders.CONNECTION, "close");
            writeBody(call, first, response);
        } finally {
            downloads.release();
        }
    }

    private void writeBody(Call<?> call, BodyPart first, HttpServletResponse response) {
        try {
            long offset = writePart(first, response);
            while (offset < first.size()) {
                offset += writePart(readPart(call, offset), response);
            }
        } catch (IOException | BrokerRefusedException | BrokerUnavailableException | UnknownOutcomeException e) {
            // The status has been sent, and an error text would become part of the file.
        }
    }

    private BodyPart readPart(Call<?> call, long offset) {
        return queries.get(call.with("offset", String.valueOf(offset)), BodyPart.class);
    }

    private static int writePart(BodyPart part, HttpServletResponse response) throws IOException {
        byte[] bytes = Base64.getDecoder().decode(part.data());
        response.getOutputStream().write(bytes);
        return bytes.length;
    }

    /** Starts a move. A dry run changes nothing, and is therefore not recorded in the history. */
    MoveView startMove(String vhost, String queue, MoveRequest request) {
        Call<MoveView> move = MessageOperations.move(vhost, queue, request);
        return requireSupport(() -> request.isDryRun()
                ? queries.get(move)
                : JSON.readValue(commands.apply(move).body(), MoveView.class));
    }

    /** Sends a request, and explains the 404 of a node that does not know its path. */
    private static <T> T requireSupport(Supplier<T> request) {
        try {
            return request.get();
        } catch (BrokerRefusedException e) {
            if (e.error().error().equals(UNKNOWN_PATH)) {
                throw refusal(
                        400,
                        "bad_request",
                        "the node runs an older release, which does not support this operation. Upgrade it first");
            }
            throw e;
        }
    }

    private static BrokerRefusedException refusal(int status, String error, String reason) {
        return new BrokerRefusedException(status, new ApiError(error, reason), "", "");
    }
}
