# Fails unless the group exists.
rc_my_cert_check_group() {
  local group="$1"
  case $group in *[!0-9]*) getent group "$group" >/dev/null || rc_fail no-such-owner "there is no group $group" ;; esac
}

# DIRECTORY DOMAIN...: creates a self-signed certificate in a new directory.
rc_my_cert_make_placeholder() {
  local directory="$1"
  shift
  mkdir -m 700 -- "$directory" || return
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 30 -subj '/CN=rollcall placeholder' \
    -addext "subjectAltName=$(printf 'DNS:%s\n' "$@" | paste -sd,)" \
    -keyout "$directory/privkey.pem" -out "$directory/cert.pem" || return
  cp -- "$directory/cert.pem" "$directory/chain.pem" || return
  cp -- "$directory/cert.pem" "$directory/fullchain.pem"
}

# NAME GROUP DOMAIN...: gives services a certificate to start with. A placeholder is the last resort.
rc_my_cert_place() {
  local name="$1" group="$2" source status
  shift 2
  rc_my_cert_paths "$name"
  command -v openssl >/dev/null ||
    rc_fail no-certbot "openssl is not installed; declare the packages certbot and openssl above" || return
  rc_my_cert_check_group "$group" || return 1
  if [ -s "$rc_my_served/current/combined.pem" ] && rc_my_cert_is_pair "$rc_my_served/current"; then return 0; fi
  for source in "$rc_my_live" $(ls -dt -- "$rc_my_served"/issued-* 2>/dev/null); do
    rc_my_cert_is_pair "$source" || continue
    rc_my_cert_serve "$rc_my_served" "issued-$(rc_my_cert_id "$source")" "$source" "$group" || rc_fail write-failed
    return
  done
  source=$rc_my_served/placeholder.new
  rm -rf -- "$source"
  rc_my_cert_make_placeholder "$source" "$@" && rc_my_cert_serve "$rc_my_served" placeholder "$source" "$group"
  status=$?
  rm -rf -- "$source"
  [ "$status" = 0 ] || rc_fail write-failed
}

# Lets only root and the group read the keys. Those of earlier copies are still valid.
rc_my_cert_set_readers() {
  local name="$1" group="$2" key
  rc_my_cert_paths "$name"
  rc_my_cert_check_group "$group" || return 1
  for key in "$rc_my_served"/*/privkey.pem "$rc_my_served"/*/combined.pem; do
    [ -e "$key" ] || continue
    chmod 640 "$key" || rc_fail write-failed || return
    chown "0:$group" "$key" || rc_fail write-failed || return
  done
}
