// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** A simulated folder of certificates. An authority is a name such as "ca1". */
final class Keys {
    final Set<String> files = new TreeSet<>();
    final List<String> trusted = new ArrayList<>();
    final List<String> replaced = new ArrayList<>();
    final Map<String, List<String>> nodes = new TreeMap<>();

    int renewals;

    TlsDirectorySnapshot describe() {
        return new TlsDirectorySnapshot(
                "tls", Set.copyOf(files), List.copyOf(trusted), List.copyOf(replaced), new TreeMap<>(nodes));
    }

    void create(String authority, List<String> owners, List<String> clients) {
        assertThat(files).as("the folder for a new authority").isEmpty();
        trusted.add(authority);
        issue(List.of("ca"));
        issue(owners);
        issue(List.of("operator"));
        issue(clients);
    }

    void issue(List<String> owners) {
        for (String owner : owners) {
            List<String> words = List.of(owner.split("[=+]", -1));
            String name = words.get(0);
            if (!files.add(name + ".pem") || !files.add(name + "-key.pem") || !files.contains("ca-key.pem")) {
                throw new AssertionError("muster tls cannot issue " + owner + " in a folder with " + files);
            }
            if (words.size() > 1) {
                nodes.put(name, words.subList(1, words.size()));
            }
        }
    }

    void discard(String node) {
        files.removeAll(Set.of(node + ".pem", node + "-key.pem"));
        nodes.remove(node);
    }

    void replaceAuthority(String next) {
        if (Collections.disjoint(replaced, trusted)) {
            replaced.add(trusted.get(0));
            trusted.add(0, next);
            files.add("ca-key.pem");
        }
    }
}
