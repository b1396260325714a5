// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.context.annotation.PropertySource;

/**
 * Lets Spring Cloud Gateway start without {@code grpc-netty}. The gateway creates its filter from JSON to gRPC if any library of
 * gRPC is there, but the filter needs that one. Without it, the filter is off unless the application switches it on.
 */
@AutoConfiguration
@ConditionalOnClass(name = "org.springframework.cloud.gateway.filter.factory.JsonToGrpcGatewayFilterFactory")
@ConditionalOnMissingClass("io.grpc.netty.NettyChannelBuilder")
@PropertySource("classpath:dev/muster/spring/cloud/gateway-without-grpc.properties")
public class GatewayAutoConfiguration {}
