// SPDX-License-Identifier: Apache-2.0
package dev.muster.ids;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Key;
import dev.muster.client.KeyspaceSpec;
import dev.muster.client.KeyspaceUpdate;
import dev.muster.client.Keyspaces;
import dev.muster.junit.MusterExtension;
import dev.muster.spring.jpa.MusterId;
import dev.muster.support.FreePorts;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.MappedSuperclass;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.data.relational.core.mapping.RelationalMappingContext;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;

@Tag("system")
@ExtendWith(OutputCaptureExtension.class)
final class MusterIdTest {
    @RegisterExtension
    static final MusterExtension muster = new MusterExtension();

    @EnableAutoConfiguration
    static class Application {
        @Bean
        @ConditionalOnProperty("visits")
        RelationalMappingContext visits() {
            RelationalMappingContext mapping = new RelationalMappingContext();
            mapping.setInitialEntitySet(Set.of(Visit.class));
            return mapping;
        }
    }

    @Entity(name = "Bill")
    static class Bill {
        @Id
        @MusterId("bill")
        long id;
    }

    @Entity(name = "Ticket")
    static class Ticket {
        @Id
        @MusterId("ticket")
        Integer id;
    }

    @Entity(name = "Parcel")
    static class Parcel {
        @Id
        @MusterId("wide")
        BigInteger id;
    }

    @Entity(name = "Voucher")
    static class Voucher {
        @Id
        @MusterId("late")
        String id;
    }

    @Entity(name = "Wrong")
    static class Wrong {
        @Id
        @MusterId("bill")
        Double id;
    }

    @MappedSuperclass
    static class Base<T> {
        private T id;

        @Id
        @MusterId("bill")
        T getId() {
            return id;
        }

        void setId(T id) {
            this.id = id;
        }
    }

    @Entity(name = "Refund")
    static class Refund extends Base<Long> {}

    @Entity(name = "Pet")
    static class Pet {
        @Id
        @MusterId("pet")
        int id;

        @MusterId("tag")
        Long tag;
    }

    /** An entity of Spring Data JDBC. */
    static class Visit {
        @org.springframework.data.annotation.Id
        @MusterId("visit")
        Long id;
    }

    @Entity(name = "Owner")
    static class Owner {
        @Id
        @MusterId("owner")
        long id;
    }

