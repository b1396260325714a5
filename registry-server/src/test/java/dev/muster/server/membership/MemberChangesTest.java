// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.server.membership.MemberChanges.Step;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.Replicas;
import dev.muster.server.replica.ScriptedReplica;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

final class MemberChangesTest {
    private final ScriptedReplica leader = new ScriptedReplica(Replicas.atFeatureLevel(1));
    private long nanos;
    private final MemberChanges changes = new MemberChanges(leader, () -> nanos);

    @Test
    void nodeJoinsWhenItWasAdmitted() {
        members("node-1", "n2", "n3");
        assertRefused(() -> changes.join(peer("n4")).join(), "run 'muster members add n4'");
        assertThat(changes.add("n4", "").join()).isEqualTo(Step.AWAITED);

        changes.join(peer("n4")).join();

        assertThat(leader.members()).extracting(Peer::node).containsExactly("node-1", "n2", "n3", "n4");
        assertThat(changes.add("n4", "").join()).isEqualTo(Step.MEMBER);
        assertThat(leader.submitted().get(0).getNodeReport().getText())
                .isEqualTo("MEMBERS: n4 joined; the members are n2, n3, n4, node-1");
    }

    @Test
    void admissionEndsWithTheCommandThatRepeatsIt() {
        members("node-1", "n2", "n3");
        changes.add("n4", "").join();
        nanos += Admissions.VALIDITY.toNanos() + 1;

        assertRefused(() -> changes.join(peer("n4")).join(), "n4 is not a member of this cluster");
    }

    @Test
    void lostMemberIsReplacedInOneStep() {
        members("node-1", "n2", "n3");
        leader.silentMembers("n3");
        changes.add("n4", "n3").join();

        changes.join(peer("n4")).join();

        assertThat(leader.members()).extracting(Peer::node).containsExactly("node-1", "n2", "n4");
        assertThat(changes.add("n4", "n3").join()).as("a repeated call").isEqualTo(Step.MEMBER);
    }

    @Test
    void otherDiskOfAMemberNeedsNoAdmission() {
        members("node-1", "n2", "n3");
        Peer replaced = new Peer("n2", "other-disk", "h:2", "h:1");
        assertRefused(() -> changes.join(replaced).join(), "n2 is already running at n2:1");
        leader.silentMembers("n2");

        changes.join(replaced).join();

        assertThat(leader.members()).hasSize(3).contains(replaced);
    }

    @Test
    void changeThatWouldEndTheMajorityIsRefused() {
        members("node-1", "n2", "n3", "n4");
        leader.silentMembers("n4");
        changes.remove("n3").join();
        assertRefused(
                () -> changes.remove("n2").join(),
                "cannot remove n2: the members would be n4, node-1, of which 2 have to run, but only 1 would: node-1;"
                        + " start n4 first");
        members("node-1", "n2", "n3", "n4", "n5");
        leader.silentMembers("n4", "n5");
        assertThat(changes.add("n6", "").join()).isEqualTo(Step.AWAITED);
        leader.silentMembers("n3", "n4", "n5");
        assertRefused(() -> changes.add("n6", "").join(), "of which 4 have to run, but only 3 would");
        assertThat(leader.members()).hasSize(5);
    }

    @Test
    void invalidChangesAreRefused() {
        members("node-1", "n2", "n3");
        assertRefused(() -> changes.add("N4", "").join(), "node: \"N4\" (expected: lower-case letters");
        assertRefused(() -> changes.add("n4", "n9").join(), "there is no member n9 to replace");
        assertRefused(() -> changes.add("n2", "n3").join(), "n2 is a member already and cannot replace n3");
        members("node-1", "n2");
        assertRefused(() -> changes.add("n4", "n2").join(), "add n4, then remove n2");
        members("node-1");
        assertRefused(() -> changes.remove("node-1").join(), "node-1 is the only member");
        members("node-1", "n2", "n3", "n4", "n5", "n6", "n7", "n8", "n9");
        assertRefused(() -> changes.add("n10", "").join(), "there are 9 members (expected: up to 9");
    }

    private void members(String... names) {
        leader.members(Stream.of(names).map(MemberChangesTest::peer).toList());
    }

    private static Peer peer(String name) {
        return new Peer(name, "disk-" + name, name + ":2", name + ":1");
    }

    private static void assertRefused(ThrowingCallable call, String message) {
        assertThatThrownBy(call).hasMessageContaining(message);
    }
}
