package io.leveret.admin.web;

import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import org.apache.coyote.Processor;
import org.apache.coyote.Response;
import org.apache.coyote.http11.Http11NioProtocol;
import org.apache.coyote.http11.Http11OutputBuffer;
import org.apache.coyote.http11.Http11Processor;
import org.apache.coyote.http11.OutputFilter;
import org.springframework.http.HttpStatus;

/**
 * Tomcat's HTTP/1.1, with words after the status: {@code 204 No Content}. Scripts and Go clients of RabbitMQ compare them.
 * Tomcat has no setting for this, so a private field is replaced. Tomcat makes this class by its name.
 */
public final class ReasonPhrases extends Http11NioProtocol {
    private static final String LINE_END = "\r\n";

    @Override
    protected Processor createProcessor() {
        Processor processor = super.createProcessor();
        Response response = processor.getRequest().getResponse();
        Http11OutputBuffer worded = new WordedOutput(response, getMaxHttpResponseHeaderSize());
        try {
            Field output = Http11Processor.class.getDeclaredField("outputBuffer");
            output.setAccessible(true);
            for (OutputFilter each : ((Http11OutputBuffer) output.get(processor)).getFilters()) {
                worded.addFilter(each);
            }
            output.set(processor, worded);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this version of Tomcat writes its status line in another way", e);
        }
        response.setOutputBuffer(worded);
        return processor;
    }

    private static final class WordedOutput extends Http11OutputBuffer {
        WordedOutput(Response response, int headerBytesMax) {
            super(response, headerBytesMax);
        }

        @Override
        public void sendStatus(int status) {
            super.sendStatus(status);
            HttpStatus known = HttpStatus.resolve(status);
            if (known != null) {
                headerBuffer.position(headerBuffer.position() - LINE_END.length());
                write((known.getReasonPhrase() + LINE_END).getBytes(StandardCharsets.US_ASCII));
            }
        }
    }
}
