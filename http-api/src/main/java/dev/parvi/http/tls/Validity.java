package dev.parvi.http.tls;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The time in which the certificates of a file can be used. */
public record Validity(Path file, Instant start, Instant expiry) {
    private static final Duration NOTICE_MAX = Duration.ofDays(14);
    /** cert-manager and ACME clients renew a certificate when a third of its time is left. */
    private static final int NOTICE_DIVISOR = 5;

    /** Returns that of the first certificate of a chain to expire. */
    static Optional<Validity> ofChain(Path file, List<X509Certificate> chain) {
        return chain.stream()
                .min(Comparator.comparing(X509Certificate::getNotAfter))
                .map(first -> of(file, first));
    }

    /** Returns that of the authority of the chain. A file may also have its predecessors and successors, and those of others. */
    static Optional<Validity> ofAuthority(Path file, List<X509Certificate> authorities, List<X509Certificate> chain) {
        var now = Instant.now();
        return authorities.stream()
                .max(Comparator.comparing(
                                (X509Certificate each) -> chain.stream().anyMatch(issued -> isIssuer(each, issued)))
                        .thenComparing(each -> of(file, each).includes(now))
                        .thenComparing(X509Certificate::getNotAfter))
                .map(authority -> of(file, authority));
    }

    /** A successor may have the same name. */
    private static boolean isIssuer(X509Certificate authority, X509Certificate issued) {
        if (!issued.getIssuerX500Principal().equals(authority.getSubjectX500Principal())) return false;
        try {
            issued.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException otherKey) {
            return false;
        }
    }

    private static Validity of(Path file, X509Certificate certificate) {
        return new Validity(
                file,
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
    }

    public boolean includes(Instant time) {
        return !time.isBefore(start) && !time.isAfter(expiry);
    }

    /** Returns whether the renewal is overdue. The alert ParviCertificateExpires has the same rule. */
    public boolean endsSoon(Instant now) {
        var left = Duration.between(now, expiry);
        return left.compareTo(NOTICE_MAX) < 0
                && left.compareTo(Duration.between(start, expiry).dividedBy(NOTICE_DIVISOR)) < 0;
    }

    @Override
    public String toString() {
        return file + " is valid only from " + start + " until " + expiry;
    }
}
