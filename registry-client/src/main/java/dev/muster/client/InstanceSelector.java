// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import dev.muster.selector.MetadataSelector;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects instances by their metadata, version and zone, in the language of {@link LookupQuery#selector}. It works in this process, and
 * thus with nodes of any release. Immutable.
 *
 * <p>{@code version=2.1.0} and {@code version!=2.1.0} test a metadata entry named {@code version}, and not the field.
 * Views, Spring and gRPC channels warn of such a condition, and lookups do so once for each client.
 */
public final class InstanceSelector {
    private static final Logger LOG = LoggerFactory.getLogger(InstanceSelector.class);

    /** Selects every instance. */
    public static final InstanceSelector ALL = new InstanceSelector("");

    private final String text;
    private final MetadataSelector conditions;

    private InstanceSelector(String text) {
        this.text = text;
        this.conditions = MetadataSelector.parse(text);
    }

    /**
     * Parses a selector such as {@code !canary,zone==eu-1}. Logs its {@link #warning}, if it has one.
     *
     * @throws IllegalArgumentException if the text is no selector
     */
    public static InstanceSelector parse(String selector) {
        InstanceSelector parsed = new InstanceSelector(Objects.requireNonNull(selector, "selector"));
        parsed.warning().ifPresent(warning -> LOG.warn("{}: {}", selector, warning));
        return parsed;
    }

    /** Returns a warning if a condition such as {@code version=2} tests the metadata, but may mean the field of that name. */
    public Optional<String> warning() {
        return conditions.warning();
    }

    /** Returns whether there is no condition. */
    public boolean selectsAll() {
        return conditions.selectsAll();
    }

    /** Returns whether all conditions hold for this instance. */
    public boolean matches(ServiceInstance instance) {
        return matches(instance.metadata(), instance.version(), instance.zone());
    }

    /** Returns whether all conditions hold for an instance with these values, for example one of another registry. */
    public boolean matches(Map<String, String> metadata, String version, String zone) {
        return conditions.matches(metadata, version, zone);
    }

    /** Returns the list with only the matching instances. */
    public ServiceSnapshot select(ServiceSnapshot list) {
        if (selectsAll()) {
            return list;
        }
        return new ServiceSnapshot(
                list.namespace(),
                list.service(),
                list.position(),
                list.all().stream().filter(this::matches).toList(),
                list.serving().stream().filter(this::matches).toList(),
                list.fromDisk());
    }

    /** Returns the text of the selector. */
    @Override
    public String toString() {
        return text;
    }
}
