# Saves the lineage's certificate and settings before they are replaced, so that going back needs no order.
rc_my_cert_shelve() {
  local partial="$rc_my_shelf/.new" saved old
  [ "$(rc_my_cert_condition)" = intact ] && rc_my_cert_is_pair "$rc_my_live" || return 0
  saved=$rc_my_shelf/$(rc_my_cert_id "$rc_my_live")
  [ ! -d "$saved" ] || return 0
  for old in "$rc_my_shelf"/*/; do
    openssl x509 -in "$old/fullchain.pem" -noout -checkend 0 >/dev/null 2>&1 || rm -rf -- "$old"
  done
  rm -rf -- "$partial" || return
  (umask 077 && mkdir -p -- "$partial") || return
  (cd "$rc_my_live" && cp -L cert.pem chain.pem fullchain.pem privkey.pem "$partial/") || return
  cp -- "$rc_my_conf" "$partial/renewal.conf" || return
  sync "$partial"/* || return
  mv -T -- "$partial" "$saved"
}

# Makes a shelved certificate the lineage's newest version, because certbot renews the names of that one.
rc_my_cert_unshelve() {
  local source="$1" copy="$rc_my_shelf/.back" version part
  # Shelving discards what has expired, which may be the source.
  rm -rf -- "$copy" || return 1
  cp -a -- "$source" "$copy" || return 1
  rc_my_cert_shelve || return 1
  version=$(ls -- "$rc_my_archive" |
    awk '/^[a-z]+[0-9]+\.pem$/ { gsub(/[^0-9]/, ""); if ($0 + 0 > last) last = $0 + 0 } END { print last + 1 }')
  rc_my_cert_put "$rc_my_archive/privkey$version.pem" 600 0 "$copy/privkey.pem" || return 1
  chown --reference="$rc_my_live/privkey.pem" "$rc_my_archive/privkey$version.pem" || return 1
  chmod --reference="$rc_my_live/privkey.pem" "$rc_my_archive/privkey$version.pem" || return 1
  for part in chain cert fullchain; do
    rc_my_cert_put "$rc_my_archive/$part$version.pem" 644 0 "$copy/$part.pem" || return 1
  done
  rc_my_cert_put "$rc_my_conf" 644 0 "$copy/renewal.conf" || return 1
  # The lineage is identified by fullchain.pem, so an interruption before the last link repeats all of this.
  for part in privkey chain cert fullchain; do
    ln -sfn -- "../../archive/$rc_my_lineage/$part$version.pem" "$rc_my_live/.new" || return 1
    mv -f -T -- "$rc_my_live/.new" "$rc_my_live/$part.pem" || return 1
  done
  rm -rf -- "$copy"
}

# Returns the lineage to the certificate that it had before a change.
rc_my_cert_restore() {
  local name="$1" id="$2"
  rc_my_cert_paths "$name"
  [ -d "$rc_my_shelf/$id" ] && [ "$(rc_my_cert_id "$rc_my_live")" != "$id" ] || return 0
  rc_my_cert_unshelve "$rc_my_shelf/$id" || rc_fail write-failed
}

# Switches the renewal of a lineage to on, off or off-if-own. Other programs may use one that rollcall did not create.
rc_my_cert_set_renewal() {
  local name="$1" wanted="$2"
  rc_my_cert_paths "$name"
  [ -f "$rc_my_conf" ] || return 0
  case $wanted in
    on) grep -q '^autorenew *=' "$rc_my_conf" || return 0 ;;
    off-if-own) [ -e "$rc_my_shelf/created" ] || return 0 ;;
  esac
  awk -v wanted="$wanted" '!/^autorenew *=/ { print } wanted != "on" && /^\[renewalparams\]/ { print "autorenew = False" }' \
    "$rc_my_conf" >"$rc_my_conf.new" || rc_fail write-failed || return
  sync "$rc_my_conf.new" || rc_fail write-failed || return
  mv -f -- "$rc_my_conf.new" "$rc_my_conf" || rc_fail write-failed
}
