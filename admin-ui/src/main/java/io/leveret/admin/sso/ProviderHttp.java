package io.leveret.admin.sso;

import io.leveret.admin.sso.ProviderSettings.Trust;
import io.leveret.model.Causes;
import io.leveret.model.ServerTrust;
import io.leveret.model.server.PemFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.X509TrustManager;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpRequest;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.converter.FormHttpMessageConverter;
import org.springframework.http.converter.StringHttpMessageConverter;
import org.springframework.security.oauth2.client.http.OAuth2ErrorResponseErrorHandler;
import org.springframework.security.oauth2.core.http.converter.OAuth2AccessTokenResponseHttpMessageConverter;
import org.springframework.web.client.RestClient;

/**
 * Builds the HTTP client for the identity provider, with its CA, a timeout and a size limit. Unlike the node, it cannot
 * use {@code HttpURLConnection}, which drops the Origin header and may resend a POST with a single-use token.
 */
final class ProviderHttp {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_BODY_BYTES = 1 << 20;

    private ProviderHttp() {}

    static RestClient client(ProviderSettings provider) {
        HttpClient.Builder http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(TIMEOUT);
        if (!provider.caFile().isEmpty() || provider.trust() == Trust.ANY) {
            http.sslContext(ServerTrust.createContext(loadTrustManager(provider)));
        }
        JdkClientHttpRequestFactory requestFactory = new JdkClientHttpRequestFactory(http.build());
        requestFactory.setReadTimeout(TIMEOUT);
        return RestClient.builder()
                .requestFactory(requestFactory)
                .requestInterceptor(ProviderHttp::send)
                .configureMessageConverters(converters -> converters
                        .disableDefaults()
                        .addCustomConverter(new FormHttpMessageConverter())
                        .addCustomConverter(new OAuth2AccessTokenResponseHttpMessageConverter())
                        .addCustomConverter(new StringHttpMessageConverter()))
                .defaultStatusHandler(new OAuth2ErrorResponseErrorHandler())
                .build();
    }

    private static X509TrustManager loadTrustManager(ProviderSettings provider) {
        if (provider.trust() == Trust.ANY) {
            return ServerTrust.ofVerifier(chain -> {});
        }
        try {
            List<Certificate> cas = new ArrayList<>(PemFile.readCertificates(Path.of(provider.caFile())));
            if (provider.trust() == Trust.CA_FILE_AND_JAVA) {
                cas.addAll(List.of(ServerTrust.ofCas(null).getAcceptedIssuers()));
            }
            return ServerTrust.ofCas(cas);
        } catch (IOException | GeneralSecurityException e) {
            throw new ProviderException(
                    "The admin's CA file for the identity provider: " + Causes.cannotRead(provider.caFile(), e));
        }
    }

    /** Sends a request and buffers the response. 400, 401 and 403 are passed on, as they may carry OAuth 2 errors. */
    private static ClientHttpResponse send(HttpRequest request, byte[] body, ClientHttpRequestExecution execution) {
        try (ClientHttpResponse response = execution.execute(request, body)) {
            int status = response.getStatusCode().value();
            if (status != 200 && status != 400 && status != 401 && status != 403) {
                throw unavailable("HTTP " + status + " from " + request.getURI());
            }
            byte[] data = response.getBody().readNBytes(MAX_BODY_BYTES + 1);
            if (data.length > MAX_BODY_BYTES) {
                throw unavailable("the response from " + request.getURI() + " exceeds the limit of 1 MiB");
            }
            return new BufferedResponse(
                    response.getStatusCode(), response.getHeaders(), new ByteArrayInputStream(data));
        } catch (IOException e) {
            throw unavailable(Causes.requestFailed(request.getURI(), TIMEOUT, e));
        }
    }

    static ProviderException unavailable(String reason) {
        return new ProviderException("The identity provider is unavailable: " + reason + ".");
    }

    private record BufferedResponse(HttpStatusCode status, HttpHeaders headers, InputStream body)
            implements ClientHttpResponse {
        @Override
        public HttpStatusCode getStatusCode() {
            return status;
        }

        @Override
        public String getStatusText() {
            return "";
        }

        @Override
        public HttpHeaders getHeaders() {
            return headers;
        }

        @Override
        public InputStream getBody() {
            return body;
        }

        @Override
        public void close() {
            // The connection has already been released.
        }
    }
}
