// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.eureka;

import com.google.gson.JsonObject;
import java.util.Optional;

/**
 * The data center in which a Eureka instance runs. Of the metadata that Eureka has for an Amazon EC2 machine, this keeps only what
 * clients use to find and select instances: the machine id and the availability zone. Immutable.
 */
record DataCenter(boolean isAmazon, Optional<String> machine, Optional<String> zone) {
    static final String FIELD = "dataCenterInfo";
    static final DataCenter OWN = new DataCenter(false, Optional.empty(), Optional.empty());

    private static final String AMAZON = "Amazon";
    private static final String MACHINE = "instance-id";
    private static final String ZONE = "availability-zone";

    static DataCenter of(EurekaJsonReader instance) {
        EurekaJsonReader info = instance.object(FIELD);
        EurekaJsonReader metadata = info.object("metadata");
        return info.text("name").orElse("").equals(AMAZON)
                ? new DataCenter(true, metadata.text(MACHINE), metadata.text(ZONE))
                : OWN;
    }

    /** Returns the JSON form. The class name in it never comes from a client, because Java clients load that class. */
    JsonObject toJson() {
        JsonObject info = new JsonObject();
        info.addProperty(
                "@class", "com.netflix.appinfo." + (isAmazon ? "AmazonInfo" : "InstanceInfo$DefaultDataCenterInfo"));
        info.addProperty("name", isAmazon ? AMAZON : "MyOwn");
        if (isAmazon) {
            JsonObject metadata = new JsonObject();
            machine.ifPresent(id -> metadata.addProperty(MACHINE, id));
            zone.ifPresent(name -> metadata.addProperty(ZONE, name));
            info.add("metadata", metadata);
        }
        return info;
    }
}
