// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A host that has answered, with the facts of its survey. There is no instance for a host that could not be asked, so such a host cannot be
 * mistaken for an empty one. Immutable.
 *
 * @param destination the ssh destination, such as {@code ops@alpha}
 */
record Host(String destination, Facts facts) {
    /** The state of the process of the node. */
    enum State {
        NONE,
        /** The process runs, but one of its ports is still closed. */
        STARTING,
        LISTENING
    }

    /**
     * Returns the host if its survey answer is complete. A host reports its {@code state} last, so a truncated answer
     * lacks that fact.
     */
    static Optional<Host> of(String destination, Facts facts) {
        boolean complete = !facts.has("error")
                && facts.text("clock").matches("\\d{1,18}")
                && facts.find("address").isPresent()
                && facts.text("state").matches("none|starting|listening");
        return complete ? Optional.of(new Host(destination, facts)) : Optional.empty();
    }

    static String nameOf(String destination) {
        return destination.substring(destination.lastIndexOf('@') + 1);
    }

    String name() {
        return nameOf(destination);
    }

    /** Returns the address at which ssh has reached the host. */
    String address() {
        return facts.text("address");
    }

    boolean hasAddress(String address) {
        return facts.words("addresses").contains(address);
    }

    Optional<String> resolve(String name) {
        return facts.find("address-of-" + name);
    }

    long clock() {
        return Long.parseLong(facts.text("clock"));
    }

    State state() {
        return State.valueOf(facts.text("state").toUpperCase(Locale.ROOT));
    }

    boolean hasNode() {
        return !node().isEmpty();
    }

    String node() {
        return facts.text("node");
    }

    Peers peers() {
        return Peers.parse(facts.all("member"));
    }

    /** Returns {@code peers} before the last change of the settings. */
    Peers formerPeers() {
        return Peers.parse(facts.all("former"));
    }

    boolean hasData() {
        return facts.has("data");
    }

    /** Whether the data folder has a backup with which no node has started yet. */
    boolean hasBackup() {
        return facts.has("restored");
    }

    /** Returns the marker that an interrupted restore or addition has left on this host; empty if there is none. */
    String mark() {
        return facts.text("unfinished");
    }

    List<String> authorities() {
        return facts.all("authority");
    }

    boolean hasPackage() {
        return facts.has("packaged");
    }

    /** Whether its change to separate users has at least begun. */
    boolean hasOwnUsers() {
        return facts.has("layout");
    }

    /** Whether keeper, node, backups and services have separate users. */
    boolean isSeparate() {
        return facts.text("layout").equals("separate");
    }

    boolean isConverting() {
        return hasOwnUsers() && !isSeparate();
    }

    /** Whether a keeper runs. */
    boolean hasKeeper() {
        return facts.has("keeper");
    }

    /** Whether its keeper has other manifests than that of the node, so that it keeps running when the node is stopped. */
    boolean hasOtherUnits() {
        return facts.has("other-units");
    }

    /** Whether its node refuses to start an empty cluster. */
    boolean isGuarded() {
        return facts.text("bootstrap").equals("off");
    }

    /** Whether the settings of this host name the node of another one, now or before their last change. */
    boolean knows(Host other) {
        Predicate<PeerEntry> isOther = member -> member.name().equals(other.name())
                || member.place().equals(other.name())
                || other.hasAddress(member.place())
                || other.entriesOf(other.node()).anyMatch(member::isSameAs);
        return entriesOf(other.node()).anyMatch(isOther);
    }

    private Stream<PeerEntry> entriesOf(String node) {
        return Stream.of(peers(), formerPeers()).flatMap(each -> each.withNode(node).stream());
    }

    @Override
    public String toString() {
        return destination;
    }
}
