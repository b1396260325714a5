// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import dev.muster.core.Limits;
import dev.muster.core.Rejection;
import dev.muster.core.validation.Validation;
import dev.muster.keeper.manifest.Manifest.Address;
import dev.muster.keeper.manifest.Manifest.Listing;
import dev.muster.v1.Endpoint;
import dev.muster.v1.Instance;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.RegisterRequest;
import java.util.Optional;

/**
 * Applies the registry's validation rules to the registration of a unit without contacting a registry. Stateless.
 */
public final class RegistryRules {
    private static final int ANY_PORT = 1;
    private static final String ANY_ADDRESS = "127.0.0.1";

    private RegistryRules() {}

    /** The reason why the registry rejects the unit; empty if it accepts the unit. */
    public static Optional<String> refusal(Manifest manifest) {
        return manifest.listing().flatMap(RegistryRules::refusal);
    }

    private static Optional<String> refusal(Listing listing) {
        try {
            Validation.forFeatureLevel(Limits.FEATURE_LEVEL).register(request(listing));
            return Optional.empty();
        } catch (Rejection e) {
            return Optional.of(toManifestKeys(e.error().getMessage(), listing));
        }
    }

    private static RegisterRequest request(Listing listing) {
        Instance.Builder instance = Instance.newBuilder()
                .setKey(InstanceKey.newBuilder()
                        .setNamespace(listing.namespace())
                        .setService(listing.service())
                        .setId(listing.id()))
                .setZone(listing.zone())
                .setVersion(listing.version())
                .setWeight(listing.weight())
                .putAllMetadata(listing.metadata());
        for (Address address : listing.endpoints()) {
            instance.addEndpoints(Endpoint.newBuilder()
                    .setName(address.name())
                    .setProtocol(address.protocol())
                    .setHost(address.host().equals(Address.OWN_ADDRESS) ? ANY_ADDRESS : address.host())
                    .setPort(address.port().orElse(ANY_PORT)));
        }
        return RegisterRequest.newBuilder().setInstance(instance).build();
    }

    private static String toManifestKeys(String refusal, Listing listing) {
        String text = refusal.replace("instance.key.", "register.").replace("instance.", "register.");
        for (int i = 0; i < listing.endpoints().size(); i++) {
            text = text.replace(
                    "endpoints[" + i + "]",
                    "endpoints." + listing.endpoints().get(i).name());
        }
        return text;
    }
}
