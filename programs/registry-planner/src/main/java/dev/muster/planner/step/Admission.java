// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner.step;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a deployed service may use in the registry. Immutable.
 *
 * @param namespace the namespace in the service's manifest, which the service may read besides the default one; empty
 *     if the manifest names none
 * @param endpoints the nodes at which the operator's machine admits it
 */
public record Admission(String service, List<String> keyspaces, String namespace, String endpoints) {
    @Override
    public String toString() {
        return Stream.concat(Stream.of(service), keyspaces.stream()).collect(Collectors.joining(" "));
    }
}
