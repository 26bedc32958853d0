# Reports how sshd authenticates each account. A key is NAME:UID:HOME; UID and HOME may be empty.
# The current key is in rc_key, and its parts are in rc_login, rc_uid and rc_login_home.

rc_sshd_settings() {
  local connection="user=$1,host=unknown.invalid,addr=192.0.2.1"
  # -T needs the privilege separation directory. -G does not, but only exists since OpenSSH 9.3.
  # Without the lists of algorithms the result fits into a pipe, so dash needs no process to read it for each account.
  # Keywords have mixed case since OpenSSH 10.4. Every version prints StrictModes, so output without it is not understood.
  { sshd -T -C "$connection" || sshd -G -C "$connection"; } | awk '
    { $0 = tolower($1) substr($0, length($1) + 1) }
    $1 == "strictmodes" { is_understood = 1 }
    $1 !~ /algorithms$/ { text = text $0 "\n" }
    END { if (is_understood) printf "%s", text }'
}

# Reports the files that a pattern of AuthorizedKeysFile names.
rc_key_file() {
  local rest="$1" path='' scope=shared file
  while [ "$rest" != "${rest#*%}" ]; do
    path=$path${rest%%\%*} rest=${rest#*%}
    case $rest in
      h*) path=$path$rc_login_home scope=own ;;
      u*) path=$path$rc_login scope=own ;;
      U*)
        [ -n "$rc_uid" ] || return 0
        path=$path$rc_uid scope=own
        ;;
      *) path=$path% ;;
    esac
    rest=${rest#?}
  done
  path=$path$rest
  case $path in
    none) return 0 ;;
    /*) ;;
    *) path=${rc_login_home%/}/$path scope=own ;;
  esac
  # OpenSSH 10 expands wildcards. A pattern that matches nothing names no file.
  IFS=''
  set +f
  for file in $path; do
    case $file in *[[:cntrl:]]*) rc_answer "$rc_key" "unreadable $path"; continue ;; esac
    case $file in *[*?[]*) [ -e "$file" ] || continue ;; esac
    rc_answer "$rc_key" "$scope $file"
    rc_read_also "$file"
    rc_read_also "${file%/*}"
  done
  unset IFS
}

# DAY: succeeds from that day on. Days count from 1970, as in /etc/shadow.
rc_is_past() { [ "$1" -le $((${rc_epoch_seconds:=$(date +%s)} / 86400)) ]; }

# Reports a password that must be changed at the next login, or that is too old even for that.
rc_password_age() {
  local changed="$1" max_age="$2" inactive="$3"
  if [ "$changed" = 0 ]; then
    rc_answer "$rc_key" 'age due'
  elif [ -n "$changed" ] && [ "${max_age:-99999}" -lt 99999 ] && rc_is_past $((changed + max_age + 1)); then
    rc_answer "$rc_key" 'age due'
    if [ -n "$inactive" ] && rc_is_past $((changed + max_age + inactive + 1)); then rc_answer "$rc_key" 'age over'; fi
  fi
}

# Also fills in rc_uid and rc_login_home, if the key leaves them empty.
rc_account_state() {
  local name uid home shell hash changed max_age inactive expiry
  while IFS=: read -r name _ uid _ _ home shell; do
    [ "$name" = "$rc_login" ] || continue
    rc_uid=${rc_uid:-$uid} rc_login_home=${rc_login_home:-$home}
    [ -f "${shell:=/bin/sh}" ] && [ -x "$shell" ] || rc_answer "$rc_key" 'shell missing'
  done </etc/passwd
  while IFS=: read -r name hash changed _ max_age _ inactive expiry _; do
    [ "$name" = "$rc_login" ] || continue
    case $hash in
      '!' | '!!' | '!*') rc_answer "$rc_key" 'password unset' ;;
      '!'*) rc_answer "$rc_key" 'password locked' ;;
      '$'*) rc_answer "$rc_key" 'password set' ;;
    esac
    if [ "${expiry:-0}" -gt 0 ] && rc_is_past "$expiry"; then rc_answer "$rc_key" 'expired yes'; fi
    rc_password_age "$changed" "$max_age" "$inactive"
  done </etc/shadow
  [ ! -e /etc/nologin ] || rc_answer "$rc_key" 'nologin yes'
  [ "$rc_login" != "${SUDO_USER-}" ] || rc_answer "$rc_key" 'controller yes'
  if read -r uid _ <"$rc_state/accounts/$rc_login" &&
    grep -qs "^Uid:[[:space:]]*${uid}[[:space:]]" /proc/[0-9]*/status; then
    rc_answer "$rc_key" "processes $uid"
  fi
}

rc_report_settings() {
  local settings="$1" name value pattern
  while read -r name value; do
    case $name in
      authorizedkeysfile)
        set -f
        for pattern in $value; do rc_key_file "$pattern"; done
        set +f
        ;;
      authorizedkeyscommand | trustedusercakeys | usepam | strictmodes | p*authentication | permitrootlogin | \
        chrootdirectory | authenticationmethods | allowusers | allowgroups | denyusers | denygroups) rc_answer "$rc_key" "$name $value" ;;
    esac
  done <<RC_SETTINGS
$settings
RC_SETTINGS
}

# Without Match blocks, one evaluation of the configuration serves all accounts.
rc_varies=$(grep -hiE '^[[:space:]]*(match|include)' /etc/ssh/sshd_config /etc/ssh/sshd_config.d/*.conf)
[ "$rc_varies" != 'Include /etc/ssh/sshd_config.d/*.conf' ] || rc_varies=''

# The settings of a Match block for certain connections, which differ from one client to the next.
rc_by_client=$([ -z "$rc_varies" ] || cat /etc/ssh/sshd_config /etc/ssh/sshd_config.d/*.conf | awk '
  { $0 = tolower($0) }
  $1 == "match" { is_by_client = /[ \t](address|host|localaddress|localport)[ \t=]/; next }
  is_by_client && $1 ~ /^[a-z]+$/ && !seen[$1]++ { print $1 }')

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
  rc_report_settings "$rc_settings"
  for rc_name in $rc_by_client; do rc_answer "$rc_key" "by-client $rc_name"; done
done
