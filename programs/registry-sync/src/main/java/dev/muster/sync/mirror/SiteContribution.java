// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.mirror;

import dev.muster.client.ServiceInstance;
import java.util.ArrayList;
import java.util.List;

/**
 * What another site can contribute to a local service. Immutable.
 *
 * @param site the name of the site
 * @param hasContact whether the mirror has contact with the site, or can assume that the instances still serve without
 *     it
 * @param instances those that take requests, with their keys in the local service
 */
record SiteContribution(String site, boolean hasContact, List<ServiceInstance> instances) {

    /**
     * Chooses the copies for a local service that has only {@code own} serving instances and needs {@code below}. Adds
     * all instances of one site after the other, nearest first, until there are enough. A site without contact is
     * probably unreachable for callers too, so it is used only if nothing else serves.
     */
    static List<ServiceInstance> choose(List<SiteContribution> nearestFirst, int own, int below) {
        List<ServiceInstance> chosen = fill(nearestFirst, true, below - own);
        return own == 0 && chosen.isEmpty() ? fill(nearestFirst, false, below) : chosen;
    }

    private static List<ServiceInstance> fill(List<SiteContribution> offers, boolean withContact, int missing) {
        List<ServiceInstance> chosen = new ArrayList<>();
        for (SiteContribution offer : offers) {
            if (chosen.size() < missing && offer.hasContact() == withContact) {
                chosen.addAll(offer.instances());
            }
        }
        return chosen;
    }
}
