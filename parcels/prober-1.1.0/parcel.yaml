# A draft. Its address is a placeholder for the role's program with `version=1.1.0`.
id: prober-1.1.0
kind: upgrade
profile: prober
source_version: [1.0.0]
binary_name: prober
target_version: 1.1.0
target_url: https://releases.example.org/prober-1.1.0
target_checksum: sha256:22b4e778a0d2601a6d3cd148164c7d0825455877b57856e776fed47724bf833c
strategy: { type: rolling, health_wait: 10s }
