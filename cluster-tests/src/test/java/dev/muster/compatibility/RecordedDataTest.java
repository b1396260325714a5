// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import org.junit.jupiter.api.Tag;

/** Opens the data of the previous release. */
@Tag("integration")
final class RecordedDataTest extends RecordedData {
    @Override
    boolean selects(Release release) {
        return release.isPrevious();
    }
}
