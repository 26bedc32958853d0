- ufw: rule=allow name=OpenSSH
- ufw: rule=allow port=8000 proto=tcp comment="test server"
- ufw: { rule: limit, direction: in, interface: lo, from_ip: "{{ item.from | default(omit) }}", to_port: "{{ item.port }}", proto: udp }
  loop: [{ from: 127.0.0.0/8, port: 53 }, { port: "60:70" }]
- ufw: rule=deny route=yes interface_in=a interface_out=b log=yes from_port=9
- ufw: rule=allow port=23 delete=yes
- ufw: default=reject direction=routed
- ufw: { state: enabled, policy: allow, logging: off }
