// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.convert;

import dev.muster.host.rights.UserIds;
import dev.muster.keeper.manifest.Manifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Finds the units that could read a private key or token of the keeper or of a node. Nodes and units with {@code user: root} are
 * trusted. It reads files and asks the name service, so it must not run on the event loop. Immutable.
 *
 * @param keeperFiles the key and the token file of the keeper
 * @param keeperHasSecret also true for a token in a variable, which the keeper's user can read in {@code /proc}
 * @param nodeSettings the configuration file of a node that may run on this host without being a unit of the keeper
 */
public record KeyExposure(List<Path> keeperFiles, boolean keeperHasSecret, Path nodeSettings) {
    private static final int MAX_NAMED_UNITS = 5;
    private static final String KEEPER = "the keeper";
    private static final String NODE = "the node";

    /** Returns one line for all of these units, with the remedy after a semicolon; empty if they can read nothing. */
    public Optional<String> warning(List<Manifest> units) {
        List<Manifest> nodes = units.stream().filter(Manifest::isRegistryNode).toList();
        List<Manifest> others = units.stream()
                .filter(unit -> unit.hasProcess() && !unit.isRegistryNode())
                .toList();
        if (others.isEmpty()) {
            return Optional.empty();
        }
        List<Path> nodeFiles = nodeFiles(nodes);
        Map<Optional<String>, List<String>> byUser = new HashMap<>();
        SortedSet<String> readers = new TreeSet<>();
        SortedSet<String> owners = new TreeSet<>();
        for (Manifest unit : others) {
            List<String> exposed =
                    byUser.computeIfAbsent(unit.launch().user(), user -> exposedTo(user, nodes, nodeFiles));
            if (!exposed.isEmpty()) {
                readers.add(unit.name());
                owners.addAll(exposed);
            }
        }
        return readers.isEmpty()
                ? Optional.empty()
                : Optional.of((readers.size() == 1 ? "the unit " : "the units ")
                        + readers.stream().limit(MAX_NAMED_UNITS).collect(Collectors.joining(", "))
                        + (readers.size() > MAX_NAMED_UNITS
                                ? " and " + (readers.size() - MAX_NAMED_UNITS) + " more"
                                : "")
                        + " can read the private key or token of " + String.join(" and ", owners)
                        + "; 'hosts.sh setup' gives the keeper, the node and the services separate users");
    }

    private List<Path> nodeFiles(List<Manifest> nodes) {
        List<NodeSecretPaths> all = new ArrayList<>(List.of(NodeSecretPaths.in(nodeSettings)));
        nodes.forEach(node -> all.add(NodeSecretPaths.of(node, MusterCall.of(node, Optional.empty()))));
        List<Path> files = new ArrayList<>();
        for (NodeSecretPaths node : all) {
            node.key().ifPresent(files::add);
            node.data().ifPresent(data -> files.add(data.resolve("operator-token")));
        }
        return files;
    }

    private List<String> exposedTo(Optional<String> user, List<Manifest> nodes, List<Path> nodeFiles) {
        Optional<UserAccess> access;
        try {
            access = user.isPresent() ? Optional.of(UserAccess.of(user.get())) : Optional.empty();
        } catch (IOException unknown) {
            // The unit cannot start, and the keeper reports that.
            return List.of();
        }
        if (access.filter(named -> named.user() == UserIds.ROOT).isPresent()) {
            return List.of();
        }
        // A keeper that is not root starts units only as its own user.
        Optional<UserAccess> other = access.filter(named -> UserIds.keeperIsRoot());
        boolean sharesUserWithNode = nodes.stream()
                .anyMatch(node -> other.isEmpty() || hasUser(node, other.get().user()));
        List<String> owners = new ArrayList<>();
        if (other.isEmpty() ? keeperHasSecret : keeperFiles.stream().anyMatch(file -> canRead(other, file))) {
            owners.add(KEEPER);
        }
        if (sharesUserWithNode || nodeFiles.stream().anyMatch(file -> canRead(other, file))) {
            owners.add(NODE);
        }
        return List.copyOf(owners);
    }

    private static boolean hasUser(Manifest unit, int id) {
        Optional<String> name = unit.launch().user();
        return name.isPresent() && UserAccess.ofFuture(name.get()).user() == id;
    }

    /** Whether a user can read a file. An empty {@code user} means the keeper's user. */
    private static boolean canRead(Optional<UserAccess> user, Path file) {
        try {
            return user.isEmpty()
                    ? Files.isReadable(file)
                    : user.get().obstacle(file, UserAccess.READ).isEmpty();
        } catch (IOException missing) {
            return false;
        }
    }
}
