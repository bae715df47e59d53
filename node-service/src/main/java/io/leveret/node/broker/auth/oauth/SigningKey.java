package io.leveret.node.broker.auth.oauth;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jose.util.JSONObjectUtils;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.text.ParseException;
import java.util.List;
import java.util.Map;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.asn1.edec.EdECObjectIdentifiers;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.jspecify.annotations.Nullable;

/**
 * A key that verifies tokens. Its type decides which algorithms it takes, so a public key is never the secret of an HMAC.
 * The factories throw {@link IllegalArgumentException}, with a message that has no part of the key. Pure.
 */
public final class SigningKey {
    public static final List<String> ALGORITHMS = List.of(
            "RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "HS256", "HS384", "HS512",
            "EdDSA", "Ed25519", "Ed448");

    private final Key key;
    /** The only algorithm that the key is meant for, if it names one. */
    private final @Nullable String only;

    private SigningKey(Key key, @Nullable String only) {
        this.key = key;
        this.only = only;
    }

    /** Reads a JWK, or a public key or certificate in PEM. */
    public static SigningKey parse(String text) {
        try {
            return text.strip().startsWith("{") ? ofJwk(JSONObjectUtils.parse(text)) : new SigningKey(pem(text), null);
        } catch (ParseException e) {
            throw new IllegalArgumentException("the JWK is not valid JSON");
        }
    }

    private static PublicKey pem(String text) {
        // In advanced.config the lines are often indented.
        try (PEMParser parser = new PEMParser(new StringReader(text.replaceAll("(?m)^\\h+", "")))) {
            Object read = parser.readObject();
            if ((read instanceof X509CertificateHolder certificate ? certificate.getSubjectPublicKeyInfo() : read)
                    instanceof SubjectPublicKeyInfo found) {
                return new JcaPEMKeyConverter().getPublicKey(found);
            }
        } catch (IOException | IllegalArgumentException | IllegalStateException invalid) {
            // Refused below.
        }
        throw new IllegalArgumentException("expected a public key or a certificate in PEM, or a JWK");
    }

    /** Reads only the fields that make the key, because providers add others that a strict parser refuses. */
    public static SigningKey ofJwk(Map<?, ?> jwk) {
        String only = jwk.get("alg") instanceof String name && ALGORITHMS.contains(name) ? name : null;
        try {
            return new SigningKey(key(jwk), only);
        } catch (JOSEException | IOException | IllegalStateException e) {
            throw new IllegalArgumentException("the JWK has no valid key");
        }
    }

    private static Key key(Map<?, ?> jwk) throws JOSEException, IOException {
        return switch (text(jwk, "kty")) {
            case "RSA" ->
                new RSAKey.Builder(bytes(jwk, "n"), bytes(jwk, "e")).build().toRSAPublicKey();
            case "EC" ->
                new ECKey.Builder(Curve.parse(text(jwk, "crv")), bytes(jwk, "x"), bytes(jwk, "y"))
                        .build()
                        .toECPublicKey();
            case "OKP" -> edwards(text(jwk, "crv"), bytes(jwk, "x").decode());
            case "oct" -> new SecretKeySpec(bytes(jwk, "k").decode(), "HMAC");
            // The form of Cloud Foundry's UAA.
            case "MAC" -> new SecretKeySpec(text(jwk, "value").getBytes(StandardCharsets.UTF_8), "HMAC");
            default -> throw new IllegalArgumentException("the JWK's kty is not RSA, EC, OKP, oct or MAC");
        };
    }

    private static Key edwards(String curve, byte[] point) throws IOException {
        AlgorithmIdentifier algorithm = new AlgorithmIdentifier(
                switch (curve) {
                    case "Ed25519" -> EdECObjectIdentifiers.id_Ed25519;
                    case "Ed448" -> EdECObjectIdentifiers.id_Ed448;
                    default -> throw new IllegalArgumentException("the JWK's crv is not Ed25519 or Ed448");
                });
        return new JcaPEMKeyConverter().getPublicKey(new SubjectPublicKeyInfo(algorithm, point));
    }

    private static String text(Map<?, ?> jwk, String field) {
        if (jwk.get(field) instanceof String text && !text.isEmpty()) {
            return text;
        }
        throw new IllegalArgumentException("the JWK has no field " + field);
    }

    private static Base64URL bytes(Map<?, ?> jwk, String field) {
        return new Base64URL(text(jwk, field));
    }

    boolean isSymmetric() {
        return !(key instanceof PublicKey);
    }

    /** @param algorithm one of {@link #ALGORITHMS} */
    boolean takes(String algorithm) {
        boolean fits = switch (algorithm.substring(0, 2)) {
            case "RS", "PS" -> key instanceof RSAPublicKey;
            case "ES" -> key instanceof ECPublicKey;
            case "HS" -> isSymmetric();
            default -> key instanceof EdECPublicKey;
        };
        return fits && (only == null || only.equals(algorithm));
    }

    /** @param token with an algorithm that this key {@link #takes} */
    boolean hasSigned(JWSObject token) {
        byte[] signature = token.getSignature().decode();
        try {
            if (key instanceof RSAPublicKey rsa) {
                return token.verify(new RSASSAVerifier(rsa));
            } else if (key instanceof ECPublicKey ec) {
                return token.verify(new ECDSAVerifier(ec));
            } else if (key instanceof EdECPublicKey edwards) {
                // Nimbus needs another library for this.
                Signature verifier = Signature.getInstance("EdDSA");
                verifier.initVerify(edwards);
                verifier.update(token.getSigningInput());
                return verifier.verify(signature);
            }
            // Nimbus refuses the short secrets that RabbitMQ takes.
            Mac mac = Mac.getInstance(token.getHeader().getAlgorithm().getName().replace("HS", "HmacSHA"));
            mac.init(key);
            return MessageDigest.isEqual(mac.doFinal(token.getSigningInput()), signature);
        } catch (JOSEException | GeneralSecurityException malformed) {
            return false;
        }
    }
}
