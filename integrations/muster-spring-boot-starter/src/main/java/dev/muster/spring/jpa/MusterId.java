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
 */
@Documented
@IdGeneratorType(MusterIdGenerator.class)
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.METHOD})
public @interface MusterId {
    /** The name of the keyspace. */
    String value();
}
