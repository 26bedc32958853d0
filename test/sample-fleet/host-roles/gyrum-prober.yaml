role: gyrum-prober
version: 1
description: |
  Tiny heartbeat daemon every fleet host carries so the watchdog can detect
  liveness loss. The binary (apt package), its folder and config file,
  and its systemd unit. This is the simplest role; if the schema cannot
  describe it cleanly the schema is wrong.
requires: []
mutually_exclusive: []
resources:
  - type: package
    id: package:gyrum-prober
    name: gyrum-prober
    version: present
    state: present

  - type: directory
    id: directory:/etc/gyrum
    path: /etc/gyrum
    mode: "0755"
    owner: root
    group: root
    state: present

  - type: file
    id: file:/etc/gyrum/prober.yaml
    path: /etc/gyrum/prober.yaml
    content: |
      heartbeat_interval_seconds: 60
      warp_endpoint: https://warp.gyrum.ai/api/v1/heartbeat
      host_name_source: /etc/hostname
    mode: "0640"
    owner: root
    group: gyrum # made by the package above, so it exists by the time this is written
    state: present

  - type: systemd_unit
    id: systemd_unit:gyrum-prober.service
    name: gyrum-prober.service
    state: started
    enabled: true
    unit_file: /lib/systemd/system/gyrum-prober.service # shipped by the package; asserted after the install
