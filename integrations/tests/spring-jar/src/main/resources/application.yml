# The probes have to follow these settings, and two processes must not share the ports.
spring.application.name: shop
server:
  port: 8080
  servlet.context-path: /api
management:
  server.port: 8081
  endpoints.web.base-path: /manage
