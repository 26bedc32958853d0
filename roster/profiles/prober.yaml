profile: prober
runtime: { type: systemd, service: prober.service }
install_target: /usr/local/bin/prober
version: { command: /usr/local/bin/prober --version }
