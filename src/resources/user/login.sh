# Reports how sshd authenticates each account. A key is NAME:UID:HOME; UID and HOME may be empty.

rc_sshd_settings() {
  # -T needs the privilege separation directory. -G does not, but only exists since OpenSSH 9.3.
  set -- -C "user=$1,host=unknown.invalid,addr=192.0.2.1"
  # Without the lists of algorithms the result fits into a pipe, so dash needs no process to read it for each account.
  # Keywords have mixed case since OpenSSH 10.4. Every version prints StrictModes, so output without it is not understood.
  { sshd -T "$@" || sshd -G "$@"; } | awk '
    { $0 = tolower($1) substr($0, length($1) + 1) }
    $1 == "strictmodes" { is_understood = 1 }
    $1 !~ /algorithms$/ { text = text $0 "\n" }
    END { if (is_understood) printf "%s", text }'
}

rc_key_file() {
  rc_rest=$1 rc_path='' rc_scope=shared
  while [ "$rc_rest" != "${rc_rest#*%}" ]; do
    rc_path=$rc_path${rc_rest%%\%*} rc_rest=${rc_rest#*%}
    case $rc_rest in
      h*) rc_path=$rc_path$rc_login_home rc_scope=own ;;
      u*) rc_path=$rc_path$rc_login rc_scope=own ;;
      U*)
        [ -n "$rc_uid" ] || return 0
        rc_path=$rc_path$rc_uid rc_scope=own
        ;;
      *) rc_path=$rc_path% ;;
    esac
    rc_rest=${rc_rest#?}
  done
  rc_path=$rc_path$rc_rest
  case $rc_path in
    none) return 0 ;;
    /*) ;;
    *) rc_path=${rc_login_home%/}/$rc_path rc_scope=own ;;
  esac
  # OpenSSH 10 expands wildcards. A pattern that matches nothing names no file.
  IFS=''
  set +f
  for rc_file in $rc_path; do
    case $rc_file in *[[:cntrl:]]*) rc_answer "$rc_key" "unreadable $rc_path"; continue ;; esac
    case $rc_file in *[*?[]*) [ -e "$rc_file" ] || continue ;; esac
    rc_answer "$rc_key" "$rc_scope $rc_file"
    rc_read_also "$rc_file"
    rc_read_also "${rc_file%/*}"
  done
  unset IFS
}

rc_account_state() {
  while IFS=: read -r rc_name _ rc_number _ _ rc_path _; do
    [ "$rc_name" != "$rc_login" ] || rc_uid=${rc_uid:-$rc_number} rc_login_home=${rc_login_home:-$rc_path}
  done </etc/passwd
  while IFS=: read -r rc_name rc_hash _ _ _ _ _ rc_expiry _; do
    [ "$rc_name" = "$rc_login" ] || continue
    case $rc_hash in
      '!' | '!!' | '!*') rc_answer "$rc_key" 'password unset' ;;
      '!'*) rc_answer "$rc_key" 'password locked' ;;
      '$'*) rc_answer "$rc_key" 'password set' ;;
    esac
    if [ "${rc_expiry:-0}" -gt 0 ] && [ "$rc_expiry" -le $((${rc_epoch_seconds:=$(date +%s)} / 86400)) ]; then
      rc_answer "$rc_key" 'expired yes'
    fi
  done </etc/shadow
  [ "$rc_login" != "${SUDO_USER-}" ] || rc_answer "$rc_key" 'controller yes'
  if read -r rc_number _ <"$rc_state/accounts/$rc_login" &&
    grep -qs "^Uid:[[:space:]]*${rc_number}[[:space:]]" /proc/[0-9]*/status; then
    rc_answer "$rc_key" "processes $rc_number"
  fi
}

# Without Match blocks, one evaluation of the configuration serves all accounts.
rc_varies=$(grep -hiE '^[[:space:]]*(match|include)' /etc/ssh/sshd_config /etc/ssh/sshd_config.d/*.conf)
[ "$rc_varies" != 'Include /etc/ssh/sshd_config.d/*.conf' ] || rc_varies=''
rc_settings=''
for rc_key; do
  rc_login=${rc_key%%:*} rc_uid=${rc_key#*:}
  rc_login_home=${rc_uid#*:} rc_uid=${rc_uid%%:*}
  rc_account_state
  rc_login_home=${rc_login_home:-/home/$rc_login}
  if [ -z "$rc_settings" ] || [ -n "$rc_varies" ]; then rc_settings=$(rc_sshd_settings "$rc_login"); fi
  if [ -z "$rc_settings" ] && command -v sshd >/dev/null; then
    rc_answer "$rc_key" 'unreadable /etc/ssh/sshd_config'
  fi
  while read -r rc_name rc_value; do
    case $rc_name in
      authorizedkeysfile)
        set -f
        for rc_pattern in $rc_value; do rc_key_file "$rc_pattern"; done
        set +f
        ;;
      authorizedkeyscommand | trustedusercakeys | usepam | strictmodes | p*authentication | permitrootlogin | \
        allowusers | allowgroups | denyusers | denygroups) rc_answer "$rc_key" "$rc_name $rc_value" ;;
    esac
  done <<RC_SETTINGS
$rc_settings
RC_SETTINGS
done
