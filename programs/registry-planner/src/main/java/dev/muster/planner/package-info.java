// SPDX-License-Identifier: Apache-2.0
/**
 * The planner of {@code hosts.sh}: a pure function from a command and the facts of hosts to steps. The program in {@code dev.muster.hosts}
 * collects the facts and executes the steps. Start with {@link dev.muster.planner.Planner}.
 *
 * <p>Only the operator's machine runs it. A host that could choose the steps could have any key sent to itself.
 *
 * <p>{@code MembershipPlanner} decides
 * which node runs where, {@code CertificatePlanner} and {@code Renewal} what is issued and trusted, and {@code RestartPlanner} the
 * order.
 *
 * <ul>
 *   <li>A plan can end with a question, such as which nodes serve. The program adds the answers and plans again
 *       ({@code PlanBuilder#ask}).
 *   <li>A host that could not be asked has no {@code Host} object, so no rule can take it for an empty one.
 *   <li>Facts grow old, so each restart waits until another host sees a majority without the node
 *       ({@code ClusterStateWaiter#awaitSpare}).
 *   <li>The program keeps no state. An interrupted command is planned again from the facts, which include the former
 *       {@code peers} and a mark on the host.
 * </ul>
 *
 * <h2>hosts.sh decides in Java and acts over ssh</h2>
 *
 * <p>A mistake about majorities, members or CAs stops a cluster. A pure planner can be tested with thousands of random
 * faults in seconds, and its plan is the output of {@code --dry-run}. Revisit when most clusters run under an
 * orchestrator.
 *
 * <p>Rejected: instructions only (many steps on each host); a playbook (for one tool only); decisions in bash (untyped,
 * slow to test); a plan as shell code (text from hosts would run
 * beside the key of the CA).
 *
 * <h2>Where to change what</h2>
 *
 * <ul>
 *   <li>{@code hosts.sh}: {@code Planner}, and {@code SeparateLayout} for all that {@code setup} adds; a new step is a
 *       record in {@code dev.muster.planner.step} with a line in {@code dev.muster.hosts.StepExecutor}.
 *   <li>{@code muster deploy} and {@code rollback}: {@code ReleasePlanner}, {@code Switchover},
 *       {@code RollbackTarget}, {@code Retention}; their steps are in {@code dev.muster.hosts.ReleaseSteps}.
 * </ul>
 */
@NullMarked
package dev.muster.planner;

import org.jspecify.annotations.NullMarked;
