// SPDX-License-Identifier: Apache-2.0
package dev.muster.server;

import dev.muster.config.node.TlsMode;
import dev.muster.core.Limits;
import dev.muster.internal.v1.Genesis;
import dev.muster.internal.v1.Settings;
import dev.muster.server.config.ServerConfig;
import dev.muster.server.memory.HeapShares;

/** Creates the genesis (the id and the initial settings of a new cluster) from the configuration of a founding node. Stateless. */
final class GenesisSettings {
    /** The common name of the certificate that {@code muster tls init} issues for the first operator. */
    private static final String OPERATOR = "operator";

    private GenesisSettings() {}

    /**
     * The genesis that this node proposes if it becomes the first leader of the cluster. Access to a cluster that begins with
     * TLS is restricted to the operator from the start.
     *
     * @param epochId a random number that identifies the first epoch
     * @param featureLevel the highest feature level that all founders support
     */
    static Genesis of(ServerConfig config, String clusterId, long epochId, int featureLevel) {
        ServerConfig.Expiry expiry = config.expiry();
        Settings settings = Limits.defaultSettings().toBuilder()
                .setExpiryBudgetPercent(expiry.budgetPercent())
                .setExpiryBudgetMinInstances(expiry.minInstances())
                .setExpiryWindowMillis((int) expiry.window().toMillis())
                .setHoldMillis((int) expiry.hold().toMillis())
                .build();
        boolean restricts = config.tls().mode() == TlsMode.REQUIRE;
        return Genesis.newBuilder()
                .setClusterId(clusterId)
                .setEpochId(epochId)
                .setEpochOrdinal(1)
                .setFeatureLevel(featureLevel)
                .setSettings(settings)
                .setQuotaBytes(HeapShares.defaultQuota(Runtime.getRuntime().maxMemory()))
                .setLockPauseMillis((int) config.lockPause().toMillis())
                .setOperatorCertificate(restricts ? OPERATOR : "")
                .build();
    }
}
