server:
  port: ${LEVERET_ADMIN_PORT:15672}
  shutdown: graceful
  # On Kubernetes, Spring would believe X-Forwarded-For from every private address. ForwardedHeaderValve reads these headers.
  forward-headers-strategy: none
  # For a token of 32 KiB, also as the password of Basic authentication. HeaderLimitValve limits the other headers.
  max-http-request-header-size: 56KB
  servlet:
    encoding:
      force-response: true
    session:
      timeout: 8h
      cookie:
        http-only: true
        same-site: lax
        name: leveret
  tomcat:
    # A connection with a half-sent request takes about 80 KB, because of the header size. Tomcat's 8,192 would fill the heap.
    max-connections: 2000
    # Only the browser knows under which scheme, host and port it reaches the admin.
    use-relative-redirects: true
    # For a login in cookies, beside the result of a form.
    max-http-response-header-size: 16KB
    # For a message that is published from a page. LargeFormFilter decides who may send so much, and when.
    max-http-form-post-size: 20MB
    # A refused body is read and dropped, because many clients see no answer until they have sent all of it.
    max-swallow-size: 64MB
leveret:
  nodes: ${LEVERET_NODES:127.0.0.1:15681}
  secret: ${LEVERET_SECRET:}
  secret-file: ${LEVERET_SECRET_FILE:}
  require-tls: ${LEVERET_REQUIRE_TLS:false}
spring:
  application:
    name: leveret-admin
  main:
    banner-mode: off
    lazy-initialization: true
  jmx:
    enabled: false
  mvc:
    formcontent:
      filter:
        # This filter would consume the bodies of requests to the HTTP API that declare a form.
        enabled: false
  servlet:
    multipart:
      # The HTTP API checks the password before it reads an uploaded file.
      resolve-lazily: true
      max-file-size: 40MB
      max-request-size: 41MB
  web:
    resources:
      cache:
        cachecontrol:
          max-age: 1h
  datasource:
    # Spring closes the database after its scheduled tasks have ended. H2 would do it under them.
    url: ${LEVERET_ADMIN_DATABASE:jdbc:h2:file:${leveret.data-directory:./.leveret}/admin/history;DB_CLOSE_ON_EXIT=FALSE}
    hikari:
      maximum-pool-size: 4
      # After a full disk, H2 closes the database under its open connections, which only a query notices. Once the pool has
      # replaced them, H2 opens the database again.
      connection-test-query: SELECT 1
      # While the disk is full there is no connection, and a change by an operator must not wait long for its record.
      connection-timeout: 5000
  data:
    jpa:
      repositories:
        # The admin starts faster if the history is initialised later.
        bootstrap-mode: lazy
  jpa:
    open-in-view: false
    properties:
      hibernate.boot.allow_jdbc_metadata_access: false
    database-platform: ${LEVERET_ADMIN_DIALECT:org.hibernate.dialect.H2Dialect}
    hibernate:
      ddl-auto: none
  thymeleaf:
    check-template-location: false
management:
  metrics:
    # What /metrics shows, to everybody. promtool objects to the names of the three that are left out.
    enable:
      all: false
      jvm: true
      jvm.compilation: false
      logback: true
      process: true
      process.cpu.time: false
      http.server.requests: true
      http.server.requests.active: false
  endpoint:
    health:
      probes:
        enabled: true
  endpoints:
    web:
      exposure:
        include: health
logging:
  # These libraries would fill the log of every start with lines that no operator can act on.
  level:
    com.zaxxer.hikari: warn
    org.apache.catalina: warn
    # It would quote a malformed request line, whose query may be a search for message content.
    org.apache.coyote.http11.Http11Processor: warn
    org.flywaydb: error
    org.hibernate: warn
    org.hibernate.orm.deprecation: error
    org.springframework: warn
    org.springframework.boot.tomcat: info
  pattern:
    # Names may contain line breaks and other control characters. The log shows a question mark.
    console: >-
      %d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %5p %property{PID} --- [%15.15t] %-40.40logger{39} : %replace(%m){'[\p{Cc}\p{Zl}\p{Zp}]+','?'}%n%replace(%ex){'[\p{Cc}\p{Zl}\p{Zp}&&[^\n\t]]|\n(?!\t|Caused by: |\z)','?'}
