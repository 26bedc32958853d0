# Where shared roles come from. `rollcall vendor` writes this file.

roles:
  docker:
    source: library
    ref: 0.7.0
    sha256: 4bfb960bfbe24376d0e1bb3070ce2ce43707bdb7632d194187e98c73cf2825a9
  firewall:
    source: library
    ref: 0.7.0
    sha256: 6b24c8c098e305180eee6c4d250726100cdce3dbd5ff34c058e91d8303db5456
  sshd:
    source: library
    ref: 0.7.0
    sha256: bdb093267b836236a7c03f047e950d616238dd27e1f0acd8a27ad501c06e5f67
