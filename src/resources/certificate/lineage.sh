# NAME: sets the paths of a certificate. certbot calls its files a lineage. The shelf holds earlier states of the lineage.
rc_my_cert_paths() {
  rc_my_lineage=$1
  rc_my_served=/etc/ssl/rollcall/$1
  rc_my_live=/etc/letsencrypt/live/$1
  rc_my_archive=/etc/letsencrypt/archive/$1
  rc_my_conf=/etc/letsencrypt/renewal/$1.conf
  rc_my_shelf=/etc/letsencrypt/rollcall/$1
}

# Prints none, intact or damaged. Beside a damaged lineage, certbot would order a new one with another name.
rc_my_cert_condition() {
  if [ ! -e "$rc_my_conf" ] && [ ! -e "$rc_my_live/cert.pem" ] && [ ! -L "$rc_my_live/cert.pem" ] && [ ! -e "$rc_my_archive/cert1.pem" ]; then
    echo none
    return
  fi
  for rc_my_part in cert chain fullchain privkey; do
    [ -L "$rc_my_live/$rc_my_part.pem" ] && [ -s "$rc_my_live/$rc_my_part.pem" ] && continue
    echo damaged
    return
  done
  if [ -s "$rc_my_conf" ]; then echo intact; else echo damaged; fi
}

# SOURCE: prints the names of a certificate, the start and end of its life, and whether under a quarter of that is left.
rc_my_cert_read() {
  openssl x509 -in "$1/fullchain.pem" -noout -dates -ext subjectAltName 2>/dev/null | awk -v now="$(date +%s)" '
    function seconds(line,  field, month, year, days) {
      split(substr(line, index(line, "=") + 1), field, /[ :]+/)
      month = (index("JanFebMarAprMayJunJulAugSepOctNovDec", field[1]) + 2) / 3
      year = field[6] - (month < 3)
      days = year * 365 + int(year / 4) - int(year / 100) + int(year / 400) + int((153 * ((month + 9) % 12) + 2) / 5) + field[2] - 719469
      return days * 86400 + field[3] * 3600 + field[4] * 60 + field[5]
    }
    /^notBefore=/ { from = seconds($0) }
    /^notAfter=/ { to = seconds($0) }
    /DNS:/ { for (at = 1; at <= NF; at++) { name = tolower($at); sub(/,$/, "", name); if (sub(/^dns:/, "", name)) print "name " name } }
    END {
      if (to == "") exit 1
      printf "valid %.0f %.0f\n", from, to
      if ((to - now) * 4 < to - from) print "overdue"
    }'
}

# FILE: prints the settings with which certbot renews.
rc_my_cert_settings() {
  awk '
    function add_webroots(list,  paths, count, at) {
      count = split(list, paths, / *, */)
      for (at = 1; at <= count; at++) { sub(/\/+$/, "", paths[at]); if (paths[at] != "") webroots[paths[at]] = 1 }
    }
    /^\[/ { section = $1 }
    /^[^#]*=/ {
      key = $1; sub(/=.*/, "", key)
      value = $0; sub(/^[^=]*= */, "", value); sub(/[ \r]+$/, "", value)
      if (section == "[[webroot_map]]" || key == "webroot_path") add_webroots(value)
      else if (section == "[renewalparams]") setting[key] = value
    }
    END {
      print "server " setting["server"]
      print "authenticator " setting["authenticator"]
      if (tolower(setting["autorenew"]) == "false") print "autorenew off"
      for (path in webroots) all = all " " path
      if (setting["authenticator"] == "webroot") print "webroot" all
      prefix = setting["authenticator"]; gsub(/-/, "_", prefix)
      if ((prefix "_credentials") in setting) print "credentials " setting[prefix "_credentials"]
      if ((prefix "_propagation_seconds") in setting) print "wait " setting[prefix "_propagation_seconds"]
    }' "$1"
}
