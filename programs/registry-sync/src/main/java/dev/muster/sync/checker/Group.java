// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.checker;

import com.google.common.hash.Hashing;
import dev.muster.client.InstanceKey;
import dev.muster.client.ServiceInstance;
import dev.muster.config.check.CheckerNames;
import dev.muster.config.check.ServicePatterns;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;

/**
 * The checkers that share the work. Each computes the same roles by rendezvous hashing, so only the checks of a checker that comes or
 * goes move. Checkers of different releases run together, so the hash must never change. Immutable.
 */
record Group(List<Peer> peers) {
    record Peer(String name, String host, ServicePatterns services) {}

    static Group of(List<ServiceInstance> serving) {
        return new Group(serving.stream()
                .map(each -> new Peer(
                        each.id(),
                        each.metadata().getOrDefault(CheckerNames.HOST, ""),
                        CheckerNames.services(each.metadata())))
                .toList());
    }

    /**
     * Returns the first and second checker of an instance. The second is on another host if possible, because one on
     * the same host has the same network.
     */
    Roles roles(String self, InstanceKey key) {
        List<Peer> ranked = peers.stream()
                .filter(peer -> peer.services().matches(key.namespace(), key.service()))
                .sorted(Comparator.comparingLong(peer -> rank(peer, key)))
                .toList();
        if (ranked.size() < 2) {
            return new Roles(self, ranked.isEmpty() ? "" : ranked.get(0).name(), "");
        }
        Peer first = ranked.get(0);
        Peer second = ranked.stream()
                .filter(peer -> !peer.host().equals(first.host()))
                .findFirst()
                .orElse(ranked.get(1));
        return new Roles(self, first.name(), second.name());
    }

    private static long rank(Peer peer, InstanceKey key) {
        return hash(String.join("/", peer.name(), key.namespace(), key.service(), key.id()));
    }

    static long hash(String text) {
        return Hashing.farmHashFingerprint64()
                .hashBytes(text.getBytes(StandardCharsets.UTF_8))
                .asLong();
    }
}
