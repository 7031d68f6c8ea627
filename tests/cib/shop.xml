<!-- SPDX-License-Identifier: Apache-2.0 -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration>
<crm_config><cluster_property_set id="options">
 <nvpair id="strategy" name="placement-strategy" value="balanced"/>
 <nvpair id="limit" name="migration-limit" value="3"/>
 <nvpair id="quorum" name="no-quorum-policy" value="freeze"/>
</cluster_property_set></crm_config>
<nodes>
 <node id="1" uname="n1">
  <instance_attributes id="n1-a"><nvpair id="n1-rack" name="rack" value="Ann's"/><nvpair id="n1-san" name="san" value="Fast"/><nvpair id="n1-w" name="weight" value="10"/></instance_attributes>
  <utilization id="n1-u"><nvpair id="n1-cpu" name="cpu" value="8"/><nvpair id="n1-gpu" name="gpu" value="2"/></utilization>
 </node>
 <node id="2" uname="n2"><instance_attributes id="n2-a"><nvpair id="n2-s" name="standby" value="on"/></instance_attributes></node>
 <node id="3" uname="n3"/>
</nodes>
<resources>
 <primitive id="pdu" class="stonith" type="fence_apc"><instance_attributes id="pdu-a">
  <nvpair id="pdu-map" name="pcmk_host_map" value="n1:1;n2:2,3"/><nvpair id="pdu-ip" name="ip" value="192.0.2.1"/>
  <nvpair id="pdu-pw" name="passwd" value="hunter2"/><nvpair id="pdu-c" name="community" value="hunter2"/>
 </instance_attributes></primitive>
 <template id="vm" class="ocf" provider="heartbeat" type="VirtualDomain">
  <utilization id="vm-u"><nvpair id="vm-m" name="hv_memory" value="512"/><nvpair id="vm-c" name="cpu" value="2"/></utilization>
 </template>
 <primitive id="web1" template="vm">
  <meta_attributes id="low" score="1"><nvpair id="low-p" name="priority" value="1"/></meta_attributes>
  <meta_attributes id="high" score="2"><nvpair id="high-p" name="priority" value="9"/><nvpair id="threshold" name="migration-threshold" value="3"/><nvpair id="expiry" name="failure-timeout" value="5min"/></meta_attributes>
  <utilization id="web1-u"><nvpair id="web1-m" name="hv_memory" value="768"/><nvpair id="web1-g" name="gpu" value="1"/></utilization>
  <operations><op id="stop" name="stop" interval="0" timeout="2min"/><op id="watch" name="monitor" interval="10s"/></operations>
 </primitive>
 <primitive id="web2" template="vm"><meta_attributes id-ref="high"/></primitive>
 <group id="back">
  <meta_attributes id="back-m"><nvpair id="back-r" name="target-role" value="Stopped"/><nvpair id="back-s" name="resource-stickiness" value="INFINITY"/></meta_attributes>
  <primitive id="db" template="vm"/><primitive id="order" template="vm"/>
 </group>
 <primitive id="ip" class="ocf" provider="heartbeat" type="IPaddr2"/>
 <clone id="many"><primitive id="_xen" class="ocf" provider="heartbeat" type="Xen"/></clone>
</resources>
<constraints>
 <rsc_location id="ban" rsc="back" node="n3" score="-INFINITY"/>
 <rsc_location id="pin" rsc="back" node="n1" score="INFINITY" resource-discovery="never"/>
 <rsc_location id="avoid" rsc-pattern="^web[0-9]+$" node="n2" score="-20"/>
 <rsc_location id="mixed" rsc="web1"><rule id="r1" score="50" boolean-op="or">
  <expression id="e1" attribute="#uname" operation="eq" value="N2"/>
  <rule id="r2" score="0"><expression id="e2" attribute="san" operation="ne" value="fast"/><expression id="e3" attribute="weight" operation="gte" value="5"/></rule>
 </rule></rsc_location>
 <rsc_location id="again" rsc="web2"><rule id-ref="r1"/></rsc_location>
 <rsc_location id="racked" rsc="db"><rule id="r3" score="-INFINITY"><expression id="e4" attribute="rack" operation="not_defined"/></rule></rsc_location>
 <rsc_location id="ping" rsc="vm"><rule id="r4" score="-INFINITY"><expression id="e5" attribute="pingd" operation="not_defined"/></rule></rsc_location>
 <rsc_location id="dated" rsc="db"><rule id="r5" score="5"><date_expression id="e6" operation="lt" end="2030-01-01"/></rule></rsc_location>
 <rsc_colocation id="spread" score="-INFINITY"><resource_set id="s1"><resource_ref id="webs"/><resource_ref id="back"/></resource_set></rsc_colocation>
 <rsc_colocation id="near" rsc="many" with-rsc="db" score="30" node-attribute="rack"/>
 <rsc_order id="chain">
  <resource_set id="s2"><resource_ref id="back"/><resource_ref id="ip"/><resource_ref id="many"/></resource_set>
  <resource_set id="s3" sequential="false"><resource_ref id="web1"/><resource_ref id="web2"/></resource_set>
 </rsc_order>
 <rsc_order id="maybe" first="web1" then="web2" kind="Optional"/>
 <rsc_ticket id="site" rsc="db" ticket="east"/>
</constraints>
<rsc_defaults>
 <meta_attributes id="defaults"><nvpair id="live" name="allow-migrate" value="true"/></meta_attributes>
 <meta_attributes id="for-now" score="9"><rule id-ref="r5"/><nvpair id="now-s" name="resource-stickiness" value="7"/></meta_attributes>
</rsc_defaults>
<tags><tag id="webs"><obj_ref id="web1"/><obj_ref id="web2"/></tag></tags>
</configuration><status/></cib>
