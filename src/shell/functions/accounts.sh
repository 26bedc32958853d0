# $rc_state/accounts/NAME records a removed account as "UID MODE HOME", so that its files never pass to someone else.

# Sets rc_my_uid, rc_my_gid and rc_my_home for the account $1. Fails if the node has no such local account.
rc_my_account() {
  while IFS=: read -r rc_my_login _ rc_my_uid rc_my_gid _ rc_my_home _; do
    [ "$rc_my_login" != "$1" ] || return 0
  done </etc/passwd
  return 1
}

# Prints "UID PATH" for removed accounts and for home directories, whose owners may have been removed by other means.
rc_my_former_owners() {
  for rc_my_file in "$rc_state"/accounts/*; do
    if read -r rc_my_number _ rc_my_path <"$rc_my_file"; then printf '%s %s\n' "$rc_my_number" "$rc_my_path"; fi
  done
  stat -c '%u %n' /home/*/. | sed 's|/\.$||'
} 2>/dev/null

# NAME HOME SYSTEM: prints the uid of a returning account, or one that was never used. Prints nothing if useradd may choose.
rc_my_choose_uid() {
  { read -r rc_my_number _ <"$rc_state/accounts/$1" || rc_my_number=$(stat -c %u -- "$2"); } 2>/dev/null
  if [ -n "$rc_my_number" ] && ! getent passwd "$rc_my_number" >/dev/null; then
    echo "$rc_my_number"
    return
  fi
  { cat /etc/login.defs; getent passwd | cut -d: -f3 | sed 's/^/used /'; rc_my_former_owners | sed 's/^/former /'; } |
    awk -v service="$3" '
      BEGIN { limit["UID_MIN"] = 1000; limit["UID_MAX"] = 60000 }
      $1 ~ /UID_M(IN|AX)$/ { limit[$1] = $2 + 0 }
      $1 == "former" && !($2 in taken) { orphans = 1 }
      $1 == "used" || $1 == "former" { taken[$2] = 1 }
      END {
        if (!orphans) exit
        uid = limit["UID_MIN"]
        if (service) {
          uid = "SYS_UID_MAX" in limit ? limit["SYS_UID_MAX"] : uid - 1
          while (uid in taken) uid--
        } else for (one in taken) if (one + 0 >= uid && one + 0 < limit["UID_MAX"]) uid = one + 1
        print uid
      }'
}

# UID HOME: refuses a declared uid that would inherit the files of another account.
rc_my_check_uid() {
  [ -n "$1" ] && ! getent passwd "$1" >/dev/null || return 0
  rc_my_kept=$(rc_my_former_owners | while read -r rc_my_number rc_my_path; do
    if [ "$rc_my_number" = "$1" ] && [ "$rc_my_path" != "$2" ] && [ -d "$rc_my_path" ]; then echo "$rc_my_path"; fi
  done | head -n 1)
  [ -z "$rc_my_kept" ] ||
    rc_fail command-failed "uid $1 owns the files of a removed account in $rc_my_kept; choose another uid or delete them"
}

# NAME UID HOME SYSTEM GROUP OPTION...: creates an account with useradd, avoiding the uids of removed accounts.
rc_my_add_account() {
  rc_my_user=$1 rc_my_wanted=${2:-$(rc_my_choose_uid "$1" "$3" "$4")}
  rc_my_check_uid "$2" "$3" || return 1
  rc_my_primary=$5
  shift 5
  if [ -n "$rc_my_primary" ] || getent group -- "$rc_my_user" >/dev/null; then
    set -- "$@" --gid "${rc_my_primary:-$rc_my_user}"
  else
    set -- "$@" --user-group
  fi
  # No password matches "*". The default, "!", also blocks key logins where sshd does not use PAM.
  rc_timed useradd --password '*' ${rc_my_wanted:+--uid "$rc_my_wanted"} "$@" -- "$rc_my_user"
}

# NAME OPTION...: changes the account that `rc_my_account` has read. Status 8 of usermod means that it has processes.
rc_my_modify_account() {
  rc_my_user=$1
  shift
  rc_timed usermod "$@" -- "$rc_my_user" && return 0
  set -- $?
  [ "$1" = 8 ] || return "$1"
  rc_my_users=$(find /proc -maxdepth 1 -name '[0-9]*' -printf '%p/status\n' 2>/dev/null |
    xargs grep -lsE "^Uid:[[:space:]]+${rc_my_uid}[[:space:]]" | sed 's/status$/cgroup/' |
    xargs -r grep -hsoE '[^/]+\.(service|scope)$' | sort -u | head -n 5 | paste -sd ' ' -)
  rc_fail command-failed "the home and uid of $rc_my_user cannot change while it runs ${rc_my_users:-a process}; stop that on the node and retry, and a systemd_unit declared below the user starts it again"
}

# Gives a returning account the home directory that was closed when it was removed.
rc_my_reopen_home() {
  [ -e "$rc_state/accounts/$1" ] && rc_my_account "$1" || return 0
  read -r rc_my_number rc_my_mode rc_my_path <"$rc_state/accounts/$1"
  if [ "$rc_my_mode" != - ] && [ "$rc_my_path" = "$rc_my_home" ] && [ -d "$rc_my_home" ]; then
    if [ "$rc_my_number" != "$rc_my_uid" ]; then
      chown -hR --from="$rc_my_number" "$rc_my_uid:$rc_my_gid" "$rc_my_home" || return 1
    fi
    chown -h "$rc_my_uid:$rc_my_gid" "$rc_my_home" && chmod "$rc_my_mode" "$rc_my_home" || return 1
  fi
  rm -f -- "$rc_state/accounts/$1"
}

# NAME KEEPS_HOME_OPEN KEEPS_GROUP: expires and deletes an account, and restricts its home directory to root.
rc_my_remove_account() {
  rc_my_account "$1" || return 0
  # An expired account cannot log in by any method, whatever fails below.
  rc_timed usermod --expiredate 1 -- "$1" || return 1
  rc_my_mode=-
  if [ -z "$2" ] && [ "$rc_my_home" = "/home/$1" ] && [ ! -L "$rc_my_home" ] && [ "$(grep -cF ":$rc_my_home:" /etc/passwd)" = 1 ]; then
    rc_my_mode=$(stat -c %a -- "$rc_my_home" 2>/dev/null) || rc_my_mode=-
  fi
  if [ "$(grep -c "^[^:]*:[^:]*:$rc_my_uid:" /etc/passwd)" = 1 ]; then
    rc_store "accounts/$1" "$rc_my_uid $rc_my_mode $rc_my_home" || return 1
  fi
  # Other tools reuse uids, so only root may enter the kept home.
  [ "$rc_my_mode" = - ] || { chown -h 0:0 "$rc_my_home" && chmod 700 "$rc_my_home"; } || return 1
  # --force ignores running processes. It also deletes the account's group, which others may still need.
  rc_timed userdel --force -- "$1" || return 1
  if ! getent group "$rc_my_gid" >/dev/null &&
    { [ -n "$3" ] || [ "$rc_my_gid" -lt 100 ] || grep -q "^[^:]*:[^:]*:[^:]*:$rc_my_gid:" /etc/passwd; }; then
    rc_timed groupadd --gid "$rc_my_gid" -- "$1"
  fi
}
