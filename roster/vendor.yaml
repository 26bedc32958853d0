# Where shared roles come from. `rollcall vendor` writes this file.

roles:
  docker:
    source: library
    ref: 0.4.0
    sha256: 79dd64e1a1a785643b4b824472d9fee7ed2a0746ac38dbdf123599de55b58896
  firewall:
    source: library
    ref: 0.4.0
    sha256: 2f5ff7a59fa698eb1403e882d18f4abee1c1bc3f8547231cbcde9044d9f0b0e3
  sshd:
    source: library
    ref: 0.4.0
    sha256: 97dccea137c82462c85bb92051575124062d3dc35ef5d2636e08825fd4d5981f
