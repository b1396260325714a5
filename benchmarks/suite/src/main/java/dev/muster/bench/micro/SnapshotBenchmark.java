// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.micro;

import dev.muster.core.RegistryState;
import dev.muster.core.snapshot.SnapshotCodec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** Measures how long encoding and decoding of a snapshot take, without file I/O. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Warmup(iterations = 5, time = 2)
@Measurement(iterations = 5, time = 2)
@Fork(value = 2, jvmArgsAppend = "-Xmx2g")
public class SnapshotBenchmark {
    private static final SnapshotCodec.Position POSITION = new SnapshotCodec.Position("fleet", 1, 1);
    private static final int SERVICE_SIZE = 100;

    /** The number of instances in the snapshot. */
    @Param({"10000", "100000"})
    private int instances;

    private RegistryState state = RegistryState.empty();
    private byte[] bytes = new byte[0];

    /** Creates the registry and its snapshot. */
    @Setup
    public void fill() throws IOException {
        state = new Fleet(instances, SERVICE_SIZE).state();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SnapshotCodec.write(state, POSITION, out);
        bytes = out.toByteArray();
    }

    /** Encodes a state and discards the bytes. */
    @Benchmark
    public void encode() throws IOException {
        SnapshotCodec.write(state, POSITION, OutputStream.nullOutputStream());
    }

    /** Decodes a state and verifies its hashes. */
    @Benchmark
    public RegistryState decode() throws IOException {
        return SnapshotCodec.read(new ByteArrayInputStream(bytes)).state();
    }
}
