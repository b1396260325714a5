// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.originals;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The answers of Consul. */
final class ConsulProtocol implements Protocol {
    private static final Pattern INDEX = Pattern.compile("header\\.x-consul-index|.*\\.(Create|Modify)Index");

    @Override
    public boolean varies(String field) {
        return INDEX.matcher(field).matches();
    }

    /** The tags of an instance have an order. Those of a service, directly below its name, have none. */
    @Override
    public Optional<String> key(String field, JsonElement item) {
        if (item instanceof JsonObject object) {
            JsonObject named = object.get("Service") instanceof JsonObject service ? service : object;
            return Stream.of("CheckID", "ServiceID", "Node", "ID")
                    .filter(named::has)
                    .map(name -> named.get(name).getAsString())
                    .findFirst();
        }
        return field.equals("body") || field.endsWith("Tags") ? Optional.empty() : Optional.of(item.getAsString());
    }
}
