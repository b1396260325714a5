// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.memory;

import dev.muster.keeper.memory.MemoryGrowth.Grown;
import dev.muster.keeper.memory.MemoryGrowth.Reason;
import dev.muster.keeper.memory.MemoryGrowth.Refused;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Calculates the memory size for the next instance after a memory error. Stateless. */
public final class MemorySizing {
    /** Matches {@code -XX:MaxHeapSize=1048576} and the table format {@code MaxHeapSize = 1048576}. */
    private static final Pattern FLAG = Pattern.compile("\\b([A-Za-z]+) *= *([0-9]+)");

    private final MemoryPolicy policy;

    public MemorySizing(MemoryPolicy policy) {
        this.policy = policy;
    }

    /**
     * Calculates the next size, or returns the reason for not growing.
     *
     * @param kind the kind of error
     * @param launch the command that started the failed instance
     * @param effectiveSizes the sizes in bytes that the JVM reported; used for options that the command does not set
     * @param restarts the number of previous replacements since the last quiet period
     * @param hostFreeBytes the available memory of the host while the old instance is still running
     */
    public MemoryGrowth next(
            MemoryErrorKind kind,
            LaunchCommand launch,
            Map<MemoryOption, Long> effectiveSizes,
            int restarts,
            long hostFreeBytes) {
        Optional<MemoryOption> matchingOption = MemoryOption.forError(kind);
        if (matchingOption.isEmpty()) {
            return new Refused(Reason.NO_KNOB, kind + ": no size of the JVM helps; see the stack traces in the bundle");
        }
        if (restarts >= policy.maxRestarts()) {
            return new Refused(
                    Reason.MAX_RESTARTS,
                    restarts + " replacements did not help (expected: fewer than " + policy.maxRestarts()
                            + "); look for a leak in the heap dumps, or raise the maximum");
        }
        MemoryOption option = matchingOption.get();
        Optional<Long> from = size(option, launch, effectiveSizes);
        if (from.isEmpty()) {
            return new Refused(
                    Reason.UNKNOWN_SIZE,
                    "the current size is unknown; set " + option.option(MemoryOption.GIB)
                            + " or a similar option in the manifest");
        }
        return grow(option, from.get(), launch, effectiveSizes, hostFreeBytes);
    }

    /** Parses the output of {@code VM.flags}, with or without {@code -all}, into sizes in bytes. */
    public static Map<MemoryOption, Long> parseFlags(String vmFlags) {
        Map<MemoryOption, Long> sizes = new EnumMap<>(MemoryOption.class);
        FLAG.matcher(vmFlags).results().forEach(flag -> {
            for (MemoryOption option : MemoryOption.values()) {
                option.parse("-XX:" + flag.group(1) + "=" + flag.group(2))
                        .filter(bytes -> bytes > 0)
                        .ifPresent(bytes -> sizes.put(option, bytes));
            }
        });
        return sizes;
    }

    /**
     * Returns a launch command with a minimum size that an earlier recovery found.
     *
     * @param option the option that sets the size
     * @param bytes the minimum size; a larger size in the manifest takes precedence
     */
    public static LaunchCommand withMinimum(LaunchCommand launch, MemoryOption option, long bytes) {
        return launch.size(option).filter(size -> size >= bytes).isPresent() ? launch : set(launch, option, bytes);
    }

    private MemoryGrowth grow(
            MemoryOption option,
            long from,
            LaunchCommand launch,
            Map<MemoryOption, Long> effectiveSizes,
            long hostFreeBytes) {
        long cap = policy.caps().getOrDefault(option, Long.MAX_VALUE);
        if (from >= cap) {
            return new Refused(
                    Reason.MAX_SIZE,
                    option + " is " + MemorySize.print(from) + " already (expected: less than the cap of "
                            + MemorySize.print(cap) + "); raise the cap if the program really needs more");
        }
        long to = Math.min(cap, option.increase(from, policy.growthPercent()));
        LaunchCommand grown = set(launch, option, to);
        long requiredBytes = requiredBytes(option, to, grown, effectiveSizes);
        if (requiredBytes > hostFreeBytes - policy.reserveBytes()) {
            return new Refused(
                    Reason.NO_HOST_MEMORY,
                    "a second instance beside the old one needs " + MemorySize.print(requiredBytes)
                            + " and the host can provide "
                            + MemorySize.print(Math.max(0, hostFreeBytes)) + ", of which "
                            + MemorySize.print(policy.reserveBytes()) + " stay free; free memory or lower the size");
        }
        return new Grown(option, from, to, grown);
    }

    /** Estimates the memory of the new instance: the heap, plus the size of the option if it is outside the heap. */
    private static long requiredBytes(
            MemoryOption option, long to, LaunchCommand grown, Map<MemoryOption, Long> effectiveSizes) {
        long heap = size(MemoryOption.HEAP, grown, effectiveSizes).orElse(0L);
        return switch (option) {
            case HEAP, INITIAL_HEAP -> to;
            case STACK -> heap;
            case METASPACE, CLASS_SPACE, DIRECT -> heap + to;
        };
    }

    private static LaunchCommand set(LaunchCommand launch, MemoryOption option, long bytes) {
        LaunchCommand changed = launch.with(option, bytes);
        boolean tooLargeAtFirst = option == MemoryOption.HEAP
                && launch.size(MemoryOption.INITIAL_HEAP)
                        .filter(initial -> initial > bytes)
                        .isPresent();
        return tooLargeAtFirst ? changed.with(MemoryOption.INITIAL_HEAP, bytes) : changed;
    }

    private static Optional<Long> size(
            MemoryOption option, LaunchCommand launch, Map<MemoryOption, Long> effectiveSizes) {
        return launch.size(option)
                .or(() -> Optional.ofNullable(effectiveSizes.get(option)).filter(bytes -> bytes > 0))
                .or(() -> option == MemoryOption.DIRECT
                        ? size(MemoryOption.HEAP, launch, effectiveSizes)
                        : Optional.empty());
    }
}
