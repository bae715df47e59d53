package io.leveret.model.control;

import io.leveret.model.PercentEncoding;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The client of the control API, for nodes, the admin and the CLI. It signs each request ({@link ControlSignature}), and
 * sends it once more if the node has restarted or is new to this client ({@link Receivers}).
 *
 * <p>Any thread. Bound: one name for each address.
 */
public final class SignedClient {
    private static final int NONCE_BYTES = 18;

    private final ControlSignature signature;
    private final LongSupplier epochMillis;
    private final Consumer<byte[]> randomBytes;
    private final Receivers receivers = new Receivers();

    /** Sends a request as it is, and waits for the response. */
    @FunctionalInterface
    public interface Transport {
        ControlResponse send(ControlRequest request) throws IOException;
    }

    /** Sends a request as it is, without blocking. */
    @FunctionalInterface
    public interface AsyncTransport {
        CompletableFuture<ControlResponse> sendAsync(ControlRequest request);
    }

    /** @param randomBytes fills an array with bytes that nobody can guess */
    public SignedClient(ControlSignature signature, LongSupplier epochMillis, Consumer<byte[]> randomBytes) {
        this.signature = signature;
        this.epochMillis = epochMillis;
        this.randomBytes = randomBytes;
    }

    public ControlResponse send(ControlRequest request, Transport transport) throws IOException {
        ControlResponse response = transport.send(signed(request));
        return isMisdirected(request, response) ? transport.send(signed(request)) : response;
    }

    public CompletableFuture<ControlResponse> sendAsync(ControlRequest request, AsyncTransport transport) {
        return transport
                .sendAsync(signed(request))
                .thenCompose(response -> isMisdirected(request, response)
                        ? transport.sendAsync(signed(request))
                        : CompletableFuture.completedFuture(response));
    }

    private boolean isMisdirected(ControlRequest request, ControlResponse response) {
        return receivers.isMisdirected(request.address(), response.status(), response.header(Receivers.HEADER));
    }

    private ControlRequest signed(ControlRequest request) {
        byte[] random = new byte[NONCE_BYTES];
        randomBytes.accept(random);
        ControlSignature.Request signed = new ControlSignature.Request(
                request.method(),
                request.target(),
                PercentEncoding.encode(request.user()),
                Long.toString(epochMillis.getAsLong()),
                receivers.nonce(request.address(), random));
        String digest = ControlSignature.digest(request.body());
        Map<String, String> headers = new LinkedHashMap<>(request.headers());
        headers.put("Content-Type", "application/json");
        headers.put(ControlVersion.HEADER, String.valueOf(ControlVersion.CURRENT));
        headers.put(ControlSignature.TIME_HEADER, signed.millis());
        headers.put(ControlSignature.NONCE_HEADER, signed.nonce());
        headers.put(ControlSignature.BODY_HEADER, digest);
        headers.put(ControlSignature.SIGNATURE_HEADER, signature.sign(signed, digest));
        if (!signed.user().isEmpty()) {
            headers.put(ControlSignature.USER_HEADER, signed.user());
        }
        return request.withHeaders(headers);
    }
}
