# Reports the accounts and groups that only a directory service such as LDAP knows. A key is passwd:NAME or group:NAME.
for rc_database in passwd group; do
  rc_local=' ' rc_missing=''
  while IFS=: read -r rc_name _; do rc_local="$rc_local$rc_name "; done <"/etc/$rc_database"
  for rc_key; do
    [ "${rc_key%%:*}" = "$rc_database" ] || continue
    case $rc_local in *" ${rc_key#*:} "*) ;; *) rc_missing="$rc_missing ${rc_key#*:}" ;; esac
  done
  [ -n "$rc_missing" ] || continue
  # systemd's own source only adds the temporary accounts of running services.
  grep -E "^$rc_database:" /etc/nsswitch.conf | sed 's/#.*//; s/\[[^]]*\]//g' | tr -s ' \t:' '\n' |
    grep -qvxE "$rc_database|files|systemd" || continue
  for rc_name in $rc_missing; do
    # A directory may answer with another spelling of the name.
    rc_line=$(timeout 20 getent "$rc_database" "$rc_name")
    case $? in
      0) rc_answer "$rc_database:$rc_name" "id $(printf '%s\n' "$rc_line" | cut -d: -f3)" ;;
      2) ;;
      *) rc_answer "$rc_database:$rc_name" unknown ;;
    esac
  done
done
