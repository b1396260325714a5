// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/** Opens the data of the releases before the previous one. */
@Tag("system")
final class OlderRecordedDataTest extends RecordedData {
    @Override
    Stream<Release> releases() {
        return Release.all().filter(release -> !release.isPrevious());
    }
}
