- manager: apt
  setup: cp -r /srv/apt /srv/vendor1; cp -r /srv/apt /srv/vendor2
  look: apt-cache madison demo-depends | grep -o 'vendor.'
  create: [{ type: package_repository, name: vendor, url: "file:/srv/vendor1", suites: [./], trusted: true }]
  created: vendor1
  change: [{ type: package_repository, name: vendor, url: "file:/srv/vendor2", suites: [./], trusted: true }]
  changed: vendor2
  tamper: rm /etc/apt/sources.list.d/vendor.sources

- manager: dnf
  setup: cp -r /srv/rpm /srv/vendor1; cp -r /srv/rpm /srv/vendor2
  look: dnf -q repoquery --repo vendor --location needs-demo | grep -o 'vendor.'
  create: [{ type: package_repository, name: vendor, url: "file:///srv/vendor1", trusted: true }]
  created: vendor1
  change: [{ type: package_repository, name: vendor, url: "file:///srv/vendor2", trusted: true }]
  changed: vendor2
  tamper: rm /etc/yum.repos.d/vendor.repo