    @Test
    void wrongIdsAreReportedAtTheStartUntilTheyAreRepaired(CapturedOutput log) throws Exception {
        Keyspaces keyspaces = muster.client().keyspaces();
        keyspaces.create(KeyspaceSpec.of("pet"));
        String[] repairable = {"'muster keys update pet --max 2147483647'", "'muster keys update pet --rate 1'"};
        String[] unread = {"Pet.tag has no effect", "Visit.id has no effect"};
        try (ConfigurableApplicationContext application = run(List.of(Pet.class), "--visits=true")) {
            assertThat(log.getAll()).contains(repairable).contains(unread).doesNotContain("Pet.id has no effect");
            assertThat(health(application)).contains(repairable).contains(unread);
            assertThat(insert(application, new Pet())).isEqualTo(1);

            keyspaces.update(
                    "pet", KeyspaceUpdate.none().max(Key.of(Integer.MAX_VALUE)).rate(1));
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(health(application))
                            .doesNotContain(repairable)
                            .contains(unread));
        }
    }

    @Entity(name = "Vet")
    static class Vet {
        @Id
        @MusterId("vet")
        Integer id;
    }

    @Test
    void aLowerMaximumIsNoRepairIfTheCeilingWouldSoonPassIt(CapturedOutput log) {
        muster.client().keyspaces().create(KeyspaceSpec.of("vet").rate(10_000));
        run(List.of(Vet.class)).close();

        assertThat(log.getAll()).contains("keys create NEW_NAME --width 31").doesNotContain("--max");
    }

    @Test
    void anIdleApplicationHoldsAThousandIdsAndSkipsZero(CapturedOutput log) {
        Keyspaces keyspaces = muster.client().keyspaces();
        keyspaces.create(KeyspaceSpec.of("owner").start(Key.of(0)).rate(1_000));
        try (ConfigurableApplicationContext application = run(List.of(Owner.class))) {
            await().until(() -> keyspaces.details("owner").info().next().equals(Optional.of(Key.of(1_000))));

            assertThat(insert(application, new Owner())).isEqualTo(1L);
            assertThat(log.getAll()).doesNotContain("@MusterId", "keyspace owner");
        }
    }

    @Test
    void aStartWithoutTheRegistryWaitsOnceAndInsertsFailAtOnce(CapturedOutput log) {
        try (ConfigurableApplicationContext application = run(
                List.of(Bill.class, Owner.class),
                "--muster.endpoints=127.0.0.1:" + FreePorts.next(),
                "--muster.request-timeout=1s")) {
            assertThat(log.getAll()).contains("keyspace bill are not checked", "keyspace owner are not checked");
            assertThatThrownBy(() -> insert(application, new Owner())).hasMessageContaining("no leader has answered");
        }
    }

    @Test
    void idsOfEachTypeComeFromTheirKeyspaces(CapturedOutput log) {
        Keyspaces keyspaces = muster.client().keyspaces();
        keyspaces.create(KeyspaceSpec.of("bill").start(Key.of(1_000)).rate(1_000));
        keyspaces.create(KeyspaceSpec.of("ticket").start(Key.of(Integer.MAX_VALUE)));
        keyspaces.create(KeyspaceSpec.of("wide").width(80).start(new Key(1, 0)));
        try (ConfigurableApplicationContext application = run(
                List.of(Bill.class, Refund.class, Ticket.class, Parcel.class, Voucher.class),
                "--muster.ids.reserve=1m",
                "--muster.ids.reserves.ticket=0")) {
            assertThat(keyspaces.details("bill").info().issued())
                    .as("fetched at the start")
                    .isEqualTo(16);
            assertThat(keyspaces.details("ticket").info().next()).contains(Key.of(Integer.MAX_VALUE));

            assertThat(insert(application, new Bill())).isEqualTo(1_000L);
            assertThat(insert(application, new Refund())).isEqualTo(1_001L);
            assertThat(insert(application, new Parcel())).isEqualTo(BigInteger.TWO.pow(64));
            assertThat(insert(application, new Ticket())).isEqualTo(Integer.MAX_VALUE);
            assertThatThrownBy(() -> insert(application, new Ticket())).hasMessageContaining("31 bits");

            assertThat(log.getAll())
                    .contains("'muster keys create late --start ABOVE_ALL_IDS --rate auto'")
                    .doesNotContain("has no effect");
            assertThatThrownBy(() -> insert(application, new Voucher())).hasMessageContaining("NOT_FOUND");
            keyspaces.create(KeyspaceSpec.of("late").start(Key.of(7)));
            assertThat(insert(application, new Voucher())).isEqualTo("7");
        }
    }

    @Test
    void aWrongTypeOrReserveFailsTheStart() {
        assertThatThrownBy(() -> run(List.of(Wrong.class))).hasStackTraceContaining("expected: the type long");
        assertThatThrownBy(() -> run(List.of(Bill.class), "--muster.ids.reserve=2d"))
                .hasStackTraceContaining("expected: 0 to 24 hours");
    }

    @Test
    void withoutAClientOnlyInsertsFail() {
        try (ConfigurableApplicationContext application = run(List.of(Bill.class), "--muster.enabled=false")) {
            assertThatThrownBy(() -> insert(application, new Bill())).hasMessageContaining("has no client");
        }
    }

    private static ConfigurableApplicationContext run(List<Class<?>> entities, String... arguments) {
        SpringApplication application = new SpringApplication(Application.class);
        application.setDefaultProperties(Map.of(
                "muster.endpoints",
                muster.endpoint(),
                "muster.discovery.register",
                false,
                "spring.application.name",
                "ids"));
        PersistenceManagedTypes types =
                PersistenceManagedTypes.of(entities.stream().map(Class::getName).toArray(String[]::new));
        application.addInitializers(context -> context.getBeanFactory().registerSingleton("entities", types));
        return application.run(arguments);
    }

    /** Spring Boot 3 and 4 have the indicator in different packages. */
    private static String health(ConfigurableApplicationContext application) throws ReflectiveOperationException {
        Object indicator = application.getBean("musterHealthIndicator");
        return indicator
                .getClass()
                .getInterfaces()[0]
                .getMethod("health")
                .invoke(indicator)
                .toString();
    }

    private static Object insert(ConfigurableApplicationContext application, Object entity) {
        EntityManagerFactory factory = application.getBean(EntityManagerFactory.class);
        try (EntityManager entities = factory.createEntityManager()) {
            entities.persist(entity);
            entities.getTransaction().begin();
            entities.getTransaction().commit();
            return factory.getPersistenceUnitUtil().getIdentifier(entity);
        }
    }
}
