// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.apply.Outcome;
import dev.muster.core.apply.Registry;
import dev.muster.core.catalog.RegistrationEncoder;
import dev.muster.internal.v1.Command;
import dev.muster.v1.Endpoint;
import dev.muster.v1.Instance;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.RegisterRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Fills the quota of a heap of 256 MB with each kind of instance, and compares the result with the table of the manual. */
@Tag("system")
final class SizingTest {
    private static final Path MANUAL = Path.of("../docs/operating/memory.md");
    private static final long QUOTA = 64L << 20;

    enum Kind {
        MINIMAL,
        SMALL,
        SMALL_WITH_SESSION,
        LARGE
    }

    @ParameterizedTest
    @EnumSource
    void manualHasTheMeasuredFigures(Kind kind) throws IOException {
        Command.Builder genesis = Commands.genesis(Limits.defaultSettings()).toBuilder();
        genesis.getTermStartedBuilder().getGenesisBuilder().setQuotaBytes(QUOTA);
        RegistryState state =
                Registry.apply(RegistryState.empty(), genesis.build()).state();
        for (Outcome next = register(state, kind); !next.result().hasError(); next = register(state, kind)) {
            state = next.state();
        }
        int instances = state.catalog().instanceCount();

        assertThat(Files.readString(MANUAL))
                .contains(String.format(
                        Locale.ROOT,
                        "| %,d | %,d | %,d |",
                        instances / 100 * 100,
                        state.usedBytes() / instances / 10 * 10,
                        ObjectSizes.of(state) / instances / 10 * 10));
    }

    private static Outcome register(RegistryState before, Kind kind) {
        RegisterRequest.Builder request = RegisterRequest.newBuilder()
                .setInstance(instance(before.catalog().instanceCount(), kind));
        RegistryState state = before;
        Command.Builder command = Commands.on(before);
        if (kind == Kind.SMALL_WITH_SESSION) {
            state = Registry.apply(before, Commands.open(before, 10_000)).state();
            request.setLease(state.revision());
            command.setSession(state.revision()).setGeneration(1).setSequence(1);
        }
        return Registry.apply(
                state,
                command.setRegister(RegistrationEncoder.of(request.build())).build());
    }

    private static Instance.Builder instance(int number, Kind kind) {
        String service = "service-" + number / 10;
        Endpoint.Builder endpoint = Endpoint.newBuilder()
                .setProtocol("http")
                .setHost("10.1.0." + (1 + number % 200))
                .setPort(28_080);
        Instance.Builder instance = Instance.newBuilder()
                .setKey(InstanceKey.newBuilder().setService(service).setId(service + "-" + number % 10))
                .addEndpoints(endpoint.setName("http"));
        if (kind == Kind.MINIMAL) {
            return instance;
        }
        return instance.addEndpoints(endpoint.setName("metrics"))
                .setZone("eu-west-1a")
                .setVersion("2.3.0")
                .putMetadata("team", "billing")
                .putMetadata("tags", "v2,prod")
                .putMetadata("git", String.format(Locale.ROOT, kind == Kind.LARGE ? "%04000d" : "%040d", number));
    }
}
