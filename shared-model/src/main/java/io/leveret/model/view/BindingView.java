package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * A binding.
 *
 * @param source the source exchange; empty for the default exchange
 * @param vhost the name of the vhost
 * @param destination the name of the destination queue or exchange
 * @param destinationType {@code queue} or {@code exchange}
 * @param routingKey the binding key
 * @param arguments the binding's arguments
 * @param propertiesKey identifies the binding among those with the same source and destination. It is the form-encoded
 *     routing key, followed by {@code ~} and a hash of the arguments if there are any; just {@code ~} if there is
 *     neither
 */
public record BindingView(
        String source,
        String vhost,
        String destination,
        @JsonProperty("destination_type") String destinationType,
        @JsonProperty("routing_key") String routingKey,
        Map<String, Object> arguments,
        @JsonProperty("properties_key") String propertiesKey)
        implements VhostScoped {

    public static final String TO_QUEUE = "queue";
    public static final String TO_EXCHANGE = "exchange";

    private static final String HASH_SEPARATOR = "~";

    /** Returns the properties key of a binding with the given routing key and arguments. */
    public static String propertiesKey(String routingKey, Map<String, Object> arguments) {
        if (arguments.isEmpty()) {
            return routingKey.isEmpty() ? HASH_SEPARATOR : encode(routingKey);
        }
        return encode(routingKey) + HASH_SEPARATOR + hash(arguments);
    }

    /** Returns whether a URL path segment identifies this binding. Accepts an encoded or unencoded routing key. */
    public boolean isNamedBy(String segment) {
        if (segment.equals(propertiesKey) || (arguments.isEmpty() && segment.equals(routingKey))) {
            return true;
        }
        int index = segment.lastIndexOf(HASH_SEPARATOR);
        String key = index < 0 ? segment : segment.substring(0, index);
        String hash = index < 0 ? "" : segment.substring(index + 1);
        boolean isHashEqual = hash.equals(arguments.isEmpty() ? "" : hash(arguments));
        return isHashEqual && (key.equals(routingKey) || decode(key).equals(routingKey));
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace(HASH_SEPARATOR, "%7E");
    }

    private static String decode(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return text;
        }
    }

    private static String hash(Map<String, Object> arguments) {
        CRC32C crc = new CRC32C();
        crc.update(new TreeMap<>(arguments).toString().getBytes(StandardCharsets.UTF_8));
        int value = (int) crc.getValue();
        byte[] bytes = {(byte) (value >>> 24), (byte) (value >>> 16), (byte) (value >>> 8), (byte) value};
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
