// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import dev.muster.keeper.manifest.Manifest;
import java.util.Optional;

/** One run of the command {@code before}. {@link BeforeCommand} executes it while the state machine wants it. No I/O; not thread-safe. */
final class Preparation {
    private final Manifest manifest;
    private boolean isOver;
    private Optional<String> failure = Optional.empty();

    Preparation(Manifest manifest) {
        this.manifest = manifest;
    }

    Manifest manifest() {
        return manifest;
    }

    void succeeded() {
        isOver = true;
    }

    void failed(String reason) {
        isOver = true;
        failure = Optional.of("the command before failed: " + reason);
    }

    boolean isOver() {
        return isOver;
    }

    Optional<String> failure() {
        return failure;
    }
}
