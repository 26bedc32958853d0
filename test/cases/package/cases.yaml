# host-state §2–§4, DESIGN §3.2 `package`, pitfalls 17–26. An instance: want flag status version architecture [foreign].

# host-state/2.package-state, host-state/3.package-query, host-state/4.resource-id
- name: fills in what is left out
  declared: { type: package, name: curl }
  record: { type: package, id: "package:curl", name: curl, version: present, state: present }
  facts: { packages: { curl: { instances: [install ok installed 7.88.1-10 amd64] } } }
  observed: { installed: true, version: 7.88.1-10, status: installed, architecture: amd64 }

# host-state/2.package-name, host-state/4.verb-install, host-state/4.observed-null
- name: a missing package is null, and installed
  declared: { type: package, name: curl }
  facts: { packages: { curl: {} } }
  observed: null
  finding: { "install: missing": { name: curl } }
  effects: [install-package curl null false]

- name: an exact version is asked for as written (1.10 is not 1.1)
  declared: { type: package, name: demo-tool, version: 1.10 }
  facts: { packages: { demo-tool: {} } }
  finding: { "install: missing": { name: demo-tool, version: "1.10" } }
  effects: [install-package demo-tool 1.10 false]

# host-state/2.package-version, host-state/4.verb-upgrade
- name: an older version is upgraded
  declared: { type: package, name: demo-tool, version: 2:0.9~rc1 }
  facts: { packages: { demo-tool: { instances: [install ok installed 1.10 all] } } }
  observed: { installed: true, version: "1.10", status: installed, architecture: all }
  finding: { "upgrade: version": { name: demo-tool, version: 2:0.9~rc1, from: "1.10" } }
  effects: [install-package demo-tool 2:0.9~rc1 false]

- name: a newer version is taken down, and the reviewer is told
  declared: { type: package, name: demo-tool, version: 1.2 }
  facts: { packages: { demo-tool: { instances: [install ok installed 2:0.9~rc1 all] } } }
  finding: { "upgrade: version": { name: demo-tool, version: "1.2", from: 2:0.9~rc1, downgrade: true } }
  effects: [install-package demo-tool 1.2 false]

- name: the same version is as declared
  declared: { type: package, name: demo-tool, version: 2:0.9~rc1 }
  facts: { packages: { demo-tool: { instances: [install ok installed 2:0.9~rc1 all] } } }
  finding: null

- name: (17) removed is not installed, although dpkg prints a version
  declared: { type: package, name: nginx }
  facts: { packages: { nginx: { instances: [deinstall ok config-files 1.22 amd64] } } }
  observed: { installed: false, version: "", status: config-files, architecture: amd64 }
  finding: { "install: config-files": { name: nginx } }
  effects: [install-package nginx null false]

- name: (17) removed is absent
  declared: { type: package, name: nginx, state: absent }
  facts: { packages: { nginx: { instances: [deinstall ok config-files 1.22 amd64] } } }
  observed: { installed: false, version: "", status: config-files, architecture: amd64 }
  finding: null

- name: never heard of is absent
  declared: { type: package, name: nginx, state: absent }
  facts: { packages: { nginx: {} } }
  observed: null
  finding: null

# host-state/2.package-state, host-state/4.verb-remove
- name: what is installed and to be absent is removed
  declared: { type: package, name: nginx, state: absent }
  facts: { packages: { nginx: { instances: [install ok installed 1.22 amd64] } } }
  finding: { "remove: installed": { name: nginx, from: "1.22" } }
  effects: [remove-package nginx]

- name: what is half there and to be absent is removed too
  declared: { type: package, name: nginx, state: absent }
  facts: { packages: { nginx: { instances: [install ok half-configured 1.22 amd64] } } }
  finding: { "remove: half-configured": { name: nginx, from: "1.22" } }
  effects: [remove-package nginx]

- name: (18) of two architectures the node's own counts
  declared: { type: package, name: libssl-dev, version: 3.0.1 }
  facts:
    {
      packages:
        { libssl-dev: { instances: [install ok installed 3.0.2 i386 foreign, install ok installed 3.0.1 amd64] } },
    }
  observed: { installed: true, version: 3.0.1, status: installed, architecture: amd64, other_architectures: [i386] }
  finding: null

- name: (18) another architecture alone is not the package
  declared: { type: package, name: libssl-dev }
  facts: { packages: { libssl-dev: { instances: [install ok installed 3.0.2 i386 foreign] } } }
  finding: { "install: missing": { name: libssl-dev } }
  effects: [install-package libssl-dev null false]

- name: (18) absent means of every architecture, each by its name
  declared: { type: package, name: libssl-dev, state: absent }
  facts:
    {
      packages:
        { libssl-dev: { instances: [install ok installed 3.0.1 amd64, install ok installed 3.0.1 i386 foreign] } },
    }
  finding: { "remove: installed": { name: libssl-dev, from: 3.0.1 } }
  effects: [remove-package libssl-dev, remove-package libssl-dev:i386]

