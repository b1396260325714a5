// SPDX-License-Identifier: Apache-2.0
/**
 * Tests of keeper processes: supervised processes, their registrations, their incidents and the routes of a proxy.
 * Start here: {@link dev.muster.tests.keeper.KeeperTest}.
 *
 * <ul>
 *   <li>{@code RealProgramsTest} checks that the keeper heals memory errors of Spring Boot and of Debian's Tomcat,
 *       whose {@code catalina.sh} has to be on the path. {@code -Dkeeper.cases=tomcat-25} selects cases.
 *   <li>{@code LastingLeakTest} and {@code ConsoleLeakTest} check that Spring Boot, Node.js and gunicorn fail no call
 *       while each of their processes leaks, and that the console names the field.
 *   <li>{@code DeployedExamplesTest}, {@code Apply*Test} and {@code KeeperDeployIT} check that no call fails while the
 *       keeper deploys its examples (docs/operating/keeper-examples.md), is killed, or loses the registry.
 *   <li>{@code DefaultApplicationTest} checks that Spring Boot with PostgreSQL and a gateway, under a keeper, gets
 *       through two minutes without any node.
 * </ul>
 */
@NullMarked
package dev.muster.tests.keeper;

import org.jspecify.annotations.NullMarked;
