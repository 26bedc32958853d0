description: A small service whose later versions come as upgrades, such as parcels/prober-1.1.0.
resources:
  # Only the first version: once an upgrade is registered, the role leaves the program alone.
  - { type: file, path: /usr/local/bin/prober, source: prober, mode: "0755" }
  - type: file
    path: /etc/systemd/system/prober.service
    content: |
      [Unit]
      Description=Logs the load of the machine
      [Service]
      ExecStart=/usr/local/bin/prober
      User=nobody
      [Install]
      WantedBy=multi-user.target
  - { type: systemd_unit, name: prober.service, state: started, enabled: true }
