description: A WireGuard mesh of all nodes that have this role.
on_release: remove
vars:
  wireguard_prefix: 24
  wireguard_port: 51820
  wireguard_interface: wg0
  wireguard_mesh: default
  wireguard_packages: [wireguard-tools, iproute2]
vars_schema:
  wireguard_address:
    description: The node's IPv4 address in the mesh. Every node needs one
    examples: [10.99.0.1]
    access: true
    type: string
    format: ipv4
  wireguard_key:
    description: "The node's private key, from `rollcall secret generate wireguard_key --type wireguard --per-node role:wireguard`"
    type: string
  wireguard_key_public:
    description: The node's public key, which is generated with `wireguard_key`
    access: true
    type: string
    pattern: "^[A-Za-z0-9+/=]+$"
  wireguard_endpoint:
    description: The address or host name at which the others reach the node, without a port. The default is its address in the roster
    type: string
    anyOf: [{ format: hostname }, { format: ipv6 }]
  wireguard_prefix:
    description: The length of the mesh's network prefix
    type: [integer, string]
    minimum: 1
    maximum: 32
    pattern: "^([12]?[0-9]|3[0-2])$"
  wireguard_port:
    description: The node's UDP port
    access: true
    type: [integer, string]
    minimum: 1
    maximum: 65535
    pattern: "^[1-9][0-9]{0,4}$"
  wireguard_interface:
    description: The name of the interface
    type: string
    pattern: "^[A-Za-z0-9_.-]{1,15}$"
  wireguard_mesh:
    description: Nodes with different values form separate meshes, such as one for each stage
    access: true
    type: [string, integer]
  wireguard_packages:
    description: The packages to install. Add `wireguard-go` if the kernel lacks the module
    type: array
    minItems: 1
    items: { type: string }
# Peers are not pinged, because the first node of a rollout has none that know it.
health:
  - command_output: { run: "wg show {{ wireguard_interface | quote }} public-key", equals: "{{ wireguard_key_public }}" }
resources:
  - type: assert
    name: keeps other tunnels
    env:
      INTERFACE: "{{ wireguard_interface }}"
      PORT: "{{ wireguard_port }}"
      NETWORK: "{{ wireguard_address }}/{{ wireguard_prefix }}"
    source: can-apply.sh
  - { type: package, names: "{{ wireguard_packages }}", recommends: false }
  # A reload changes keys and peers without interrupting traffic. A new address needs a restart, which this file causes.
  # It comes first, because it also marks the configuration as the role's own.
  - type: file
    path: "/etc/wireguard/{{ wireguard_interface }}.address"
    content: "{{ wireguard_address }}/{{ wireguard_prefix }}\n"
    confirm: true
    restarts: ["wg-quick@{{ wireguard_interface }}.service"]
  - type: file
    path: "/etc/wireguard/{{ wireguard_interface }}.conf"
    source: wireguard.conf.j2
    confirm: true
    reloads: ["wg-quick@{{ wireguard_interface }}.service"]
  - { type: directory, path: "/etc/systemd/system/wg-quick@{{ wireguard_interface }}.service.d" }
  # This matters only for the next start, so a reload replaces the restart that a drop-in implies.
  - type: file
    path: "/etc/systemd/system/wg-quick@{{ wireguard_interface }}.service.d/take-over.conf"
    source: take-over.conf
    reloads: ["wg-quick@{{ wireguard_interface }}.service"]
  - { type: systemd_unit, name: "wg-quick@{{ wireguard_interface }}.service", state: started, enabled: true }
  - { type: file, path: /usr/local/bin/wireguard-settings, source: wireguard-settings, mode: "0755" }
  - type: command
    id: peers-loaded
    env: { INTERFACE: "{{ wireguard_interface }}" }
    unless: wireguard-settings compare
    explain: true
    run: wireguard-settings load
    undo: systemctl try-restart "wg-quick@$INTERFACE.service"
