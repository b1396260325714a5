// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Marks a test that checks a promised time. It needs a {@link QuietMachine}, so these tests run alone. The
 * test also needs the tag of its level. What happens, regardless of when, belongs in another test.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@Tag("timed")
@ExtendWith(QuietMachine.class)
public @interface Timed {}
