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
    /** The refusal if the manifest allows no replacements after memory errors ({@code memory.restarts} is 0). */
    public static final Refused SWITCHED_OFF =
            new Refused(Reason.MAX_RESTARTS, "replacements are switched off by memory.restarts");

    /** Matches {@code -XX:MaxHeapSize=1048576} and the table format {@code MaxHeapSize = 1048576}. */
    private static final Pattern FLAG = Pattern.compile("\\b([A-Za-z]+) *= *([0-9]+)");

    private static final int MIB_BITS = 20;

    private final MemoryPolicy policy;
    private final long overheadBytes;

    public MemorySizing(MemoryPolicy policy) {
        this(policy, 0);
    }

    /** {@code overheadBytes} is what a new instance needs besides its sizes, for example for classes, compiled code and threads. */
    public MemorySizing(MemoryPolicy policy, long overheadBytes) {
        this.policy = policy;
        this.overheadBytes = overheadBytes;
    }

    /**
     * Calculates the next size, or returns the reason for not growing.
     *
     * @param kind the kind of error
     * @param options the options of the failed JVM
     * @param effectiveSizes the sizes in bytes that the JVM reported; used for sizes that the options do not set
     * @param restarts the number of replacements for this kind since the last quiet period
     * @param hostFreeBytes the available memory of the host while the old instance is still running
     */
    public MemoryGrowth next(
            MemoryErrorKind kind,
            SizeOptions options,
            Map<MemoryOption, Long> effectiveSizes,
            int restarts,
            long hostFreeBytes) {
        Optional<MemoryOption> matchingOption = MemoryOption.forError(kind);
        if (matchingOption.isEmpty()) {
            return new Refused(Reason.NO_KNOB, kind + ": no size of the JVM helps; see the log of the unit");
        }
        if (policy.maxRestarts() == 0) {
            return SWITCHED_OFF;
        }
        if (restarts >= policy.maxRestarts()) {
            return new Refused(
                    Reason.MAX_RESTARTS,
                    restarts + " replacements did not help (expected: fewer than " + policy.maxRestarts()
                            + "); look for a leak in the heap dumps, or raise the size or memory.restarts;"
                            + " 'muster keeper reset-memory' renews the budget");
        }
        MemoryOption option = matchingOption.get();
        Optional<Long> from = size(option, options, effectiveSizes);
        if (from.isEmpty()) {
            return new Refused(
                    Reason.UNKNOWN_SIZE,
                    "the current size is unknown; set " + option.option(MemoryOption.GIB)
                            + " or a similar option in the manifest");
        }
        return grow(option, from.get(), options, effectiveSizes, hostFreeBytes);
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

    private MemoryGrowth grow(
            MemoryOption option,
            long from,
            SizeOptions options,
            Map<MemoryOption, Long> effectiveSizes,
            long hostFreeBytes) {
        long cap = policy.caps().getOrDefault(option, Long.MAX_VALUE);
        if (from >= cap) {
            return new Refused(
                    Reason.MAX_SIZE,
                    option + " is " + MemorySize.print(from) + " already (expected: less than the cap of "
                            + MemorySize.print(cap)
                            + "); raise the cap if the program really needs more, or look for a leak");
        }
        long to = Math.min(cap, option.increase(from, policy.growthPercent()));
        return lackOfRoom(requiredBytes(option, to, options, effectiveSizes), hostFreeBytes)
                .map(MemoryGrowth.class::cast)
                .orElseGet(() -> new Grown(option, from, to));
    }

    /** Present if the host has too little memory for a new instance of this size. */
    public Optional<Refused> lackOfRoom(long sizeBytes, long hostFreeBytes) {
        long requiredBytes = sizeBytes + overheadBytes;
        if (requiredBytes <= hostFreeBytes - policy.reserveBytes()) {
            return Optional.empty();
        }
        return Optional.of(new Refused(
                Reason.NO_HOST_MEMORY,
                "a second instance beside the old one needs " + (requiredBytes >> MIB_BITS) + " MiB and a reserve of "
                        + (policy.reserveBytes() >> MIB_BITS) + " MiB, but host or cgroup have only "
                        + (Math.max(0, hostFreeBytes) >> MIB_BITS) + " MiB left; free memory or lower the size"));
    }

    /** Estimates the memory of the new instance: the heap, plus the size of the option if it is outside the heap. */
    private static long requiredBytes(
            MemoryOption option, long to, SizeOptions options, Map<MemoryOption, Long> effectiveSizes) {
        long heap = size(MemoryOption.HEAP, options, effectiveSizes).orElse(0L);
        return switch (option) {
            case HEAP, INITIAL_HEAP -> to;
            case STACK -> heap;
            case METASPACE, CLASS_SPACE, DIRECT -> heap + to;
        };
    }

    private static Optional<Long> size(
            MemoryOption option, SizeOptions options, Map<MemoryOption, Long> effectiveSizes) {
        return options.size(option)
                .or(() -> Optional.ofNullable(effectiveSizes.get(option)).filter(bytes -> bytes > 0))
                .or(() -> option == MemoryOption.DIRECT
                        ? size(MemoryOption.HEAP, options, effectiveSizes)
                        : Optional.empty());
    }
}
