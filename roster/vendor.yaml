# Where shared roles come from. `rollcall vendor` writes this file.

roles:
  docker:
    source: library
    ref: 0.4.0
    sha256: 2e3023c15e85cccfbce86fd42f2b26ccaf8da681d403e4211c262efc1a706a8e
  firewall:
    source: library
    ref: 0.4.0
    sha256: 1735d72669bda7bc4aa1ffa242edf7274cc8a37f0136ec1b7a9b043bb56c54e2
  sshd:
    source: library
    ref: 0.4.0
    sha256: 221d1390b188950ebcf4ea456517f442475142d526227498ddafe876c3d62799
