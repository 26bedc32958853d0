#!/usr/bin/env bash
# program-layer.sh PREFIX PROGRAM...: packs programs of a conda prefix and their libraries as an image layer, below /usr/local.
# Prints the layer's cached name, which has the extensions .tar.gz and .id.
set -euo pipefail
umask 022
prefix=$1
shift
layer=$prefix/layer-$({ cat "$0"; echo "$*"; } | sha256sum | cut -c1-12)
exec 9>"$layer.lock"
flock 9
if [[ ! -e $layer.id ]]; then
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  mkdir -p "$work"/root/usr/local/{bin,lib}
  for program; do
    cp -L "$prefix/bin/$program" "$work/root/usr/local/bin/"
    # The base layer has the C library, but not the empty stubs against which conda-forge links.
    { ldd "$prefix/bin/$program" 2>/dev/null || :; } |
      awk -v prefix="$prefix" 'index($3, prefix) == 1 || $1 ~ /^lib(pthread|dl|rt)\./ { print $3 }' |
      xargs -r cp -L -t "$work/root/usr/local/lib"
  done
  tar -C "$work/root" --sort=name --mtime=@0 --owner=0 --group=0 -cf "$work/layer.tar" .
  gzip -1n <"$work/layer.tar" >"$layer.tar.gz"
  sha256sum <"$work/layer.tar" | cut -c1-64 >"$layer.id"
fi
echo "$layer"
