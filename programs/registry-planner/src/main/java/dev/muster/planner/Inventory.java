// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import dev.muster.config.system.SystemNames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The list of the present and former hosts of a cluster with separate users, with their roles. Each host of a node has
 * a copy. Entries and their flags are only ever added, so the union of the copies is right, whichever commands a host
 * has missed; {@link InventoryCopies} forms it. Immutable.
 *
 * @param entries in the order of their ids, which is the order of their age among the entries of one host
 */
record Inventory(List<Entry> entries) {
    static final String SERVICES = "services";
    static final String BACKUPS = "backups";
    static final String NOTIFIER = "notifier";
    static final String REMOVED = "removed";
    static final String NODE = "node=";

    private static final String HOSTNAME = "hostname=";
    private static final Pattern LINE =
            Pattern.compile("([a-z0-9][a-z0-9._-]*) (?!\\S*@-)([a-zA-Z0-9._:][a-zA-Z0-9._:@-]*)((?: \\S+)*)");
    private static final int MAX_NAME_CHARS = 48;

    /**
     * One period of a host's membership in the cluster.
     *
     * @param id names the certificates and principals of the host. A host that returns gets another id, so that its former certificates
     *     stay useless
     * @param destination the ssh destination
     */
    record Entry(String id, String destination, Set<String> flags) {
        Entry {
            flags = Set.copyOf(flags);
        }

        String keeper() {
            return "keeper." + id;
        }

        String backup() {
            return "backup." + id;
        }

        String notifier() {
            return SystemNames.NOTIFIER_ROLE + "." + id;
        }

        /** Returns the names of its certificates, which are also those of its principals. */
        List<String> certificates() {
            List<String> names = new ArrayList<>(List.of(keeper()));
            names.addAll(has(BACKUPS) ? List.of(backup()) : List.of());
            names.addAll(has(NOTIFIER) ? List.of(notifier()) : List.of());
            return names;
        }

        boolean has(String flag) {
            return flags.contains(flag);
        }

        boolean hasNode(String node) {
            return has(NODE + node);
        }

        boolean hasHadNode() {
            return flags.stream().anyMatch(flag -> flag.startsWith(NODE));
        }

        boolean isOn(String other) {
            return Host.nameOf(destination).equals(Host.nameOf(other));
        }

        /**
         * Whether the operator's TLS directory confirms this entry: it has a keeper certificate for the id, and the id
         * is derived from the entry's ssh destination.
         */
        boolean isConfirmedBy(TlsDirectorySnapshot folder) {
            return folder.hasCertificate(keeper()) && hasIdOfItsDestination();
        }

        boolean hasIdOfItsDestination() {
            return id.matches(Pattern.quote(idOf(destination)) + "(_\\d+)?");
        }

        /** Whether the id spells the whole host name. Otherwise many names have this id, and its certificate identifies none of them. */
        boolean hasWholeNameAsId() {
            return id.matches(Pattern.quote(Host.nameOf(destination).toLowerCase(Locale.ROOT)) + "(_\\d+)?");
        }

        Entry with(String flag) {
            return merge(new Entry(id, destination, Set.of(flag)));
        }

        Entry withNode(String node) {
            return with(NODE + node);
        }

        Entry withOnly(Predicate<String> isKept) {
            return new Entry(id, destination, flags.stream().filter(isKept).collect(Collectors.toSet()));
        }

        /** Returns the names that the host has had for itself, under which its keeper and its backups are listed. */
        Stream<String> hostnames() {
            return flags.stream()
                    .filter(flag -> flag.startsWith(HOSTNAME))
                    .map(flag -> flag.substring(HOSTNAME.length()));
        }

        Entry withHostname(String name) {
            return name.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,63}") ? with(HOSTNAME + name) : this;
        }

        Entry at(String other) {
            return new Entry(id, other, flags);
        }

        private Entry merge(Entry other) {
            Set<String> all = new HashSet<>(flags);
            all.addAll(other.flags);
            return new Entry(id, destination, all);
        }

        @Override
        public String toString() {
            return Stream.concat(Stream.of(id, destination), flags.stream().sorted())
                    .collect(Collectors.joining(" "));
        }
    }

    /** Returns the copy that a host has reported. */
    static Inventory on(Host host) {
        return merged(host.facts().all("inventory").stream()
                .map(LINE::matcher)
                .filter(Matcher::matches)
                .map(line -> new Entry(
                        line.group(1),
                        line.group(2),
                        Stream.of(line.group(3).split(" ", -1))
                                .filter(flag -> !flag.isEmpty())
                                .collect(Collectors.toSet()))));
    }

    /** Merges the entries by id. If two have the same id, the destination of the first is kept. */
    static Inventory merged(Stream<Entry> entries) {
        Map<String, Entry> byId =
                new TreeMap<>(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()));
        entries.forEach(entry -> byId.merge(entry.id(), entry, Entry::merge));
        return new Inventory(List.copyOf(byId.values()));
    }

    Inventory with(Entry entry) {
        return merged(Stream.concat(Stream.of(entry), entries.stream()));
    }

    /** Adds the entries of another inventory whose ids this one lacks. */
    Inventory withFurther(Inventory other) {
        Set<String> ids = entries.stream().map(Entry::id).collect(Collectors.toSet());
        return merged(
                Stream.concat(entries.stream(), other.entries.stream().filter(entry -> !ids.contains(entry.id()))));
    }

    List<Entry> active() {
        return entries.stream().filter(entry -> !entry.has(REMOVED)).toList();
    }

    List<Entry> removed() {
        return entries.stream().filter(entry -> entry.has(REMOVED)).toList();
    }

    Optional<Entry> find(Predicate<Entry> condition) {
        return active().stream().filter(condition).findFirst();
    }

    /**
     * Returns the active entry of a host, or else a new entry. A new entry prefers an id for which the TLS directory
     * has a certificate, which recovers the ids if the inventory was lost together with all nodes.
     */
    Entry entryFor(String destination, TlsDirectorySnapshot folder) {
        return find(entry -> entry.isOn(destination)).orElseGet(() -> {
            String name = idOf(destination);
            List<Entry> unused = IntStream.rangeClosed(
                            1, entries.size() + folder.files().size() + 1)
                    .mapToObj(number -> number == 1 ? name : name + "_" + number)
                    .filter(id -> entries.stream().noneMatch(entry -> entry.id().equals(id)))
                    .map(id -> new Entry(id, destination, Set.of()))
                    .toList();
            return unused.stream()
                    .filter(entry -> folder.hasCertificate(entry.keeper()))
                    .findFirst()
                    .orElse(unused.get(0));
        });
    }

    /** Derives an id from the host name. It never ends with {@code -key}, so that a certificate file cannot look like a key file. */
    private static String idOf(String destination) {
        String name = Host.nameOf(destination).toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9.]+", "-");
        String id = name.substring(0, Math.min(name.length(), MAX_NAME_CHARS))
                .replaceAll("^[.-]+|[.-]+$", "")
                .replaceAll("-key$", ".key");
        return id.isEmpty() ? "host" : id;
    }

    List<String> lines() {
        return entries.stream().map(Entry::toString).toList();
    }
}
