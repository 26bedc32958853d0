# Where shared roles come from. `rollcall vendor` writes this file.

roles:
  docker:
    source: library
    ref: 0.4.0
    sha256: ab671f7642c54ca14d99ffb8b3f66fec68c15a7ec0c8a50521d9033f008f105a
  firewall:
    source: library
    ref: 0.4.0
    sha256: b8f734ef7be6b9a550082a3e7c5729578ceea6de0f4512929f9c09f2543d6199
  sshd:
    source: library
    ref: 0.4.0
    sha256: f29b45adda1941eced3a3d0e0e749c67f9c2a25ea77ef396b75483d9e07a8935
