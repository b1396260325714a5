// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.micro;

import dev.muster.core.Outcome;
import dev.muster.core.Registry;
import dev.muster.core.RegistryState;
import dev.muster.core.log.MalformedEntryException;
import dev.muster.internal.v1.Command;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** Measures how long a node takes to apply one command to a registry of a fixed size. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 5, time = 2)
@Measurement(iterations = 5, time = 2)
@Fork(value = 2, jvmArgsAppend = "-Xmx2g")
public class RegistryBenchmark {
    private static final int UPDATES = 1024;
    private static final int ENTRY_COMMANDS = 256;

    /** The number of registered instances. */
    @Param({"10000", "100000"})
    private int instances;

    /** The number of instances of each service. */
    @Param("100")
    private int serviceSize;

    private RegistryState state = RegistryState.empty();
    private ByteBuffer entry = ByteBuffer.allocate(0);
    private final Command[] updates = new Command[UPDATES];
    private int index;

    /** Creates the registry and the commands. */
    @Setup
    public void fill() {
        Fleet fleet = new Fleet(instances, serviceSize);
        state = fleet.state();
        entry = fleet.entry(ENTRY_COMMANDS);
        for (int i = 0; i < UPDATES; i++) {
            updates[i] = fleet.update(instances / UPDATES * i, 7);
        }
    }

    /** Applies a log entry with many registrations. The result is the time for one of them. */
    @Benchmark
    @OperationsPerInvocation(ENTRY_COMMANDS)
    public RegistryState register() throws IOException, MalformedEntryException {
        return Fleet.applied(state, entry);
    }

    /** Applies a change of the weight of a registered instance. */
    @Benchmark
    public Outcome update() {
        return Registry.apply(state, updates[next()]);
    }

    private int next() {
        index = (index + 1) % UPDATES;
        return index;
    }
}
