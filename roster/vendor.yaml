# Where shared roles come from. `rollcall vendor` writes this file.

roles:
  docker:
    source: library
    ref: 0.4.0
    sha256: babdbafe53b3fa9a8092801bded89fa11574d7daf380a1aa795bf73a4b7c8cbc
  firewall:
    source: library
    ref: 0.4.0
    sha256: 58d0e77232fec3032321b7dd59b5e1e695959a5f19f12a751d83a67be8079b60
  sshd:
    source: library
    ref: 0.4.0
    sha256: 7966d9b396b964fc4b2b63a9712887dee26ff22cd5fc45ce7e33b371d77983e3
