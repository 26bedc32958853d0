# Where shared roles come from. `rollcall vendor` writes this file.

roles:
  docker:
    source: library
    ref: 0.4.0
    sha256: ab671f7642c54ca14d99ffb8b3f66fec68c15a7ec0c8a50521d9033f008f105a
  firewall:
    source: library
    ref: 0.4.0
    sha256: 6188a9ad9a7cfa5cac40882d2917d4cf1da08494553216904c821c776c40782d
  sshd:
    source: library
    ref: 0.4.0
    sha256: 7496960c7e992b8d531020f1b8d49bc4589a9965bdf353e61fb4c942886e93f5