- name: (18) absent of one architecture leaves the other
  declared: { type: package, name: "libssl-dev:i386", state: absent }
  facts:
    {
      packages:
        {
          "libssl-dev:i386": { instances: [install ok installed 3.0.1 amd64, install ok installed 3.0.1 i386 foreign] },
        },
    }
  finding: { "remove: installed": { name: "libssl-dev:i386", from: 3.0.1 } }
  effects: [remove-package libssl-dev:i386]

- name: (19) a package for all architectures answers for each
  declared: { type: package, name: "dnsutils:arm64" }
  facts: { packages: { "dnsutils:arm64": { instances: [install ok installed 9.18 all] } } }
  observed: { installed: true, version: "9.18", status: installed, architecture: all }
  finding: null

- name: (19) a named architecture that is not there is missing
  declared: { type: package, name: "libc6:i386" }
  facts: { packages: { "libc6:i386": { instances: [install ok installed 2.36 amd64] } } }
  observed: null
  finding: { "install: missing": { name: "libc6:i386" } }
  effects: [install-package libc6:i386 null false]

- name: (20) a virtual name is there when somebody provides it
  declared: { type: package, name: default-mta }
  facts: { packages: { default-mta: { providedBy: [exim4-daemon-light] } } }
  observed: { installed: true, version: "", virtual: true, provided_by: [exim4-daemon-light] }
  finding: null

- name: (20) a virtual name that nobody provides is installed as any other
  declared: { type: package, name: default-mta }
  facts: { packages: { default-mta: {} } }
  finding: { "install: missing": { name: default-mta } }
  effects: [install-package default-mta null false]

- name: (21) a version of a virtual name can never be
  declared: { type: package, name: default-mta, version: 4.96 }
  facts: { packages: { default-mta: { providedBy: [exim4-daemon-light] } } }
  finding: "error noop: virtual-version"

- name: a virtual name is never installed, so it is absent
  declared: { type: package, name: default-mta, state: absent }
  facts: { packages: { default-mta: { providedBy: [exim4-daemon-light] } } }
  finding: null

- name: (23) on hold is installed
  declared: { type: package, name: postgresql }
  facts: { packages: { postgresql: { instances: [hold ok installed 15.3 amd64] } } }
  observed: { installed: true, version: "15.3", status: installed, architecture: amd64, hold: true }
  finding: null

- name: (23) a hold is not lifted for another version
  declared: { type: package, name: postgresql, version: 15.4 }
  facts: { packages: { postgresql: { instances: [hold ok installed 15.3 amd64] } } }
  finding: "error noop: package-held version"

- name: (23) nor for a removal
  declared: { type: package, name: postgresql, state: absent }
  facts: { packages: { postgresql: { instances: [hold ok installed 15.3 amd64] } } }
  finding: "error noop: package-held"

- name: (25) half-configured is not installed, and is repaired
  declared: { type: package, name: nginx }
  facts: { packages: { nginx: { instances: [install ok half-configured 1.22 amd64] } } }
  observed: { installed: false, version: "1.22", status: half-configured, architecture: amd64 }
  finding: { "install: half-configured": { name: nginx, repair: true } }
  effects: [install-package nginx null true]

- name: (25) so is what was unpacked only, in the version that is declared
  declared: { type: package, name: nginx, version: "1.23" }
  facts: { packages: { nginx: { instances: [install reinstreq half-installed 1.22 amd64] } } }
  finding: { "install: half-installed": { name: nginx, version: "1.23", repair: true } }
  effects: [install-package nginx 1.23 true]

- name: (25) and what waits for triggers
  declared: { type: package, name: man-db }
  facts: { packages: { man-db: { instances: [install ok triggers-pending 2.11 amd64] } } }
  finding: { "install: triggers-pending": { name: man-db, repair: true } }
  effects: [install-package man-db null true]

- name: a node without dpkg is an error, not a drift
  declared: { type: package, name: curl }
  facts: { has: [systemd] }
  observed: { installed: null, version: "" }
  finding: "error noop: no-dpkg"

- name: a name without an answer is not a missing package
  declared: { type: package, name: curl }
  finding: "error noop: not-observed"

- name: absent has no version
  declared: { type: package, name: curl, state: absent, version: "1.0" }
  problems: [version-of-absent]

- name: refuses a name that apt would read otherwise
  declared: { type: package, name: curl* }
  invalid: "name: must be a package name"

- name: an rpm name may have capitals, and dnf has no holds
  declared: { type: package, name: NetworkManager, hold: true }
  facts: { has: [rpm] }
  finding: "error noop: hold-unsupported"
- name: a hold that is missing
  declared: { type: package, name: curl, hold: true }
  facts: { packages: { curl: { instances: [install ok installed 1.0 amd64] } } }
  finding: { "write: hold": { name: curl } }
  effects: [install-package curl null false, set-hold curl]
- name: neither name nor names
  declared: { type: package }
  problems: [missing-key]

- name: refuses a name that apt would take for a removal
  declared: { type: package, name: curl- }
  invalid: "name: must be a package name"

- name: refuses a word for a version
  declared: { type: package, name: curl, version: latest }
  invalid: "version: must be an exact version, or present"

- name: refuses a key it does not know
  declared: { type: package, name: curl, ensure: latest }
  invalid: ensure

# host-state/2.package-state
- name: refuses another state
  declared: { type: package, name: curl, state: latest }
  invalid: "state: must be present or absent"
