<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="hotslot" tests="13" failures="0" errors="0" skipped="0">
  <testsuite name="Replaying a flash sale at three times the recorded load" tests="13" failures="0" errors="0" skipped="0">
    <testcase classname="baseline" name="errors.rate == 0">
      <system-out>measured 0</system-out>
    </testcase>
    <testcase classname="this-year" name="errors.rate == 0">
      <system-out>measured 0</system-out>
    </testcase>
    <testcase classname="six-primaries" name="errors.rate == 0">
      <system-out>measured 0</system-out>
    </testcase>
    <testcase classname="replica-reads" name="errors.rate == 0">
      <system-out>measured 0</system-out>
    </testcase>
    <testcase classname="local-cache" name="errors.rate == 0">
      <system-out>measured 0</system-out>
    </testcase>
    <testcase classname="coalescing" name="errors.rate == 0">
      <system-out>measured 0</system-out>
    </testcase>
    <testcase classname="baseline" name="node.utilization.max &gt; 99%">
      <system-out>measured 100%</system-out>
    </testcase>
    <testcase classname="baseline" name="p99 &gt; 50ms">
      <system-out>measured 299 ms</system-out>
    </testcase>
    <testcase classname="this-year" name="node.utilization.max &lt; 60%">
      <system-out>measured 41.3%</system-out>
    </testcase>
    <testcase classname="this-year" name="p99 &lt; 1ms">
      <system-out>measured 248 µs</system-out>
    </testcase>
    <testcase classname="six-primaries" name="node.utilization.max &gt; 99%">
      <system-out>measured 100%</system-out>
    </testcase>
    <testcase classname="replica-reads" name="p99 &lt; 2ms">
      <system-out>measured 250 µs</system-out>
    </testcase>
    <testcase classname="local-cache" name="p99 &lt; 1ms">
      <system-out>measured 245 µs</system-out>
    </testcase>
    <system-out>PROBLEM The hot key article:4711 (slot 10215) takes 76% of the busy time of primary 1, which is at 100% CPU.&#xA;RESULT 4 of 6 strategies meet the SLO. Of those, this-year comes first.&#xA;baseline serves 161k ops/s of the 182k ops/s offered, P99 299 ms.&#xA;this-year serves 60.5k ops/s, P99 248 µs, primary 1 at 41% CPU.&#xA;SLO Defaults: errors.rate &lt; 0.1%, overloaded == 0&#xA;</system-out>
  </testsuite>
</testsuites>
