// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.access;

import dev.muster.cli.context.CliException;
import dev.muster.tls.authority.Subject;
import dev.muster.tls.authority.TlsFolder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.bouncycastle.util.IPAddress;

/**
 * Parses the owners of new certificates: {@code NAME=HOST+HOST} for a node, {@code NAME} for a client. Throws a
 * {@link CliException} that contains the expected text. Stateless.
 */
final class CertificateOwners {
    private static final String OPERATOR = "operator";
    private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9._-]{0,61}[a-z0-9])?");
    /** The last label has a letter, so that a mistyped IP address is not taken for a name. */
    private static final Pattern DNS_NAME =
            Pattern.compile("([A-Za-z0-9_-]{1,63}\\.)*(?=[0-9_-]*[A-Za-z])[A-Za-z0-9_-]{1,63}");

    private CertificateOwners() {}

    /** Returns the certificate owners of a new cluster: the nodes in a comma-separated list, plus a client for the operator. */
    static List<Subject> ofNewCluster(String nodes) {
        List<Subject> owners = new ArrayList<>();
        for (String node : nodes.split(",", -1)) {
            if (!node.contains("=")) {
                throw CliException.invalid(
                        "--nodes: '" + node + "'", "NAME=HOST or NAME=HOST+HOST, for instance n1=10.0.0.1");
            }
            owners.add(parse(node.strip()));
        }
        owners.add(Subject.client(OPERATOR));
        return requireUnique(owners);
    }

    /** Returns one owner for each text. */
    static List<Subject> parse(List<String> owners) {
        return requireUnique(owners.stream().map(CertificateOwners::parse).toList());
    }

    private static Subject parse(String owner) {
        String[] nameAndHosts = owner.split("=", 2);
        String name = nameAndHosts[0];
        if (!NAME.matcher(name).matches() || TlsFolder.isReserved(name)) {
            throw CliException.invalid(
                    "'" + name + "'",
                    "a name of lower-case letters, digits, '.', '_' and '-', up to 63, "
                            + "other than 'ca' and without '-key' at the end");
        }
        return nameAndHosts.length == 1 ? Subject.client(name) : Subject.node(name, hosts(owner, nameAndHosts[1]));
    }

    private static List<String> hosts(String owner, String text) {
        List<String> hosts = List.of(text.split("\\+", -1));
        for (String host : hosts) {
            if (!IPAddress.isValid(host) && !DNS_NAME.matcher(host).matches()) {
                throw CliException.invalid(
                        owner + ": '" + host + "'", "a DNS name or an IP address, without port and brackets");
            }
        }
        return hosts;
    }

    private static List<Subject> requireUnique(List<Subject> owners) {
        Set<String> names = new HashSet<>();
        for (Subject owner : owners) {
            if (!names.add(owner.name())) {
                throw CliException.invalid("'" + owner.name() + "' is given twice", "once");
            }
        }
        return owners;
    }
}
