# Saves the lineage's certificate and settings before they are replaced, so that going back needs no order.
rc_my_cert_shelve() {
  [ "$(rc_my_cert_condition)" = intact ] && rc_my_cert_is_pair "$rc_my_live" || return 0
  rc_my_saved=$rc_my_shelf/$(rc_my_cert_id "$rc_my_live")
  [ ! -d "$rc_my_saved" ] || return 0
  for rc_my_old in "$rc_my_shelf"/*/; do
    openssl x509 -in "$rc_my_old/fullchain.pem" -noout -checkend 0 >/dev/null 2>&1 || rm -rf -- "$rc_my_old"
  done
  (umask 077 && rm -rf -- "$rc_my_shelf/.new" && mkdir -p -- "$rc_my_shelf/.new") &&
    (cd "$rc_my_live" && cp -L cert.pem chain.pem fullchain.pem privkey.pem "$rc_my_shelf/.new/") &&
    cp -- "$rc_my_conf" "$rc_my_shelf/.new/renewal.conf" && sync "$rc_my_shelf/.new"/* && mv -T -- "$rc_my_shelf/.new" "$rc_my_saved"
}

# SOURCE: makes a shelved certificate the lineage's newest version, because certbot renews the names of that one.
rc_my_cert_unshelve() {
  # Shelving discards what has expired, which may be the source.
  rm -rf -- "$rc_my_shelf/.back" && cp -a -- "$1" "$rc_my_shelf/.back" && rc_my_cert_shelve || return 1
  set -- "$rc_my_shelf/.back"
  rc_my_version=$(ls -- "$rc_my_archive" | awk '/^[a-z]+[0-9]+\.pem$/ { gsub(/[^0-9]/, ""); if ($0 + 0 > last) last = $0 + 0 } END { print last + 1 }')
  rc_my_cert_put "$rc_my_archive/privkey$rc_my_version.pem" 600 0 "$1/privkey.pem" &&
    chown --reference="$rc_my_live/privkey.pem" "$rc_my_archive/privkey$rc_my_version.pem" &&
    chmod --reference="$rc_my_live/privkey.pem" "$rc_my_archive/privkey$rc_my_version.pem" || return 1
  for rc_my_part in chain cert fullchain; do
    rc_my_cert_put "$rc_my_archive/$rc_my_part$rc_my_version.pem" 644 0 "$1/$rc_my_part.pem" || return 1
  done
  rc_my_cert_put "$rc_my_conf" 644 0 "$1/renewal.conf" || return 1
  # The lineage is identified by fullchain.pem, so an interruption before the last link repeats all of this.
  for rc_my_part in privkey chain cert fullchain; do
    ln -sfn -- "../../archive/$rc_my_lineage/$rc_my_part$rc_my_version.pem" "$rc_my_live/.new" &&
      mv -f -T -- "$rc_my_live/.new" "$rc_my_live/$rc_my_part.pem" || return 1
  done
  rm -rf -- "$1"
}

# NAME ID: returns the lineage to the certificate that it had before a change.
rc_my_cert_restore() {
  rc_my_cert_paths "$1"
  [ -d "$rc_my_shelf/$2" ] && [ "$(rc_my_cert_id "$rc_my_live")" != "$2" ] || return 0
  rc_my_cert_unshelve "$rc_my_shelf/$2" || rc_fail write-failed
}

# NAME on|off|off-if-own: switches the renewal of a lineage. Other programs may use one that rollcall did not create.
rc_my_cert_set_renewal() {
  rc_my_cert_paths "$1"
  [ -f "$rc_my_conf" ] || return 0
  case $2 in
    on) grep -q '^autorenew *=' "$rc_my_conf" || return 0 ;;
    off-if-own) [ -e "$rc_my_shelf/created" ] || return 0 ;;
  esac
  awk -v wanted="$2" '!/^autorenew *=/ { print } wanted != "on" && /^\[renewalparams\]/ { print "autorenew = False" }' \
    "$rc_my_conf" >"$rc_my_conf.new" && sync "$rc_my_conf.new" && mv -f -- "$rc_my_conf.new" "$rc_my_conf" || rc_fail write-failed
}
