package io.leveret.admin.sso;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import java.text.ParseException;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/** Verifies an ID token's signature, and leaves its claims to Spring. Unlike Nimbus, it accepts a repeated claim. */
final class IdTokenProcessor extends DefaultJWTProcessor<SecurityContext> {
    IdTokenProcessor(JWKSource<SecurityContext> keys) {
        setJWSKeySelector(new JWSVerificationKeySelector<>(JWSAlgorithm.Family.SIGNATURE, keys));
        setJWSTypeVerifier((type, context) -> {});
        setJWTClaimsSetVerifier((claims, context) -> {});
    }

    @Override
    protected JWTClaimsSet extractJWTClaimsSet(JWT token) throws BadJWTException {
        if (!(token instanceof JWSObject signed)) {
            throw new BadJWTException("the ID token is not signed");
        }
        try {
            Map<String, Object> claims =
                    JsonMapper.shared().readValue(signed.getPayload().toString(), new TypeReference<>() {});
            return JWTClaimsSet.parse(claims == null ? Map.of() : claims);
        } catch (JacksonException | ParseException e) {
            throw new BadJWTException("the ID token's claims are malformed", e);
        }
    }
}
