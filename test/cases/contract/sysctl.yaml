# Only parameters below net. belong to a test node. All others are those of the machine that runs the tests.
- look: cat /proc/sys/net/ipv4/ip_local_port_range; cat /etc/sysctl.d/zz-* | cut -d= -f2
  create: [{ type: sysctl, name: net.ipv4.ip_local_port_range, value: 30000 60001 }]
  created: 30000 60001 30000 60001
  change: [{ type: sysctl, name: net.ipv4.ip_local_port_range, value: 31000 60001 }]
  changed: 31000 60001 31000 60001
  tamper: echo 32000 60001 >/proc/sys/net/ipv4/ip_local_port_range
  removed: 30000 60001
