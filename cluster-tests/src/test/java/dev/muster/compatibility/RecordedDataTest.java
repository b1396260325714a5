// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/** Opens the data of the previous release. */
@Tag("integration")
final class RecordedDataTest extends RecordedData {
    @Override
    Stream<Release> releases() {
        return Release.all().filter(Release::isPrevious);
    }
}
