// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.healing;

import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.memory.LaunchCommand;
import dev.muster.keeper.memory.MemoryOption;
import dev.muster.keeper.memory.SizeOptions;
import dev.muster.keeper.unit.lifecycle.UnitProcess;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The JVM memory sizes that were raised after memory errors. Such a growth applies until the operator changes the
 * configured size. That size may be in a script or a file that only the JVM reads, so the options of each new JVM are
 * compared, too. No I/O; not thread-safe.
 *
 * <p>The keeper learns of a change outside the manifest from the next JVM, stops that JVM before it serves, and starts
 * it with the new size. If a script starts the JVM without {@code exec}, stopping it before it serves requires a probe
 * in the manifest. A size that was raised by Muster 0.5.0 or older is discarded only if the configured size is at least
 * as large.
 */
public final class GrownSizes {
    /** The host's memory is rounded down to a multiple of this, because it differs slightly between boots. */
    private static final long HOST_ROUNDING = 64L << 20;

    /**
     * The size in bytes that the operator had configured when the keeper first raised it; 0 if the JVM chooses the
     * size.
     *
     * @param declared as the manifest shows it
     * @param observed as the JVM shows it; null if its options were unknown
     */
    record Base(long declared, @Nullable Long observed) {}

    private final long hostBytes;
    private final Map<MemoryOption, Long> sizes = new EnumMap<>(MemoryOption.class);
    private final Map<MemoryOption, Base> bases = new EnumMap<>(MemoryOption.class);

    GrownSizes(MemoryRecord stored, long hostBytes) {
        this.hostBytes = hostBytes / HOST_ROUNDING * HOST_ROUNDING;
        sizes.putAll(stored.sizes());
        Optional.ofNullable(stored.bases()).ifPresent(bases::putAll);
    }

    public Map<MemoryOption, Long> sizes() {
        return Map.copyOf(sizes);
    }

    Map<MemoryOption, Base> bases() {
        return Map.copyOf(bases);
    }

    /** Raises a size that was too small for this process. */
    void grow(MemoryOption option, long bytes, UnitProcess process) {
        Optional<Long> observed = observed(option, process);
        long declared = declared(option, process.manifest());
        if (!sizes.containsKey(option)) {
            if (process.sizes().containsKey(option) && observed.orElse(declared) >= bytes) {
                // The process ran with a growth that has since been discarded, and the configured size is large enough.
                return;
            }
            bases.put(option, new Base(declared, observed.orElse(null)));
        }
        sizes.put(option, bytes);
    }

    /** Discards each growth for which the manifest has a changed size, or which exceeds the manifest's cap. */
    public void yieldTo(Manifest manifest) {
        forgetIf((option, bytes) -> isOverruled(option, bytes, manifest));
    }

    /** The sizes for a process of this manifest, which may not be in force yet. */
    public Map<MemoryOption, Long> sizesFor(Manifest manifest) {
        return sizes.entrySet().stream()
                .filter(size -> !isOverruled(size.getKey(), size.getValue(), manifest))
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private boolean isOverruled(MemoryOption option, long bytes, Manifest manifest) {
        return bytes > manifest.memory().capBytes().orElse(bytes)
                || overrules(declared(option, manifest), base(option).map(Base::declared), bytes);
    }

    private boolean isOverruled(MemoryOption option, long bytes, UnitProcess process) {
        return process.sizes().containsKey(option)
                && observed(option, process)
                        .filter(own -> overrules(own, base(option).map(Base::observed), bytes))
                        .isPresent();
    }

    /** Whether this process runs with a growth although the operator has since changed the configured size. */
    public boolean overrideOperator(UnitProcess process) {
        return sizes.entrySet().stream().anyMatch(size -> isOverruled(size.getKey(), size.getValue(), process));
    }

    /**
     * Discards each growth for which the JVM options of this process show that the operator has changed the configured
     * size.
     */
    public void yieldTo(UnitProcess process) {
        forgetIf((option, bytes) -> isOverruled(option, bytes, process));
    }

    public void clear() {
        sizes.clear();
        bases.clear();
    }

    /**
     * Whether the configured size {@code own} replaces the raised size {@code grown}. It does if it differs from the
     * {@code earlier} configured size or, if that is unknown, if it is at least as large as {@code grown}.
     */
    private static boolean overrules(long own, Optional<Long> earlier, long grown) {
        return earlier.isPresent() ? own != earlier.get() : own >= grown;
    }

    private void forgetIf(BiPredicate<MemoryOption, Long> condition) {
        sizes.entrySet().removeIf(size -> condition.test(size.getKey(), size.getValue()));
        bases.keySet().retainAll(sizes.keySet());
    }

    private Optional<Base> base(MemoryOption option) {
        return Optional.ofNullable(bases.get(option));
    }

    private long declared(MemoryOption option, Manifest manifest) {
        return new LaunchCommand(manifest.argv(), manifest.environment())
                .options()
                .requested(option, hostBytes);
    }

    private Optional<Long> observed(MemoryOption option, UnitProcess process) {
        return process.jvm()
                .options()
                .map(words -> new SizeOptions(words).without(process.sizes()).requested(option, hostBytes));
    }
}
