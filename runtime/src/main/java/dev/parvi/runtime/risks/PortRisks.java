package dev.parvi.runtime.risks;

import dev.parvi.entity.EntityType;
import dev.parvi.http.exchange.HttpSettings;
import dev.parvi.http.routes.TypeAccess;
import dev.parvi.http.routes.TypeRoutes;
import dev.parvi.http.signin.SecuritySettings;
import dev.parvi.http.tls.TlsSettings;
import dev.parvi.persistence.RiskKind;
import dev.parvi.protobuf.NodeRisks;
import dev.parvi.protobuf.Risk;
import dev.parvi.runtime.config.Hosting;
import dev.parvi.runtime.config.NodeSettings;
import dev.parvi.runtime.config.OpenPortSettings;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Tests who can use the ports of a node: their addresses, sign-in, rules and certificates. */
record PortRisks(NodeSettings node, HttpSettings http, Hosting hosting, List<EntityType<?, ?>> types) {
    void addTo(NodeRisks.Builder risks) {
        if (hosting.servesClients()) addClientPort(risks);
        addOtherPorts(risks);
        addCertificates(risks);
    }

    private void addClientPort(NodeRisks.Builder risks) {
        var isOnNetwork = !OpenPortSettings.isLoopback(http.host());
        var isOpen = !http.isClosed() && http.tls().clientCertificates() != TlsSettings.ClientCertificates.REQUIRED;
        risks.addChecks(
                isOnNetwork && isOpen
                        ? RiskKind.OPEN_CLIENT_PORT.found(
                                "the client port needs no sign-in: everybody who reaches it may read and change all entities",
                                "Set parvi.security.clients = signed-in.")
                        : RiskKind.OPEN_CLIENT_PORT.absent("the client port needs sign-in, or is only on loopback"));
        if (!http.isClosed()) return;
        if (isOnNetwork && http.tls().folder().isEmpty()) risks.addChecks(withoutTls("client", "parvi.http"));
        var open = types.stream()
                .flatMap(type -> TypeAccess.withoutRule(type).stream())
                .toList();
        risks.addChecks(
                open.isEmpty()
                        ? RiskKind.NO_RULE.absent("every rpc has a rule")
                        : RiskKind.NO_RULE.found(
                                TypeRoutes.list(Set.copyOf(open)) + (open.size() == 1 ? " has" : " have")
                                        + " no rule: every signed-in caller may send "
                                        + (open.size() == 1 ? "it" : "them"),
                                "Add (parvi.v1.allow), or rpcs in (parvi.v1.access)."));
    }

    private static Risk withoutTls(String port, String section) {
        return RiskKind.NO_TLS.found(
                "the " + port + " port has no TLS: the network can read tokens",
                "Set " + section + ".tls.folder, or accept this risk if a proxy or mesh encrypts.");
    }

    private void addOtherPorts(NodeRisks.Builder risks) {

        var isOnNetwork = hosting.servesOperators() && !OpenPortSettings.isLoopback(node.managementHost());
        var isOpen = http.security().operators() == SecuritySettings.Access.OPEN
                && node.managementTls().clientCertificates() != TlsSettings.ClientCertificates.REQUIRED;
        risks.addChecks(
                isOnNetwork && isOpen
                        ? RiskKind.OPEN_MANAGEMENT_PORT.found(
                                "the management port needs no sign-in: everybody who reaches it may read all entities, skip events and stop nodes",
                                "Set parvi.security.operators = signed-in.")
                        : RiskKind.OPEN_MANAGEMENT_PORT.absent(
                                "the management port needs sign-in, or is only on loopback"));
        if (isOnNetwork && !isOpen && node.managementTls().folder().isEmpty())
            risks.addChecks(withoutTls("management", "parvi.node.management"));
        risks.addChecks(
                node.peerTls() == null
                                && !(OpenPortSettings.isLoopback(node.host())
                                        && OpenPortSettings.isLoopback(
                                                node.bound().host()))
                        ? RiskKind.OPEN_CLUSTER_PORT.found(
                                "the cluster port has no TLS: everybody who reaches it may act as a node",
                                "Set parvi.node.tls.folder, or accept this risk if a network policy closes the port.")
                        : RiskKind.OPEN_CLUSTER_PORT.absent("the cluster port has TLS, or is only on loopback"));
    }

    private void addCertificates(NodeRisks.Builder risks) {
        var now = Instant.now();
        Stream.of(http.tls().folder(), node.managementTls().folder(), Optional.ofNullable(node.peerTls()))
                .flatMap(Optional::stream)
                .flatMap(folder -> folder.validities().stream())
                .map(validity -> !validity.includes(now) || validity.endsSoon(now)
                        ? RiskKind.CERTIFICATES.found(validity + ": at other times, new connections fail", "Renew it.")
                        : RiskKind.CERTIFICATES.absent("certificates are valid, and not due for renewal"))
                .distinct()
                .forEach(risks::addChecks);
    }
}
