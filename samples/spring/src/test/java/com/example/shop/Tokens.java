package com.example.shop;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import java.util.Base64;

/** Issues the tokens of users. Only the one of {@code organizer} has the scope {@code office}. */
final class Tokens {
    private final RSAKey key;

    Tokens() throws JOSEException {
        key = new RSAKeyGenerator(2048).generate();
    }

    String publicKey() throws JOSEException {
        var text = Base64.getEncoder().encodeToString(key.toPublicKey().getEncoded());
        return "-----BEGIN PUBLIC KEY-----\n" + text + "\n-----END PUBLIC KEY-----\n";
    }

    String of(String user) {
        var claims =
                new JWTClaimsSet.Builder().subject(user).claim("scope", user.equals("organizer") ? "office" : "shop");
        var token = new SignedJWT(new JWSHeader(JWSAlgorithm.RS256), claims.build());
        try {
            token.sign(new RSASSASigner(key));
        } catch (JOSEException failure) {
            throw new IllegalStateException(failure);
        }
        return token.serialize();
    }
}
