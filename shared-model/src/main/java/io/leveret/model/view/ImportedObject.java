package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What an import does with one object of a definitions file.
 *
 * @param place where the object is in the file, such as {@code queues[3]}
 * @param vhost null for objects of the whole cluster
 * @param notes the reason for the result, and what else to know
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ImportedObject(String place, @Nullable String vhost, String name, Result result, List<String> notes) {
    /** The results, from the least to the most remarkable one. */
    public enum Result {
        /** It is there already. */
        UNCHANGED,
        /** It replaces an object of its name. */
        UPDATED,
        /** It is made as written. */
        CREATED,
        /** It is made, but not as written. */
        CHANGED,
        /** It is not made; the rest of the file is. */
        SKIPPED,
        /** It is wrong, so nothing of the file is made. */
        REFUSED;

        /** As reports write it. */
        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** One line for people. */
    public String line() {
        return place + (name.isEmpty() ? "" : " '" + name + "'") + (vhost == null ? "" : " in vhost '" + vhost + "'")
                + ": " + result.word() + (notes.isEmpty() ? "" : ": " + String.join("; ", notes));
    }
}
