# A package's script does not flush what it generates, such as a key, and skips a file that exists. One that a power cut has left
# empty would therefore stay empty, although the package counts as installed.

# Sets rc_boot to the id of this boot.
rc_read_boot() { { read -r rc_boot </proc/sys/kernel/random/boot_id; } 2>/dev/null; }

# Runs an operation that runs such scripts. Until its writes are on disk, the note of a due flush names this boot.
rc_run_package_scripts() {
  local operation="$1" status
  rc_read_boot && rc_store "${rc_flush_due#"$rc_state"/}" "$rc_boot"
  rc_run_and_flush "$operation" "$rc_flush_due"
  status=$?
  sync "${rc_flush_due%/*}"
  return "$status"
}

rc_print_boot_time() {
  awk '$1 == "btime" { machine = $2 } FILENAME == "/proc/1/stat" { printf "%.0f", machine + $22 / 100 + 2 }' \
    /proc/stat /proc/1/stat
}

# Prints the empty files that were written between that note and this boot, other than locks and backups. Outside /etc,
# an empty file may be a database's own.
rc_list_emptied_files() {
  local booted="$1"
  timeout "$rc_timeout" find /etc -xdev -name .git -prune -o \
    -type f -size 0 -newer "$rc_flush_due" ! -newermt "@$booted" \
    ! -name '*.lock' ! -name '*[-+~]' ! -name '*.dpkg-*' ! -name '*;*' ! -path '*[[:cntrl:]]*' -print
}

rc_configure_again() (
  local booted="$1"
  export DEBIAN_FRONTEND=noninteractive DEBCONF_NONINTERACTIVE_SEEN=true NEEDRESTART_MODE=l UCF_FORCE_CONFFOLD=1
  rc_timed dpkg --force-confdef --force-confold --configure -a
  # One package that fails must not keep the others from their turn.
  find /var/lib/dpkg/info -name '*.list' -newer "$rc_flush_due" ! -newermt "@$booted" | sed 's,.*/,,; s/\.list$//' |
    rc_timed xargs -r -n 1 dpkg-reconfigure
)

# Moves those files away, and lets the packages generate them again. Puts back and prints the ones that no package has
# generated.
rc_regenerate_emptied_files() (
  local aside="$rc_state/emptied" booted file
  exec </dev/null 3>&- 9>&-
  booted=$(rc_print_boot_time)
  mkdir -p "$aside" && rc_list_emptied_files "$booted" >"$aside/list"
  while IFS= read -r file; do
    cp -a --parents "$file" "$aside" && sync "$aside$file" && rm -f "$file" || printf ' %s' "$file"
  done <"$aside/list"
  if [ -d "$aside/etc" ]; then
    rc_configure_again "$booted" >/dev/null
    find "$aside/etc" -type f -printf '/etc/%P\n' | while IFS= read -r file; do
      [ ! -e "$file" ] && [ ! -L "$file" ] || continue
      cp -a "$aside$file" "$file"
      printf ' %s' "$file"
    done
  fi
  rc_flush_disks || exit
  rm -rf "$aside" || exit
  printf '' >"$rc_flush_due" || exit
  sync "$rc_flush_due"
)

# Repairs what a power cut during such an operation has left. Fails, once, if files stay empty, and names them in
# rc_emptied.
rc_repair_after_cut() {
  local noted_boot
  { read -r noted_boot <"$rc_flush_due"; } 2>/dev/null || return 0
  rc_read_boot || return 0
  [ "$noted_boot" != "$rc_boot" ] || return 0
  rc_emptied=$(rc_regenerate_emptied_files)
  [ -z "$rc_emptied" ]
}
