// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.history;

import dev.muster.host.control.Attribution;
import dev.muster.keeper.manifest.Manifest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The release history of one manifest. The good releases, to which a rollback may return, form a stack: a deployment
 * pushes its release, and a rollback begins by withdrawing all releases above its target. So a second rollback goes
 * further back, and an interrupted one chooses the same target again. Immutable.
 *
 * @param releases the newest first
 * @param last the id of the release that all copies have served last; empty if there is none
 */
public record History(List<Release> releases, String last) {
    public static final History EMPTY = new History(List.of(), "");

    /**
     * The maximum number of good releases that are kept, and also of failed or withdrawn ones. The two groups are
     * counted separately, so that failed deployments evict no good release.
     */
    static final int REMEMBERED = 10;

    public History {
        releases = List.copyOf(releases);
    }

    public Optional<Release> find(String id) {
        return releases.stream().filter(release -> release.id().equals(id)).findFirst();
    }

    /**
     * Returns the recorded release that has served with the text of this manifest. If there is none, as can happen for
     * a stopped unit, returns a new release that has never served.
     */
    public Release releaseOf(Manifest manifest, Instant now) {
        return Stream.concat(find(last).stream(), releases.stream())
                .filter(release -> release.hasServed()
                        && release.text().equals(manifest.source().text()))
                .findFirst()
                .orElseGet(() -> Release.of(manifest, Map.of(), now));
    }

    boolean hasServedLast(Manifest manifest) {
        return find(last)
                .filter(release -> release.text().equals(manifest.source().text()))
                .isPresent();
    }

    /** Returns the target of a rollback. {@code inForce} has the ids of the releases of all copies. */
    public Optional<Release> previous(Set<String> inForce) {
        return releases.stream()
                .filter(release -> release.isGood() && !inForce.equals(Set.of(release.id())))
                .findFirst();
    }

    /** Returns who has deployed the release that has served last; empty if unknown. */
    String lastDeployer() {
        return find(last).map(Release::deployedBy).orElse("");
    }

    /**
     * Records that a release serves. If it also served last, so that only its processes were replaced, the recorded
     * deployer does not change.
     */
    History served(Release release) {
        boolean isSame = release.id().equals(last) && !lastDeployer().isEmpty();
        Release labelled = labelled(release);
        return new History(
                withFirst((isSame ? labelled.by(new Attribution(lastDeployer(), "")) : labelled).served()),
                release.id());
    }

    /** If the release has no label, returns it with the label from its earlier deployment. */
    private Release labelled(Release release) {
        return release.label().isEmpty()
                ? release.by(new Attribution(
                        release.deployedBy(),
                        find(release.id()).map(Release::label).orElse("")))
                : release;
    }

    /**
     * Records a failed deployment. The release that served last is not marked as failed merely because an attempt to
     * deploy it again fails.
     */
    History failed(Release release, String reason) {
        return release.id().equals(last)
                ? this
                : new History(
                        withFirst(find(release.id())
                                .filter(Release::hasServed)
                                .orElse(release)
                                .failed(release.atMillis(), reason)),
                        last);
    }

    /**
     * Records that a rollback to this release begins. If the release is good, the newer good releases are marked as withdrawn, so
     * that the next rollback does not return to them.
     */
    History returningTo(String id) {
        boolean isInStack = find(id).filter(Release::isGood).isPresent();
        boolean isAbove = isInStack;
        List<Release> next = new ArrayList<>();
        for (Release release : releases) {
            if (release.id().equals(id)) {
                isAbove = false;
                next.add(id.equals(last) ? release.served() : release);
            } else {
                next.add(isAbove && release.isGood() ? release.withdrawn() : release);
            }
        }
        return new History(next, last);
    }

    /** Records that the unit is removed by a rollback of its first release. */
    History removed() {
        return new History(
                releases.stream()
                        .map(release -> release.id().equals(last) ? release.withdrawn() : release)
                        .toList(),
                "");
    }

    private List<Release> withFirst(Release first) {
        List<Release> kept = new ArrayList<>(List.of(first));
        for (Release release : releases) {
            long alike = kept.stream()
                    .filter(other -> other.isGood() == release.isGood())
                    .count();
            if (!release.id().equals(first.id())
                    && (alike < REMEMBERED || release.id().equals(last))) {
                kept.add(release);
            }
        }
        return kept;
    }
}
