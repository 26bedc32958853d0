# A package's script does not flush what it generates, such as a key, and skips a file that exists. One that a power cut has left
# empty would therefore stay empty, although the package counts as installed.

rc_read_boot() { { read -r rc_boot </proc/sys/kernel/random/boot_id; } 2>/dev/null; }

# FUNCTION: runs an operation that runs such scripts. Until its writes are on disk, the note of a due flush names this boot.
rc_run_package_scripts() {
  rc_read_boot && rc_store "${rc_flush_due#"$rc_state"/}" "$rc_boot"
  rc_run_and_flush "$1" "$rc_flush_due"
  set -- "$?"
  sync "${rc_flush_due%/*}"
  return "$1"
}

# Prints the empty files that were written between that note and this boot, other than locks and backups. Outside /etc, an empty
# file may be a database's own.
rc_list_emptied_files() {
  rc_booted=$(awk '$1 == "btime" { machine = $2 } FILENAME == "/proc/1/stat" { printf "%.0f", machine + $22 / 100 + 2 }' /proc/stat /proc/1/stat)
  timeout "$rc_timeout" find /etc -xdev -name .git -prune -o -type f -size 0 -newer "$rc_flush_due" ! -newermt "@$rc_booted" \
    ! -name '*.lock' ! -name '*[-+~]' ! -name '*.dpkg-*' ! -name '*;*' ! -path '*[[:cntrl:]]*' -print
}

rc_configure_again() (
  export DEBIAN_FRONTEND=noninteractive DEBCONF_NONINTERACTIVE_SEEN=true NEEDRESTART_MODE=l UCF_FORCE_CONFFOLD=1
  rc_timed dpkg --force-confdef --force-confold --configure -a
  # One package that fails must not keep the others from their turn.
  find /var/lib/dpkg/info -name '*.list' -newer "$rc_flush_due" ! -newermt "@$rc_booted" | sed 's,.*/,,; s/\.list$//' |
    rc_timed xargs -r -n 1 dpkg-reconfigure
)

# Moves those files away, and lets the packages generate them again. Puts back and prints the ones that no package has generated.
rc_regenerate_emptied_files() (
  exec </dev/null 3>&- 9>&-
  rc_aside=$rc_state/emptied
  mkdir -p "$rc_aside" && rc_list_emptied_files >"$rc_aside/list"
  while IFS= read -r rc_file; do
    cp -a --parents "$rc_file" "$rc_aside" && sync "$rc_aside$rc_file" && rm -f "$rc_file" || printf ' %s' "$rc_file"
  done <"$rc_aside/list"
  if [ -d "$rc_aside/etc" ]; then
    rc_configure_again >/dev/null
    find "$rc_aside/etc" -type f -printf '/etc/%P\n' | while IFS= read -r rc_file; do
      [ ! -e "$rc_file" ] && [ ! -L "$rc_file" ] || continue
      cp -a "$rc_aside$rc_file" "$rc_file"
      printf ' %s' "$rc_file"
    done
  fi
  rc_flush_disks && rm -rf "$rc_aside" && printf '' >"$rc_flush_due" && sync "$rc_flush_due"
)

# Repairs what a power cut during such an operation has left. Fails, once, if files stay empty, and names them in rc_emptied.
rc_repair_after_cut() {
  { read -r rc_noted_boot <"$rc_flush_due"; } 2>/dev/null && rc_read_boot && [ "$rc_noted_boot" != "$rc_boot" ] || return 0
  rc_emptied=$(rc_regenerate_emptied_files)
  [ -z "$rc_emptied" ]
}
