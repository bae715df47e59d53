package io.leveret.node.control.problems;

import io.leveret.model.NodeName;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.problem.ProblemSeverity;
import io.leveret.node.broker.diagnosis.DiagnosisFormat;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.tls.CertificateInUse;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Reports the certificates of this node that expire soon or have expired. It checks those that are loaded, so a renewal
 * that the node could not load does not hide the problem.
 *
 * @param isClusterTls whether the other nodes verify this one, too
 */
public record CertificateProblems(
        NodeName node, Supplier<List<CertificateInUse>> certificates, boolean isClusterTls, NodeClock clock)
        implements ProblemSource {
    private static final Duration MAX_WARNING_PERIOD = Duration.ofDays(28);

    /** Limits the warning period of short-lived certificates, which tools renew when a third of their life is left. */
    private static final int LIFETIME_DIVISOR = 4;

    @Override
    public List<Finding> find() {
        Instant now = Instant.ofEpochMilli(clock.currentTimeMillis());
        List<CertificateInUse> due = certificates.get().stream()
                .distinct()
                .filter(each -> !warningStart(each).isAfter(now))
                .sorted(Comparator.comparing(CertificateInUse::expiry))
                .toList();
        if (due.isEmpty()) {
            return List.of();
        }
        CertificateInUse first = due.get(0);
        boolean hasExpired = first.expiry().isBefore(now);
        String evidence = due.stream().map(each -> describe(each, now)).collect(Collectors.joining(" "))
                + (isClusterTls ? " New connections of clients and between nodes" : " New TLS connections")
                + (hasExpired ? " fail." : " will fail.");
        return List.of(Finding.ofNode(ProblemKind.CERTIFICATE_EXPIRING, node, evidence)
                .severity(hasExpired ? ProblemSeverity.CRITICAL : ProblemSeverity.WARNING)
                .reason(hasExpired ? "expired" : "expiring")
                .since((hasExpired ? first.expiry() : warningStart(first)).toEpochMilli()));
    }

    private static Instant warningStart(CertificateInUse certificate) {
        Duration share = certificate.lifetime().dividedBy(LIFETIME_DIVISOR);
        return certificate.expiry().minus(share.compareTo(MAX_WARNING_PERIOD) < 0 ? share : MAX_WARNING_PERIOD);
    }

    private static String describe(CertificateInUse each, Instant now) {
        long millis = Duration.between(now, each.expiry()).toMillis();
        return "The certificate '" + each.certificate().getSubjectX500Principal() + "' in " + each.file()
                + (each.expiry().isBefore(now)
                        ? " expired " + DiagnosisFormat.duration(-millis) + " ago"
                        : " expires in " + DiagnosisFormat.duration(millis))
                + ", at " + each.expiry() + ".";
    }
}
