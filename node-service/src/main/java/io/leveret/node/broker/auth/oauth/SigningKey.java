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
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.crypto.params.AsymmetricKeyParameter;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.params.RSAKeyParameters;
import org.bouncycastle.crypto.params.RSAPrivateCrtKeyParameters;
import org.bouncycastle.crypto.util.PrivateKeyFactory;
import org.bouncycastle.crypto.util.SubjectPublicKeyInfoFactory;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.jspecify.annotations.Nullable;

/**
 * A key that verifies tokens. Its type determines the algorithms that it supports, so a public key is never used as an
 * HMAC secret. The factory methods throw {@link IllegalArgumentException}, whose message contains no key material.
 * Deterministic.
 */
public final class SigningKey {
    public static final List<String> ALGORITHMS = List.of(
            "RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "HS256", "HS384", "HS512",
            "EdDSA", "Ed25519", "Ed448");

    private final Key key;
    /** The only algorithm that the key may be used with; null if the key does not specify one. */
    private final @Nullable String requiredAlgorithm;

    private SigningKey(Key key, @Nullable String requiredAlgorithm) {
        this.key = key;
        this.requiredAlgorithm = requiredAlgorithm;
    }

    /** Parses a JWK, or a PEM-encoded key or certificate. Only the public part of a private key is kept. */
    public static SigningKey parse(String text) {
        try {
            return text.strip().startsWith("{")
                    ? ofJwk(JSONObjectUtils.parse(text))
                    : new SigningKey(parsePem(text), null);
        } catch (ParseException e) {
            throw new IllegalArgumentException("the JWK is not valid JSON");
        }
    }

    private static PublicKey parsePem(String text) {
        // Strip trailing spaces, and the indentation that PEM text often has in advanced.config.
        try (PEMParser parser = new PEMParser(new StringReader(text.replaceAll("(?m)^\\h+|\\h+$", "")))) {
            for (Object pem = parser.readObject(); pem != null; pem = parser.readObject()) {
                SubjectPublicKeyInfo keyInfo = publicKeyOf(pem);
                if (keyInfo != null) {
                    return new JcaPEMKeyConverter().getPublicKey(keyInfo);
                }
            }
        } catch (IOException | IllegalArgumentException | IllegalStateException e) {
            // Fall through to the exception below.
        }
        throw new IllegalArgumentException("expected a public key or a certificate in PEM, or a JWK");
    }

    private static @Nullable SubjectPublicKeyInfo publicKeyOf(Object pem) throws IOException {
        if (pem instanceof X509CertificateHolder certificate) {
            return certificate.getSubjectPublicKeyInfo();
        } else if (pem instanceof PEMKeyPair pair) {
            return pair.getPublicKeyInfo();
        } else if (pem instanceof PrivateKeyInfo privateKey) {
            AsymmetricKeyParameter publicKey = derivePublicKey(PrivateKeyFactory.createKey(privateKey));
            return publicKey == null ? null : SubjectPublicKeyInfoFactory.createSubjectPublicKeyInfo(publicKey);
        }
        return pem instanceof SubjectPublicKeyInfo keyInfo ? keyInfo : null;
    }

    private static @Nullable AsymmetricKeyParameter derivePublicKey(AsymmetricKeyParameter privateKey) {
        if (privateKey instanceof RSAPrivateCrtKeyParameters rsa) {
            return new RSAKeyParameters(false, rsa.getModulus(), rsa.getPublicExponent());
        } else if (privateKey instanceof ECPrivateKeyParameters ec) {
            return new ECPublicKeyParameters(ec.getParameters().getG().multiply(ec.getD()), ec.getParameters());
        }
        return privateKey instanceof Ed25519PrivateKeyParameters edwards ? edwards.generatePublicKey() : null;
    }

    /** Parses a JWK. Reads only the fields that define the key, as providers add others that strict parsers reject. */
    public static SigningKey ofJwk(Map<?, ?> jwk) {
        String requiredAlgorithm = jwk.get("alg") instanceof String name && ALGORITHMS.contains(name) ? name : null;
        try {
            return new SigningKey(parseKey(jwk), requiredAlgorithm);
        } catch (JOSEException | IOException | IllegalStateException e) {
            throw new IllegalArgumentException("the JWK has no valid key");
        }
    }

