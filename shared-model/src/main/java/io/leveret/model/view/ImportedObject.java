package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The import result for one object of a definitions file.
 *
 * @param place the object's position in the file, such as {@code queues[3]}
 * @param vhost the object's vhost; absent for cluster-wide objects
 * @param name the object's name
 * @param result what the import does with it: {@link Result}
 * @param notes the reason for the result, and any further remarks
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ImportedObject(String place, @Nullable String vhost, String name, Result result, List<String> notes) {
    /** The possible results, in increasing order of severity. */
    public enum Result {
        /** The object already exists. */
        UNCHANGED,
        /** The object replaces an existing one with the same name. */
        UPDATED,
        /** The object is created as specified. */
        CREATED,
        /** The object is created with modifications. */
        CHANGED,
        /** The object is skipped, but the rest of the file is imported. */
        SKIPPED,
        /** The object is invalid, so nothing in the file is imported. */
        REFUSED;

        /** Returns the name used in reports. */
        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Formats the result as one human-readable line. */
    public String line() {
        return place + (name.isEmpty() ? "" : " '" + name + "'") + (vhost == null ? "" : " in vhost '" + vhost + "'")
                + ": " + result.word() + (notes.isEmpty() ? "" : ": " + String.join("; ", notes));
    }
}
