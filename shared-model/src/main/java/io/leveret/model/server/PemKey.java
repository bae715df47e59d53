package io.leveret.model.server;

import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.io.ApplicationResourceLoader;
import org.springframework.core.io.AbstractResource;
import org.springframework.core.io.ProtocolResolver;
import org.springframework.core.io.Resource;
import org.springframework.core.io.ResourceLoader;

/**
 * A PEM file with a private key, which may be encrypted with any scheme that OpenSSL supports. As a Spring protocol
 * resolver, it gives SSL bundles the decrypted key while they watch the original file for changes. For a file with only
 * certificates, it gives them the text as {@link PemFile} decodes it. The location is a path or a URI. Thread-safe.
 */
public record PemKey(String location, @Nullable String password) implements ProtocolResolver {
    private static final Pattern ENCRYPTED = Pattern.compile(
            "(?s)-----BEGIN (ENCRYPTED PRIVATE KEY-----|\\w+ PRIVATE KEY-----\\s+Proc-Type).*?-----END [\\w ]+-----");

    /** Reads the file and decrypts the key. Throws {@link IllegalStateException} for a missing or wrong password. */
    public String read() throws IOException {
        String text = PemFile.decode(file().getContentAsByteArray());
        Matcher matcher = ENCRYPTED.matcher(text);
        if (!matcher.find()) {
            return text;
        }
        if (password == null || password.isEmpty()) {
            throw new IllegalStateException("the key in " + location + " is encrypted. Set its password");
        }
        String decrypted = KeyDecryptor.decrypt(matcher.group(), password)
                .orElseThrow(() ->
                        new IllegalStateException("cannot decrypt the key in " + location + ". Check its password"));
        return text.substring(0, matcher.start()) + decrypted + text.substring(matcher.end());
    }

    private Resource file() {
        return ApplicationResourceLoader.get().getResource(location);
    }

    @Override
    public @Nullable Resource resolve(String requestedLocation, ResourceLoader loader) {
        if (!requestedLocation.equals(location)) {
            return null;
        }
        return new AbstractResource() {
            @Override
            public InputStream getInputStream() throws IOException {
                return new ByteArrayInputStream(read().getBytes(StandardCharsets.UTF_8));
            }

            @Override
            public boolean isFile() {
                return file().isFile();
            }

            @Override
            public File getFile() throws IOException {
                return file().getFile();
            }

            @Override
            public String getDescription() {
                return location;
            }
        };
    }

    /** Returns only the location, so that the password is never logged. */
    @Override
    public String toString() {
        return location;
    }
}