    private static Key parseKey(Map<?, ?> jwk) throws JOSEException, IOException {
        return switch (stringField(jwk, "kty")) {
            case "RSA" ->
                new RSAKey.Builder(base64Field(jwk, "n"), base64Field(jwk, "e"))
                        .build()
                        .toRSAPublicKey();
            case "EC" ->
                new ECKey.Builder(Curve.parse(stringField(jwk, "crv")), base64Field(jwk, "x"), base64Field(jwk, "y"))
                        .build()
                        .toECPublicKey();
            case "OKP" ->
                edwardsKey(stringField(jwk, "crv"), base64Field(jwk, "x").decode());
            case "oct" -> new SecretKeySpec(base64Field(jwk, "k").decode(), "HMAC");
            // The key type used by Cloud Foundry's UAA.
            case "MAC" -> new SecretKeySpec(stringField(jwk, "value").getBytes(StandardCharsets.UTF_8), "HMAC");
            default -> throw new IllegalArgumentException("the JWK's kty is not RSA, EC, OKP, oct or MAC");
        };
    }

    private static Key edwardsKey(String curve, byte[] point) throws IOException {
        AlgorithmIdentifier algorithm = new AlgorithmIdentifier(
                switch (curve) {
                    case "Ed25519" -> EdECObjectIdentifiers.id_Ed25519;
                    case "Ed448" -> EdECObjectIdentifiers.id_Ed448;
                    default -> throw new IllegalArgumentException("the JWK's crv is not Ed25519 or Ed448");
                });
        return new JcaPEMKeyConverter().getPublicKey(new SubjectPublicKeyInfo(algorithm, point));
    }

    private static String stringField(Map<?, ?> jwk, String field) {
        if (jwk.get(field) instanceof String text && !text.isEmpty()) {
            return text;
        }
        throw new IllegalArgumentException("the JWK has no field " + field);
    }

    private static Base64URL base64Field(Map<?, ?> jwk, String field) {
        return new Base64URL(stringField(jwk, field));
    }

    boolean isSymmetric() {
        return !(key instanceof PublicKey);
    }

    /** @param algorithm one of {@link #ALGORITHMS} */
    boolean supports(String algorithm) {
        boolean matchesKeyType = switch (algorithm.substring(0, 2)) {
            case "RS", "PS" -> key instanceof RSAPublicKey;
            case "ES" -> key instanceof ECPublicKey;
            case "HS" -> isSymmetric();
            default -> key instanceof EdECPublicKey;
        };
        return matchesKeyType && (requiredAlgorithm == null || requiredAlgorithm.equals(algorithm));
    }

    /** Verifies the signature of a token, whose algorithm must be one that this key {@link #supports}. */
    boolean verifySignature(JWSObject token) {
        byte[] signature = token.getSignature().decode();
        try {
            if (key instanceof RSAPublicKey rsa) {
                return token.verify(new RSASSAVerifier(rsa));
            } else if (key instanceof ECPublicKey ec) {
                return token.verify(new ECDSAVerifier(ec));
            } else if (key instanceof EdECPublicKey edwardsKey) {
                // Use the JDK, because Nimbus would need an additional library for EdDSA.
                Signature verifier = Signature.getInstance("EdDSA");
                verifier.initVerify(edwardsKey);
                verifier.update(token.getSigningInput());
                return verifier.verify(signature);
            }
            // Use the JDK for HMAC, because Nimbus rejects the short secrets that RabbitMQ accepts.
            Mac mac = Mac.getInstance(token.getHeader().getAlgorithm().getName().replace("HS", "HmacSHA"));
            mac.init(key);
            return MessageDigest.isEqual(mac.doFinal(token.getSigningInput()), signature);
        } catch (JOSEException | GeneralSecurityException e) {
            return false;
        }
    }
}
