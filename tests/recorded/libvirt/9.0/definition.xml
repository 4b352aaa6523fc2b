<!--
WARNING: THIS IS AN AUTO-GENERATED FILE. CHANGES TO IT ARE LIKELY TO BE
OVERWRITTEN AND LOST. Changes to this xml configuration should be made using:
  virsh edit instance-0000002a
or other application using the libvirt API.
-->

<domain type='qemu'>
  <name>instance-0000002a</name>
  <uuid>6c0f5e1a-2b3c-4d5e-8f90-a1b2c3d4e5f6</uuid>
  <metadata>
    <nova:instance xmlns:nova="http://openstack.org/xmlns/libvirt/nova/1.1">
      <nova:package version="34.0.0"/>
      <nova:name>web-1 &lt;R&amp;D&gt; 東京</nova:name>
      <nova:creationTime>2026-12-29 06:08:46</nova:creationTime>
      <nova:flavor name="m1.tiny" id="1">
        <nova:memory>160</nova:memory>
        <nova:disk>1</nova:disk>
        <nova:swap>0</nova:swap>
        <nova:ephemeral>0</nova:ephemeral>
        <nova:vcpus>1</nova:vcpus>
        <nova:extraSpecs/>
      </nova:flavor>
      <nova:image uuid="11111111-2222-4333-8444-555555555555">
        <nova:diskFormat>qcow2</nova:diskFormat>
        <nova:properties>
          <nova:property name="os_admin_user">admin-marker</nova:property>
          <nova:property name="os_command_line">cmdline-marker</nova:property>
        </nova:properties>
      </nova:image>
      <nova:owner>
        <nova:user uuid="aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa">alice@example.org</nova:user>
        <nova:project uuid="bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb">shop-prod</nova:project>
      </nova:owner>
      <nova:root type="image" uuid="11111111-2222-4333-8444-555555555555"/>
      <nova:ports>
        <nova:port uuid="3f2a9c1e-7b44-4d0a-9e55-0c1d2e3f4a5b">
          <nova:ip type="fixed" address="192.0.2.10" ipVersion="4"/>
        </nova:port>
      </nova:ports>
    </nova:instance>
  </metadata>
  <memory unit='KiB'>163840</memory>
  <currentMemory unit='KiB'>163840</currentMemory>
  <vcpu placement='static'>1</vcpu>
  <sysinfo type='smbios'>
    <system>
      <entry name='manufacturer'>OpenStack Foundation</entry>
      <entry name='product'>OpenStack Nova</entry>
      <entry name='version'>34.0.0</entry>
      <entry name='serial'>6c0f5e1a-2b3c-4d5e-8f90-a1b2c3d4e5f6</entry>
      <entry name='uuid'>6c0f5e1a-2b3c-4d5e-8f90-a1b2c3d4e5f6</entry>
      <entry name='family'>Virtual Machine</entry>
    </system>
  </sysinfo>
  <os>
    <type arch='x86_64' machine='pc-i440fx-7.2'>hvm</type>
    <boot dev='hd'/>
    <smbios mode='sysinfo'/>
  </os>
  <features>
    <acpi/>
    <apic/>
  </features>
  <cpu mode='custom' match='exact' check='none'>
    <model fallback='forbid'>qemu64</model>
  </cpu>
  <clock offset='utc'/>
  <on_poweroff>destroy</on_poweroff>
  <on_reboot>restart</on_reboot>
  <on_crash>destroy</on_crash>
  <devices>
    <emulator>/usr/bin/qemu-system-x86_64</emulator>
    <controller type='usb' index='0' model='piix3-uhci'>
      <address type='pci' domain='0x0000' bus='0x00' slot='0x01' function='0x2'/>
    </controller>
    <controller type='pci' index='0' model='pci-root'/>
    <interface type='ethernet'>
      <mac address='fa:16:3e:11:22:33'/>
      <target dev='tap3f2a9c1e-7b'/>
      <model type='virtio'/>
      <driver name='qemu'/>
      <address type='pci' domain='0x0000' bus='0x00' slot='0x03' function='0x0'/>
    </interface>
    <input type='mouse' bus='ps2'/>
    <input type='keyboard' bus='ps2'/>
    <graphics type='vnc' port='-1' autoport='yes' listen='127.0.0.1' passwd='MARKER01'>
      <listen type='address' address='127.0.0.1'/>
    </graphics>
    <audio id='1' type='none'/>
    <video>
      <model type='cirrus' vram='16384' heads='1' primary='yes'/>
      <address type='pci' domain='0x0000' bus='0x00' slot='0x02' function='0x0'/>
    </video>
    <memballoon model='virtio'>
      <address type='pci' domain='0x0000' bus='0x00' slot='0x04' function='0x0'/>
    </memballoon>
  </devices>
</domain>
