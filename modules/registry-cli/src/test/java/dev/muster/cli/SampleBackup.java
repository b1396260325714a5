// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.core.Limits;
import dev.muster.core.Registry;
import dev.muster.core.RegistryState;
import dev.muster.core.snapshot.SnapshotCodec;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.Genesis;
import dev.muster.internal.v1.Stamp;
import dev.muster.internal.v1.TermStarted;
import java.io.ByteArrayOutputStream;
import java.io.IOException;

/** A backup of a registry without instances. */
final class SampleBackup {
    private SampleBackup() {}

    static byte[] bytes() throws IOException {
        Command first = Command.newBuilder()
                .setStamp(Stamp.newBuilder().setTerm(1).setNode("a").setTimeMillis(1_700_000_000_000L))
                .setTermStarted(TermStarted.newBuilder()
                        .setNode("a")
                        .setGenesis(Genesis.newBuilder()
                                .setClusterId("cluster-a")
                                .setEpochId(7)
                                .setEpochOrdinal(1)
                                .setFeatureLevel(Limits.FEATURE_LEVEL)
                                .setSettings(Limits.defaultSettings())))
                .build();
        RegistryState state = Registry.apply(RegistryState.empty(), first).state();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SnapshotCodec.write(state, new SnapshotCodec.Position("registry", 1, 1), out);
        return out.toByteArray();
    }
}
