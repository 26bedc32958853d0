#!/usr/bin/env bash
# current-uutils.sh: prints a cached directory with the uutils of Debian testing. Its `coreutils` runs on a node that has
# the directory as /opt/uutils, because it needs a newer C library than stable has.
set -euo pipefail
umask 022
cache=${XDG_CACHE_HOME:-$HOME/.cache}/rollcall-tools/uutils-$(date +%Y%m)
if [[ ! -d $cache ]]; then
  # The mirror is the one from which the nodes' image was built.
  base=$(bash "$(dirname "${BASH_SOURCE[0]}")/../../fleet/fleet.sh" image | sed -n 's/^lower=.*://p' | tail -n 1)
  mirror=$(awk '$1 == "deb" { print $2; exit }' "$base/etc/apt/sources.list")
  mkdir -p "${cache%/*}"
  work=$(mktemp -d "$cache.XXXXXX")
  trap 'rm -rf "$work"' EXIT
  cd "$work"
  mkdir -p lists/partial root out
  touch status
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror testing main" >sources.list
  apt=(apt-get -qq -o "Dir::Etc::SourceList=$work/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::State::Lists=$work/lists"
    -o "Dir::State::status=$work/status" -o "Dir::Cache=$work" -o Acquire::Languages=none -o APT::Sandbox::User=root)
  "${apt[@]}" update >&2
  "${apt[@]}" download rust-coreutils libc6 patchelf libstdc++6 libgcc-s1 >&2
  for package in *.deb; do dpkg -x "$package" root; done
  libraries=$(dirname root/usr/lib/*/libc.so.6)
  loader=$(basename "$libraries"/ld-linux*)
  cp -a "$libraries"/*.so* root/usr/bin/coreutils out/
  "$libraries/$loader" --library-path "$libraries" root/usr/bin/patchelf \
    --set-interpreter "/opt/uutils/$loader" --force-rpath --set-rpath /opt/uutils out/coreutils
  mv -T out "$cache"
fi
echo "$cache"
