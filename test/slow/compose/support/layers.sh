#!/usr/bin/env bash
# layers.sh: builds the layers of the test images from Debian 13's busybox, PostgreSQL, MariaDB, Redis and SQLite, and prints their
# cached directory. It holds NAME.tar.gz, and the digest of the uncompressed archive in NAME.id.
set -euo pipefail
umask 022
self=$(readlink -f "$0")
here=$(dirname "$self")

# Runs in a mount namespace of its own, where $root is a node image with those packages.
build() {
  local lower=$1 work=$2 root=$2/root bin=/usr/lib/postgresql/17/bin lib=/usr/lib/postgresql/17/lib applet layer
  mkdir -p "$root" "$work"/{out,base/{bin,etc,tmp},app/www/cgi-bin,postgres/var/lib/postgresql/data}
  mount -t overlay overlay -o "lowerdir=$lower" "$root"
  mount --rbind /dev "$root/dev"
  # copy LAYER PATH...: copies files of the node image, and the libraries that they need.
  copy() {
    local libraries
    mapfile -t libraries < <(chroot "$root" ldd "${@:2}" 2>/dev/null | grep -Po '(=> |^\t)\K/\S+' | sort -u)
    chroot "$root" tar -ch "${@:2}" "${libraries[@]}" 2>/dev/null | tar -x -C "$work/$1"
  }

  copy base /bin/busybox "$bin/psql" "$bin/pg_isready"
  for applet in $(chroot "$root" busybox --list | grep -vx busybox); do ln -s busybox "$work/base/bin/$applet"; done
  ln -s "$bin/psql" "$bin/pg_isready" "$work/base/bin/"
  chmod 1777 "$work/base/tmp"
  printf 'root:x:0:0::/:/bin/sh\npostgres:x:999:999::/tmp:/bin/sh\n' >"$work/base/etc/passwd"
  printf 'root:x:0:\npostgres:x:999:\n' >"$work/base/etc/group"

  install -D "$here/image-app.sh" "$work/app/bin/app"
  ln -s /bin/app "$work/app/www/cgi-bin/index.cgi"

  copy postgres "$bin"/{postgres,initdb,pg_dump,pg_dumpall} "$lib"/{plpgsql,dict_snowball}.so /usr/share/postgresql/17 /usr/share/zoneinfo/{UTC,Etc}
  install -D "$here/image-postgres.sh" "$work/postgres/bin/start-postgres"
  ln -s "$bin/pg_dumpall" "$work/postgres/bin/"

  mkdir "$work/stores"
  copy stores "$bin"/{postgres,initdb,pg_dump,pg_dumpall,pg_amcheck} "$lib"/{plpgsql,dict_snowball,amcheck}.so \
    /usr/share/postgresql/17 /usr/share/zoneinfo/{UTC,Etc} /usr/sbin/mariadbd /usr/share/mariadb \
    /usr/bin/{mariadb,mariadb-dump,mariadb-install-db,my_print_defaults,redis-server,redis-cli,sqlite3}
  install -D "$here/image-stores.sh" "$work/stores/bin/shop"
  mkdir -p "$work/stores/www/cgi-bin"
  ln -s /bin/shop "$work/stores/www/cgi-bin/index.cgi"

  for layer in base app postgres stores; do
    tar -C "$work/$layer" --sort=name --mtime=@0 --owner=0 --group=0 -cf "$work/$layer.tar" .
    sha256sum <"$work/$layer.tar" | cut -c1-64 >"$work/out/$layer.id"
    gzip -1n <"$work/$layer.tar" >"$work/out/$layer.tar.gz"
  done
}
if [[ ${1:-} == __build ]]; then
  build "${@:2}"
  exit
fi

packages=postgresql-17/mariadb-server,redis-server,sqlite3
image=$(ROLLCALL_FLEET_SUITE=trixie ROLLCALL_FLEET_EXTRA_PACKAGES=$packages "$here/../../../fleet/node/image.sh")
eval "$image"
layers=$(dirname "${lower%%:*}")/layers-$({ cat "$self" "$here"/image-*.sh; echo "$lower"; } | sha256sum | cut -c1-12)
exec 9>"$layers.lock"
flock 9
if [[ ! -d $layers ]]; then
  work=$(mktemp -d "$layers.XXXXXX")
  trap 'rm -rf "$work"' EXIT
  unshare --mount "$self" __build "$lower" "$work" >&2
  mv "$work/out" "$layers"
fi
echo "$layers"
