# Fails if the role would lock someone out, or open what the server has closed.
set +e
own=/etc/ssh/sshd_config.d/00-rollcall.conf
login=${SUDO_USER:-root}

refuse() {
  printf '%s\n' "$*"
  exit 1
}
keep() { refuse "$1 To keep that, add to the variables: { sshd_settings: { $2 } }"; }
is_default() { echo "$DEFAULTS" | grep -qF " $1 "; }
is_declared() { echo " $DECLARED_KEYS " | grep -qF " $1 "; }

values_of() { awk -v keyword="$1" 'tolower($1) == tolower(keyword) { $1 = ""; print substr($0, 2) }'; }

# KEYWORD OPTION...
setting() {
  keyword=$1
  shift
  sshd -T "$@" | values_of "$keyword"
}

# Prints what sshd would use for rollcall's account, once the role's file has $SETTINGS.
new_settings() {
  others=$(for file in /etc/ssh/sshd_config.d/*.conf; do [ "$file" = $own ] || printf '%s ' "$file"; done)
  {
    printf '%s\n' "$SETTINGS"
    sed "s|/etc/ssh/sshd_config\.d/\*\.conf|${others:-/dev/null}|" /etc/ssh/sshd_config
  } | sshd -T -f /dev/stdin -C "user=$login"
}
new_setting() { printf '%s\n' "$new" | values_of "$1"; }

# USER HOME
has_key() {
  for path in $(setting authorizedkeysfile -C "user=$1" | sed "s|%h|$2|g; s|%u|$1|g"); do
    case $path in /*) ;; *) path=$2/$path ;; esac
    if [ -s "$path" ]; then return 0; fi
  done
  return 1
}

users_who_need_passwords() {
  awk -F : 'FILENAME ~ /shadow/ { has_password[$1] = $2 ~ /^[$]/; next } has_password[$1] { print $1, $6 }' /etc/shadow /etc/passwd |
    while read -r user home; do
      if [ "$user" = root ] && [ "$(setting permitrootlogin)" != yes ]; then continue; fi
      if has_key "$user" "$home"; then continue; fi
      # A Match section may decide for this user, and it stays.
      before=$(setting passwordauthentication -C "user=$user")
      after=$(setting passwordauthentication -C "user=$user" -o PasswordAuthentication=no)
      if [ "$before" != "$after" ]; then printf ' %s' "$user"; fi
    done
}

# useradd writes "!" for an account without a password. One that has a password after it was locked on purpose.
users_who_need_pam() {
  awk -F : 'FILENAME ~ /shadow/ { looks_locked[$1] = $2 ~ /^![!*]?$/; next }
    looks_locked[$1] && ($3 >= 1000 || $7 !~ /(nologin|false)$/) { print $1, $6 }' /etc/shadow /etc/passwd |
    while read -r user home; do
      if has_key "$user" "$home"; then printf ' %s' "$user"; fi
    done
}

# PATTERNS NAMES
matches() (
  set -f
  for pattern in $1; do
    for name in $2; do
      # shellcheck disable=SC2254
      case $name in $pattern) exit 0 ;; esac
    done
  done
  exit 1
)

# KEYWORD: the client's address is unknown here, so USER@HOST never excludes the user. The lockout guard covers that.
admits_login() {
  patterns=$(new_setting "$1")
  case $1 in *Users) names=$login ;; *) names=$(id -Gn "$login") ;; esac
  case $1 in
    Allow*) [ -z "$patterns" ] || matches "$(echo "$patterns" | sed 's/@[^@]*$//')" "$names" ;;
    Deny*) ! matches "$patterns" "$names" ;;
  esac
}

grep -qiE '^\s*Include\s.*sshd_config\.d/' /etc/ssh/sshd_config ||
  refuse "sshd does not read sshd_config.d. Run on the node: \`sed -i '1i Include /etc/ssh/sshd_config.d/*.conf' /etc/ssh/sshd_config\`"

# The role is about to replace the socket's addresses for the first time.
if systemctl -q is-active ssh.socket && ! grep -qs ^ListenStream /etc/systemd/system/ssh.socket.d/rollcall.conf; then
  sockets=$(systemctl show -p Listen --value ssh.socket | cut -d ' ' -f 1)
  addresses=$(echo "$sockets" | sed -E '/^(0\.0\.0\.0|\[::\]):/d; s/:[0-9]+$//; s/[][]//g; s/.*/"&"/' | sort -u | paste -sd , -)
  ports=$(echo "$sockets" | sed 's/.*://' | sort -u | paste -sd , -)
  if is_declared Port && ! is_declared ListenAddress && [ -n "$addresses" ]; then
    keep 'ssh.socket listens only on some addresses.' "ListenAddress: [$addresses]"
  elif is_declared ListenAddress && ! is_declared Port && [ "$ports" != 22 ]; then
    keep 'ssh.socket has its own ports.' "Port: [$ports]"
  fi
fi

# Settings that sshd cannot read are reported when they are written.
if [ "$(cat $own 2>/dev/null)" != "$(printf %s "$SETTINGS")" ] && new=$(new_settings 2>/dev/null); then
  for keyword in AllowUsers AllowGroups DenyUsers DenyGroups; do
    admits_login $keyword ||
      refuse "$keyword would lock out $login, as which rollcall logs in, and whose groups are: $(id -Gn "$login")." \
        'Correct sshd_settings. If another role adds a group, retry when that is applied'
  done
  if [ "$login" = root ] && new_setting PermitRootLogin | grep -qxE 'no|forced-commands-only'; then
    refuse 'PermitRootLogin would lock out root, as which rollcall logs in. Give the node a user with sudo first'
  fi
  if [ "$(new_setting UsePAM)" = no ] && [ "$(setting UsePAM)" = yes ]; then
    users=$(users_who_need_pam)
    [ -z "$users" ] || refuse 'Without PAM, sshd refuses the key of an account that never had a password.' \
      "Leave UsePAM on, or run on the node: \`for user in$users; do usermod -p '*' \$user; done\`"
  fi
fi

[ ! -e $own ] || exit 0
root_login=$(setting permitrootlogin)
if is_default PermitRootLogin=prohibit-password && echo "$root_login" | grep -qxE 'no|forced-commands-only'; then
  keep 'The server restricts logins of root more than this role does.' "PermitRootLogin: \"$root_login\""
fi
if is_default KbdInteractiveAuthentication=no && [ "$(setting kbdinteractiveauthentication)" = yes ] &&
  grep -rqiE '^\s*AuthenticationMethods.*keyboard-interactive' /etc/ssh/sshd_config /etc/ssh/sshd_config.d; then
  keep 'Some logins need a second factor.' 'KbdInteractiveAuthentication: "yes"'
fi
if is_default PasswordAuthentication=no && [ "$(setting passwordauthentication)" = yes ]; then
  if grep -rqiE '^\s*AuthenticationMethods.*(,password|password,)' /etc/ssh/sshd_config /etc/ssh/sshd_config.d; then
    keep 'Some logins need a password as a second factor.' 'PasswordAuthentication: "yes"'
  fi
  users=$(users_who_need_passwords)
  case "$users " in *' root '*) more=', PermitRootLogin: "yes"' ;; *) more='' ;; esac
  [ -z "$users" ] || refuse "These accounts have a password and no key:$users. Give them keys, or lock them out with PasswordAuthentication \"no\"" \
    "in sshd_settings. To keep passwords, add to the variables: { sshd_settings: { PasswordAuthentication: \"yes\"$more } }"
fi
