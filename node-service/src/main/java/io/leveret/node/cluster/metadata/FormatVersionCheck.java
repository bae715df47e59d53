package io.leveret.node.cluster.metadata;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.runtime.UnknownFormatException;

/** Tells an unknown format from damage, for whoever reads stored bytes behind a checksum. */
public final class FormatVersionCheck {
    private FormatVersionCheck() {}

    /**
     * Call it before anything treats a failure to decode as damage.
     *
     * @param location where the bytes are
     * @throws UnknownFormatException when another release has written them
     */
    public static void throwIfUnknownFormat(Object location, RuntimeException failure) throws UnknownFormatException {
        String unknownFormat = failure instanceof CodecException codecException ? codecException.unknown() : null;
        if (unknownFormat != null) {
            throw new UnknownFormatException(location, unknownFormat);
        }
    }
}
