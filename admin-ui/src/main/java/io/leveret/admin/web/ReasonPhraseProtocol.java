package io.leveret.admin.web;

import io.leveret.model.server.AnyHostName;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import org.apache.coyote.Processor;
import org.apache.coyote.Response;
import org.apache.coyote.http11.Http11OutputBuffer;
import org.apache.coyote.http11.Http11Processor;
import org.apache.coyote.http11.OutputFilter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpStatus;
import org.springframework.util.ReflectionUtils;

/**
 * Extends Tomcat's HTTP/1.1 protocol to send a reason phrase in the status line: {@code 204 No Content}. Scripts and
 * RabbitMQ's Go clients rely on it. Tomcat has no setting for this, so a private field is replaced. If a later Tomcat
 * lacks that field, a warning is logged, the phrases are omitted, and {@code ReasonPhraseProtocolTest} fails.
 */
public final class ReasonPhraseProtocol extends AnyHostName {
    private static final String LINE_END = "\r\n";

    private static final Logger LOG = LoggerFactory.getLogger(ReasonPhraseProtocol.class);

    private final @Nullable Field bufferField;

    /** Tomcat calls this by reflection. */
    public ReasonPhraseProtocol() {
        this("outputBuffer");
    }

    ReasonPhraseProtocol(String field) {
        bufferField = findField(field);
    }

    private static @Nullable Field findField(String name) {
        Field field = ReflectionUtils.findField(Http11Processor.class, name, Http11OutputBuffer.class);
        if (field == null || !field.trySetAccessible()) {
            LOG.warn(
                    "Status lines have no reason phrase, because this Tomcat has no accessible field Http11Processor.{}",
                    name);
            return null;
        }
        return field;
    }

    @Override
    protected Processor createProcessor() {
        Processor processor = super.createProcessor();
        if (bufferField != null
                && ReflectionUtils.getField(bufferField, processor) instanceof Http11OutputBuffer original) {
            Response response = processor.getRequest().getResponse();
            Http11OutputBuffer replacement = new PhraseBuffer(response, getMaxHttpResponseHeaderSize());
            for (OutputFilter filter : original.getFilters()) {
                replacement.addFilter(filter);
            }
            ReflectionUtils.setField(bufferField, processor, replacement);
            response.setOutputBuffer(replacement);
        }
        return processor;
    }

    private static final class PhraseBuffer extends Http11OutputBuffer {
        PhraseBuffer(Response response, int maxHeaderBytes) {
            super(response, maxHeaderBytes);
        }

        @Override
        public void sendStatus(int status) {
            super.sendStatus(status);
            HttpStatus httpStatus = HttpStatus.resolve(status);
            if (httpStatus != null) {
                headerBuffer.position(headerBuffer.position() - LINE_END.length());
                write((httpStatus.getReasonPhrase() + LINE_END).getBytes(StandardCharsets.US_ASCII));
            }
        }
    }
}
