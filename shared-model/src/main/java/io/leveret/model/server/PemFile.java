package io.leveret.model.server;

import io.leveret.model.Causes;
import io.leveret.model.TextFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.Collection;
import java.util.stream.Collectors;
import org.springframework.boot.ssl.pem.PemContent;

/** Reads certificate files in any form that {@link TextFile} supports, and with spaces around lines. Thread-safe. */
public final class PemFile {

    private PemFile() {}

    /**
     * Returns the PEM text.
     *
     * @throws IllegalStateException if the file is unreadable, or has other text, which Spring would take for a path
     */
    public static String read(Path file) {
        try {
            String text = decode(TextFile.readBytes(file));
            if (PemContent.isPresentInText(text)) {
                return text;
            }
        } catch (IOException e) {
            throw new IllegalStateException(Causes.cannotRead(file, e));
        }
        throw new IllegalStateException("cannot read " + file + ": it is not a PEM file, with BEGIN and END lines");
    }

    /** Returns the certificates in a PEM, DER or PKCS #7 file. A key in a PEM file is skipped. */
    public static Collection<? extends Certificate> readCertificates(Path file)
            throws IOException, CertificateException {
        byte[] bytes = TextFile.readBytes(file);
        String text = decode(bytes);
        if (!text.contains("-----BEGIN CERTIFICATE-----")) {
            return CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(bytes));
        }
        try {
            return PemContent.of(text).getCertificates();
        } catch (IllegalStateException | IllegalArgumentException e) {
            throw new CertificateException(e.getMessage(), e);
        }
    }

    static String decode(byte[] bytes) {
        return TextFile.decode(bytes)
                .replace('\u00a0', ' ')
                .lines()
                .map(String::strip)
                .collect(Collectors.joining("\n", "", "\n"));
    }
}
