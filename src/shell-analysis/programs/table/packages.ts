/** The behaviour table for the package managers of distributions and programming languages. */
export const PACKAGE_PROGRAMS = `
apt apt-get aptitude:
  values -o -t -c --target-release --option
  lists list search show policy madison changelog depends rdepends why showsrc
  fact check
  lists --dry-run -s --simulate --just-print --print-uris
  changes download source
  asks install remove purge upgrade full-upgrade dist-upgrade safe-upgrade autoremove autopurge build-dep reinstall
  changes

yum dnf dnf5 microdnf tdnf zypper:
  values --repo --enablerepo --disablerepo --releasever --installroot
  lists search info repolist repoquery provides whatprovides deplist lr lu se module/list history#1 history/list history/info updateinfo
  lists list#1 list/installed#2 list/updates#2 list/available#2 list/upgrades#2
  fact list check check-update verify needs-restarting
  lists --assumeno --dry-run
  changes download clean makecache config-manager mark versionlock refresh ref ar addrepo rr removerepo lock al modifyrepo mr
  asks

apt-cache apt-config dpkg-architecture apt-show-versions repoquery:
  lists

apt-mark:
  lists show*
  changes

apt-key:
  lists list
  changes

add-apt-repository apt-add-repository:
  changes -y --yes --remove
  hangs : the command waits for the Enter key; add \`-y\`

apt-file:
  fact search find list
  changes

apt-ftparchive apt-listchanges apt-secure reprepro aptly unattended-upgrade unattended-upgrades debconf-set-selections:
  lists --dry-run
  changes

debconf-show debconf-get-selections:
  lists

dpkg:
  expression --compare-versions
  weak -s --status -l --list : the command exits 0 for a package that was removed but not purged; test the state: dpkg-query -W -f='\${db:Status-Status}' NAME
  fact -L --listfiles -S --search -V --verify -C --audit -I --info -c --contents
  lists --get-selections --print-architecture --print-foreign-architectures -p --print-avail
  changes

dpkg-query:
  values -f --showformat
  weak -l --list -s --status -W --show : the command exits 0 for a package that was removed but not purged; test the state: … | grep -qx installed
  fact

dpkg-deb:
  fact -I --info -c --contents -f --field
  changes

dpkg-reconfigure debconf-communicate:
  changes -f --frontend
  asks

dpkg-divert dpkg-statoverride:
  fact --list --listpackage --truename
  changes

dpkg-trigger dpkg-preconfigure debsign dpkg-buildpackage debuild ucf ucfr:
  changes

debsums needs-restarting:
  fact

rpm rpm2cpio:
  fact -q -qa -qi -ql -qf -qc -V -Va --query --verify -K --checksig
  lists --eval --showrc
  changes

apk:
  fact info verify audit
  lists search list policy stats dot
  changes

pacman yay paru:
  fact -Q* -D* -T* -F*
  lists -Ss -Si
  changes --noconfirm
  hangs : pacman prompts for confirmation, but steps are not interactive; add \`--noconfirm\`

do-release-upgrade:
  fact -c --check-dist-upgrade-only
  changes -f --frontend
  hangs : the command prompts for confirmation; add \`-f DistUpgradeViewNonInteractive\`

emerge:
  lists -p --pretend -s --search
  changes

snap flatpak:
  lists list#1 find search refresh/--list changes tasks remotes known warnings version
  fact list info services
  changes

pip pip3 pipx uv:
  asks uninstall
  lists list#1 freeze config cache index search tool/list
  fact list show check pip/check pip/show
  changes

conda mamba micromamba:
  lists list env/list info search config
  asks install remove create update
  changes

npm pnpm yarn bun:
  values -C --prefix --cwd
  lists list#1 ls#1 outdated config root bin prefix search run#1 whoami get version#1 fund ping
  fact view show list ls audit test doctor why
  hangs start run/dev run/start run/watch
  changes

npx pnpx bunx corepack:
  changes

gem bundle bundler:
  values -v
  fact list search contents which check show outdated audit
  lists environment info env config
  changes

cargo rustup rustc:
  fact check test clippy verify which fmt/--check
  lists show tree metadata search
  changes

composer pear pecl:
  fact show validate check-platform-reqs diagnose audit
  lists list outdated
  changes

cpan cpanm:
  changes

go:
  fact vet test list
  lists env doc
  changes

brew port:
  fact list ls
  lists info search outdated config deps leaves
  changes

nix nix-env nix-channel guix nixos-rebuild nix-store:
  fact -q --query
  lists search show-config dry-build
  changes

pkg-config pkgconf:
  fact

helm:
  values -n --namespace -f --values --set --kube-context --version --timeout --set-string --repo
  fact status test lint verify template get/*
  lists list ls search history show env version plugin/list repo/list get
  changes

subscription-manager:
  fact status
  lists identity list repos
  changes

pro ua ubuntu-advantage:
  lists status security-status version
  asks
`;
