# shellcheck shell=sh
# Functions for a node whose data is /data/site. They look at the machine and the repository, and at none of the script's records.
site=/data/site
name=directory:$site
own=/var/lib/rollcall/data/directory:%data%site

backup() { sh /var/lib/rollcall/backup/backup "$@"; }
unique() { for file; do cat /proc/sys/kernel/random/uuid >"$file"; done; }
sums() { find "$@" -type f -exec sha256sum -z {} + 2>/dev/null | cut -z -c 1-64 | tr '\0' '\n' | sort -u; }

reset() {
  cd /
  findmnt -rno TARGET | grep '^/data/' | sort -r | xargs -r umount
  rm -rf /filler /data/filler /data/disk /data/jail /data/site /data/pgsql* /repos /var/lib/rollcall/data /var/lib/rollcall/pending /var/cache/rollcall-backup /run/fault /run/calls
  cp -a /empty-repos /repos
  mkdir -p "$site" "$own"
  printf 'path %s\nexclude %s/conf/declared\n' "$site" "$site" >"$own/declared"
}

fill() {
  cd "$site" || return
  mkdir -p a b conf uploads/deep empty was-directory private odd
  unique a/x b/x conf/declared conf/other was-file was-directory/x removed mode linked uploads/deep/x
  unique 'odd/a b' 'odd/*' 'odd/[x]' 'odd/b\s' 'odd/-rf' 'odd/%0A' "odd/it's" 'odd/x.~1~' "$(printf 'odd/n\nl')" "$(printf 'odd/t\t\001n\377')"
  head -c 3M /dev/urandom >database
  head -c 1M /dev/urandom >uploads/untouched
  ln linked a/linked
  ln -s a link
  mkfifo pipe
  chown -R 1234:2345 private uploads
  chmod 750 . private
}

migrate() {
  cd "$site" || return
  mv a swapped && mv b a && mv swapped b
  rm -r removed empty was-file was-directory
  mkdir was-file added
  unique was-directory was-file/x added/x conf/other odd/*
  head -c 3M /dev/urandom >database
  ln -sfn b link
  chmod 600 mode
  chmod 2777 . private
  chown 77 private
}

describe() {
  cd "$site" || return
  find . -name 'pgsql_tmp*' -prune -o -name 'late-*' -o -type d -printf '%p %m %U:%G\n' -o -printf '%p %y %m %U:%G %n %l\n' \
    -type f -exec sha256sum {} + | sort
}

# Prints the sums in /root/owed that are neither in the storage, nor set aside, nor readable from a snapshot.
list_lost() {
  sums /data -name stage -prune -o -name filler -o | comm -13 - /root/owed >/run/absent
  [ -s /run/absent ] || return 0
  for snapshot in /repos/n1/snapshots/*; do
    backup restic restore -q --no-cache --no-lock "${snapshot##*/}" --target "/run/read/${snapshot##*/}" >/dev/null 2>&1
  done
  sums /run/read | comm -13 - /run/absent
  rm -rf /run/read
}

# Prints the pack that has the beginning of a small file.
pack_of() {
  blob=$(sha256sum <"$1" | cut -c 1-64)
  pack=$(backup restic find --no-lock --blob --show-pack-id "$blob" | grep -om 1 'pack [0-9a-f]*' | cut -c 6-)
  find /repos -name "${pack:?}*"
}

own_of() { echo "/var/lib/rollcall/data/directory:$(echo "$1" | tr / %)"; }
mark_as_data() { mkdir -p "$1" "$(own_of "$1")" && echo "path $1" >"$(own_of "$1")/declared"; }
mount_disk() { mkdir -p "$2" && mount -t tmpfs -o "size=$1" disk "$2"; }
write_random() { head -c "$1" /dev/urandom >"$2"; }

save_and_request() {
  backup save "directory:$1" || return
  printf 'snapshot %s\nrepository n1\noverwrites yes\n' "$(cut -d ' ' -f 2 "$(own_of "$1")/saved")" >"$(own_of "$1")/request"
}

start_closed() { backup begin-release "$name" '' && backup close-release "$name" ''; }

restore() {
  backup prepare-restore "$@" || return
  for data; do backup put-back "$data" || return; done
  backup finish-restore "$@"
}
