<!-- Until a node's own settings are read, and for every other command: only what is wrong, on standard error. -->
<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder class="ch.qos.logback.core.encoder.LayoutWrappingEncoder">
      <layout class="dev.weir.node.logging.TextLayout"/>
    </encoder>
  </appender>
  <root level="WARN"><appender-ref ref="console"/></root>
</configuration>
