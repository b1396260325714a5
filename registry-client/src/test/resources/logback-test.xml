<configuration>
  <!-- Tests that read a log switch it on. -->
  <root level="OFF"/>
</configuration>
