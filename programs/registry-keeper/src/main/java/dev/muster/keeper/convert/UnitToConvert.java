// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.convert;

import dev.muster.keeper.manifest.Manifest;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A unit, and what the conversion does with it. Immutable.
 *
 * @param manifest as its file has it, without a default user
 * @param newUser the user that a node or backup has after the conversion; empty if the unit stays as it is
 */
record UnitToConvert(Manifest manifest, Path file, MusterCall call, Optional<String> newUser) {
    static UnitToConvert of(Manifest manifest, Layout layout) {
        MusterCall call = MusterCall.of(manifest, Optional.of(layout.services()));
        Optional<String> user = manifest.launch().user();
        boolean isOfServices = user.isEmpty()
                || user.get().equals(layout.services())
                || user.equals(layout.servicesId().map(Integer::toUnsignedString));
        Optional<String> own = manifest.isRegistryNode()
                ? Optional.of(Layout.NODE_USER)
                : Optional.of(Layout.BACKUP_USER).filter(name -> call.isBackup());
        return new UnitToConvert(
                manifest,
                layout.manifests().resolve(manifest.name() + ".yaml"),
                call,
                isOfServices || user.equals(own) ? own : Optional.empty());
    }

    boolean isNode() {
        return newUser.equals(Optional.of(Layout.NODE_USER));
    }

    boolean isBackup() {
        return newUser.equals(Optional.of(Layout.BACKUP_USER));
    }

    /** Whether the unit's manifest file already names {@code newUser} as its user. */
    boolean isAdapted() {
        return newUser.isPresent() && newUser.equals(manifest.launch().user());
    }

    boolean namesRoot() {
        return manifest.launch().user().filter(Layout::isRoot).isPresent();
    }
}
