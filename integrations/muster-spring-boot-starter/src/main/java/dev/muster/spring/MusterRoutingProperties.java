// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import dev.muster.client.InstanceSelector;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/** Which instances the application calls. Only Spring calls the constructor. Immutable. */
@ConfigurationProperties(prefix = MusterRoutingProperties.PREFIX, ignoreUnknownFields = false)
public final class MusterRoutingProperties {
    static final String PREFIX = "muster.routing";

    /** The conditions for the instances that the application calls, such as "!canary,zone==eu-1". */
    private final InstanceSelector selector;

    /** The selectors of single services, by name. Each replaces the general one, and an empty one selects all. */
    private final Map<String, InstanceSelector> selectors = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    /** Creates the settings, and fails if a selector is invalid. */
    public MusterRoutingProperties(@DefaultValue("") String selector, @DefaultValue Map<String, String> selectors) {
        this.selector = parse("selector", selector);
        selectors.forEach((service, text) -> this.selectors.put(service, parse("selectors." + service, text)));
    }

    /** Reads the settings before the application has beans. */
    public static MusterRoutingProperties from(Binder binder) {
        return binder.bindOrCreate(PREFIX, MusterRoutingProperties.class);
    }

    private static InstanceSelector parse(String property, String text) {
        try {
            return InstanceSelector.parse(text);
        } catch (IllegalArgumentException e) {
            throw new InvalidConfigurationPropertyValueException(PREFIX + "." + property, text, e.getMessage());
        }
    }

    /** Returns the selector for calls of this service. */
    public InstanceSelector selectorOf(String service) {
        return selectors.getOrDefault(service, selector);
    }
}
