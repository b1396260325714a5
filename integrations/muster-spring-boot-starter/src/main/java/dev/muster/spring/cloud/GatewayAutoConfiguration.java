// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.context.annotation.PropertySource;

/**
 * Lets Spring Cloud Gateway start without {@code grpc-netty}. The gateway creates its JSON-to-gRPC filter if any gRPC library is on
 * the class path, but the filter needs {@code grpc-netty}. If that library is missing, this configuration disables the filter, unless
 * the application enables it explicitly.
 */
@AutoConfiguration
@ConditionalOnClass(name = "org.springframework.cloud.gateway.filter.factory.JsonToGrpcGatewayFilterFactory")
@ConditionalOnMissingClass("io.grpc.netty.NettyChannelBuilder")
@PropertySource("classpath:dev/muster/spring/cloud/gateway-without-grpc.properties")
public class GatewayAutoConfiguration {}
