// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.bridge.consul.agent.AgentIndex.Query;
import dev.muster.core.RegistryState;
import dev.muster.core.catalog.Catalog;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.name.InstanceName;
import dev.muster.support.Seeds;
import dev.muster.v1.Instance;
import dev.muster.v1.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class AgentIndexTest {
    private static final int STEPS = 100;

    @Test
    void answerHasTheInstancesOfTheGivenStateThatStillExist() {
        Random random = new Random(Seeds.of("test.seed"));
        List<RegistryState> states = new ArrayList<>(List.of(RegistryState.empty()));
        AgentIndex index = new AgentIndex();
        RegistryState newest = states.get(0);
        for (int step = 1; step <= STEPS; step++) {
            states.add(next(states.get(step - 1), random));
            RegistryState state = states.get(random.nextInt(4) == 0 ? random.nextInt(step) : step);

            newest = state.revision() > newest.revision() ? state : newest;
            List<InstanceName> existing = scan(newest).stream()
                    .map(instance -> instance.record().key())
                    .toList();
            List<AgentInstance> expected = scan(state).stream()
                    .filter(instance -> existing.contains(instance.record().key()))
                    .toList();
            List<AgentInstance> ofAgent = expected.stream()
                    .filter(instance -> instance.entry().agent().equals("10.0.0.1"))
                    .toList();
            List<AgentInstance> withId = ofAgent.stream()
                    .filter(instance -> instance.entry().id().equals("s1"))
                    .toList();

            assertThat(index.all(state)).containsExactlyInAnyOrderElementsOf(expected);
            assertThat(index.find(state, new Query.OfAgent("10.0.0.1"))).isEqualTo(ofAgent);
            assertThat(index.find(state, new Query.ById("10.0.0.1", "s1"))).isEqualTo(withId);
            assertThat(index.find(state, new Query.ByCheck("10.0.0.1", "service:s1")))
                    .isEqualTo(withId);
        }
    }

    /** Registers an instance, lets another kind of client replace it, or removes it and forgets that. */
    private static RegistryState next(RegistryState state, Random random) {
        long revision = state.revision() + 1;
        String json = "{\"Name\":\"s" + random.nextInt(3) + "\",\"Port\":80,\"Check\":{\"TTL\":\"30s\"}}";
        PostedService posted = PostedService.of(ConsulJsonReader.parse(json), "10.0.0." + random.nextInt(2), "");
        InstanceName name = posted.name();
        Catalog catalog = state.catalog();
        if (catalog.instance(name) != null && random.nextBoolean()) {
            catalog = catalog.without(name, revision).evictTombstones(0);
        } else {
            Instance instance =
                    random.nextInt(4) == 0 ? posted.instance() : posted.with(Status.STATUS_UP, posted.entry());
            catalog = catalog.with(InstanceRecord.of(
                    name, instance.toBuilder().setModifyRevision(revision).build()));
        }
        return state.toBuilder().catalog(catalog).revision(revision).build();
    }

    private static List<AgentInstance> scan(RegistryState state) {
        List<AgentInstance> found = new ArrayList<>();
        state.catalog()
                .services()
                .forEach(service -> service.instances()
                        .forEach(record -> AgentInstance.of(record).ifPresent(found::add)));
        return found;
    }
}
