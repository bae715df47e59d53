package io.leveret.node.control.http;

import io.leveret.model.ShortString;
import io.leveret.model.json.LenientJson;
import io.leveret.node.broker.message.FieldTableCodec;
import io.leveret.node.runtime.HeapBudget;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Validates a JSON body before it is parsed into a tree. Rejects numbers, names and nesting depths that AMQP cannot
 * represent, and bodies too large for the heap. Deterministic.
 */
final class BodyLimits {
    /** Estimated heap usage per JSON token while definitions are being imported. */
    private static final int HEAP_BYTES_PER_TOKEN = 100;

    private BodyLimits() {}

    /** @param isDefinitions whether the body is a definitions file, in which arguments are nested more deeply */
    static void check(byte[] body, boolean isDefinitions, long heapBytes) {
        int maxDepth = isDefinitions ? LenientJson.DEPTH_MAX : FieldTableCodec.MAX_DEPTH;
        long tokens = 0;
        try (JsonParser parser = Json.MAPPER.createParser(body)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                check(token, parser);
                if (parser.streamReadContext().getNestingDepth() > maxDepth) {
                    throw ControlApiException.badRequest(
                            "not_json: objects and lists are nested more than " + maxDepth + " deep");
                }
                tokens++;
            }
        } catch (JacksonException e) {
            throw ControlApiException.badRequest("not_json");
        }
        long requiredBytes = tokens * HEAP_BYTES_PER_TOKEN;
        long budgetBytes = HeapBudget.DEFINITIONS.bytesFor(heapBytes);
        if (requiredBytes > budgetBytes) {
            throw new ControlApiException(
                    413,
                    "too_large",
                    "the request body needs a node with a heap of "
                            + ((requiredBytes * (heapBytes / budgetBytes)) >> 20)
                            + " MiB, and this one has " + (heapBytes >> 20)
                            + ". Send it in parts, or raise -Xmx in LEVERET_JAVA_OPTS");
        }
    }

    private static void check(JsonToken token, JsonParser parser) {
        boolean isTooLarge = token == JsonToken.VALUE_NUMBER_INT
                ? parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER
                : token == JsonToken.VALUE_NUMBER_FLOAT && Double.isInfinite(parser.getDoubleValue());
        if (isTooLarge) {
            throw ControlApiException.badRequest("the number at " + jsonPointer(parser) + " does not fit into 64 bits");
        }
        if (token == JsonToken.PROPERTY_NAME && !ShortString.fits(parser.currentName())) {
            throw ControlApiException.badRequest(
                    "a name is longer than " + ShortString.BYTES_MAX + " bytes, at " + jsonPointer(parser));
        }
    }

    private static String jsonPointer(JsonParser parser) {
        return parser.streamReadContext().pathAsPointer().toString();
    }
}
