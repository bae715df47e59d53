package io.leveret.admin.web.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.admin.security.RequestBodyLimiter;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockFilterChain;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;

class JsonRequestFilterTest {
    private final MockHttpServletResponse response = new MockHttpServletResponse();
    private final MockFilterChain chain = new MockFilterChain();

    private InputStream body(int bytes, boolean isAnnounced) throws Exception {
        MockHttpServletRequest request = new MockHttpServletRequest("POST", "/api/definitions") {
            @Override
            public long getContentLengthLong() {
                return isAnnounced ? super.getContentLengthLong() : -1;
            }
        };
        request.setContent(new byte[bytes]);
        new JsonRequestFilter(new RequestBodyLimiter(1L << 30, Duration.ZERO)).doFilter(request, response, chain);
        return chain.getRequest() == null
                ? InputStream.nullInputStream()
                : chain.getRequest().getInputStream();
    }

    @Test
    void aBodyWithinTheLimitIsRead() throws Exception {
        assertThat(body(JsonRequestFilter.MAX_DEFINITIONS_BYTES, true).readAllBytes())
                .hasSize(JsonRequestFilter.MAX_DEFINITIONS_BYTES);
    }

    @Test
    void aLargerBodyIsRefusedBeforeItIsRead() throws Exception {
        assertThat(body(JsonRequestFilter.MAX_DEFINITIONS_BYTES + 1, true).readAllBytes())
                .isEmpty();
        assertThat(response.getStatus()).isEqualTo(413);
    }

    @Test
    void aLargerBodyOfUnknownLengthIsReadUpToTheLimit() throws Exception {
        InputStream body = body(JsonRequestFilter.MAX_DEFINITIONS_BYTES + 1, false);
        assertThatThrownBy(body::readAllBytes).isInstanceOf(IOException.class);
    }
}
