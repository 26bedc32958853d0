# The base role: every Linux node of the fleet has it, first of all roles.
role: host
version: 1
description: |
  What any machine of ours carries: the right time, a few kernel settings, and no telnet.
resources:
  - type: package
    name: chrony
    version: present

  - type: file
    path: /etc/chrony/conf.d/fleet.conf
    content: |
      makestep 1 3
      rtcsync

  - type: file
    path: /etc/sysctl.d/60-fleet.conf
    content: |
      kernel.dmesg_restrict = 1
      kernel.kptr_restrict = 2
      net.ipv4.conf.all.rp_filter = 1

  - type: systemd_unit
    name: chrony.service
    state: started
    enabled: true
    restart_on: ["file:/etc/chrony/conf.d/fleet.conf"]

  - type: package
    name: telnetd
    state: absent
