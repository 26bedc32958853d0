# Where shared roles come from. `rollcall vendor` writes this file.

roles:
  docker:
    source: library
    ref: 0.11.0
    sha256: 9762543c9ec6b293c1cfb83a18a043a26c6c1dd3b115b8b95c23d80e079eb423
  firewall:
    source: library
    ref: 0.11.0
    sha256: eb7df94f83e1f44e5db2035b107c81a66bbecefaa617b323c326dc95340cf3d9
  sshd:
    source: library
    ref: 0.11.0
    sha256: e159dbd95aa4f71a98f22fb7795d79d218f3d44f042cb31c3cbfb88451854cbd
