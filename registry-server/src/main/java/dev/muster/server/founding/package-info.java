/**
 * Cluster bootstrap: founding a cluster, joining an existing one with an empty data folder, and detecting the removal
 * of this node. Start here: {@link dev.muster.server.founding.Founding}.
 *
 * <p>{@code Founding#decide} has these rules. If all configured nodes answer and none is a member, they bootstrap a
 * cluster. If one is a member, the node asks to be admitted ({@code MemberChanges#join}). A node with
 * {@code bootstrap: off} and no backup names a cluster without members ({@code BootstrapSetting}), which keeps peers of all
 * releases from bootstrapping one.
 */
@NullMarked
package dev.muster.server.founding;

import org.jspecify.annotations.NullMarked;
