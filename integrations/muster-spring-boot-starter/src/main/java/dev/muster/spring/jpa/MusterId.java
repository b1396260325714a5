// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.jpa;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.hibernate.annotations.IdGeneratorType;

/**
 * Takes the id of an entity from a keyspace. Use it beside {@code @Id}, in place of {@code @GeneratedValue}, with
 * Hibernate 6.6 or 7.
 *
 * <p>The id is a {@code long}, an {@code int}, one of their wrappers, a {@code BigInteger} or a decimal {@code String}.
 * It is never 0. The first numbers are fetched when Hibernate starts, and a keyspace that does not suit the id is
 * reported then. Inserts wait as {@link dev.muster.client.Keyspace#failFast} describes.
 *
 * <p>An {@code int} needs a keyspace with {@code --width 31 --rate 1}. HQL's {@code insert ... select} cannot generate
 * such ids.
 *
 * <p>The application fetches about 1,000 numbers at startup, and the reserve then grows with the use. Inserts continue
 * through an outage of the registry while the reserve lasts. Then they fail at once, and leave the connection pool to
 * reads. Only during the first {@code muster.request-timeout} of an outage do they wait, because it may be a failover.
 * An application that starts during an outage waits for that timeout, and has no numbers until the registry returns.
 *
 * <p>Hibernate finds the {@code MusterClient} through Spring. An {@code EntityManagerFactory} that you build yourself
 * needs a {@code SpringBeanContainer} in the property {@code hibernate.resource.beans.container}, and a test slice such
 * as {@code @DataJpaTest} needs a bean of the type {@code MusterClient}.
 *
 * <p>The following mistakes do not stop the application, but the log and the health detail {@code keyspaces} report
 * them. If the keyspace does not exist, inserts fail. If it has no rate, inserts fail soon after an outage begins, and
 * a restore closes the keyspace. If the type of the id is narrower than the keyspace, such as {@code Integer} with the
 * default of 63 bits, a restore can jump beyond the type, and all inserts then fail. The annotation has no effect
 * unless it is beside the {@code @Id} of a Hibernate entity. So it does not work on an order number, or in Spring Data
 * JDBC.
 */
@Documented
@IdGeneratorType(MusterIdGenerator.class)
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.METHOD})
public @interface MusterId {
    /** The name of the keyspace. */
    String value();
}
