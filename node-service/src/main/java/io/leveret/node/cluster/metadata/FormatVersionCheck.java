package io.leveret.node.cluster.metadata;

import io.leveret.node.broker.message.CodecException;
import io.leveret.node.runtime.UnknownFormatException;

/** Distinguishes an unsupported format from corruption when checksummed data fails to decode. */
public final class FormatVersionCheck {
    private FormatVersionCheck() {}

    /**
     * Throws if a decoding failure means that another release wrote the data at the given location. Call this before
     * treating the failure as corruption.
     */
    public static void throwIfUnknownFormat(Object location, RuntimeException failure) throws UnknownFormatException {
        String unknownFormat = failure instanceof CodecException e ? e.unsupported() : null;
        if (unknownFormat != null) {
            throw new UnknownFormatException(location, unknownFormat);
        }
    }
}
