# Prints which machine this is, which tools it has, and which run has claimed it.
rc_print_identity() {
  local kernel='' line='' file
  { read -r kernel </proc/sys/kernel/ostype; } 2>/dev/null
  printf 'kernel %s\n' "${kernel:-$(uname -s)}"
  { read -r line </proc/sys/kernel/random/boot_id; } 2>/dev/null && printf 'boot %s\n' "$line"
  [ ! -e /run/reboot-required ] || echo reboot-required
  if [ -r /etc/machine-id ]; then
    while IFS= read -r line; do printf 'machine-id %s\n' "$line"; done </etc/machine-id
    printf 'machine-id-rest %s\n' "$line"
  fi
  if command -v dpkg-query >/dev/null 2>&1; then echo 'has dpkg'; elif command -v dnf >/dev/null 2>&1; then
    echo 'has rpm'
    [ ! /usr/bin/dnf -ef /usr/bin/dnf5 ] || echo 'has dnf5'
    rc_print_rpm_reboot
  fi
  if [ -d /run/systemd/system ] && command -v systemctl >/dev/null 2>&1; then echo 'has systemd'; fi
  command -v curl >/dev/null 2>&1 || command -v wget >/dev/null 2>&1 || printf 'fetches-nothing %s\n' "$(uname -m)"
  rc_read_fence
  [ -z "$rc_fence" ] || printf 'fence %s\n' "$rc_fence"
  [ -z "$rc_authority" ] || printf 'authority %s\n' "$rc_authority"
  for file in "$rc_state"/unfinished/*; do [ ! -e "$file" ] || printf 'unfinished %s\n' "${file##*/}"; done
  if [ -s "$rc_state/at-work" ] && command -v flock >/dev/null 2>&1; then
    flock -s -n 9 9<"$rc_state/lock" || [ $? -ne 1 ] || echo busy
  fi
}

# Prints the restarts and reloads that are still due.
rc_print_pending() {
  local file line
  for file in "$rc_state"/pending/*; do
    case $file in *.new) continue ;; esac
    { IFS= read -r line <"$file"; } 2>/dev/null && printf '%s\n' "$line"
  done
}

# Prints the owned resources and the last run's outcome, with one process.
rc_print_stored() {
  local last=''
  set --
  [ ! -r "$rc_state/owned" ] || set -- "$rc_state/owned"
  { read -r last <"$rc_state/last"; } 2>/dev/null
  case $last in '' | [!A-Za-z0-9]* | *[!A-Za-z0-9._-]*) ;; *)
    [ ! -r "$rc_state/runs/$last/outcome" ] || set -- "$@" "$rc_state/runs/$last/outcome"
    ;;
  esac
  [ $# -eq 0 ] || cat "$@"
}
