# Selects a certificate, and sets its paths. certbot calls its files a lineage. The shelf holds earlier states of that.
rc_my_cert_paths() {
  local name="$1"
  rc_my_lineage=$name
  rc_my_served=/etc/ssl/rollcall/$name
  rc_my_live=/etc/letsencrypt/live/$name
  rc_my_archive=/etc/letsencrypt/archive/$name
  rc_my_conf=/etc/letsencrypt/renewal/$name.conf
  rc_my_shelf=/etc/letsencrypt/rollcall/$name
}

# Prints none, intact or damaged. Beside a damaged lineage, certbot would order, and then save under another name or not at all.
rc_my_cert_condition() {
  local entries part file
  if [ ! -e "$rc_my_conf" ] && [ -z "$(ls -A -- "$rc_my_live" 2>/dev/null; ls -A -- "$rc_my_archive" 2>/dev/null)" ]; then
    echo none
    return
  fi
  entries=$(rc_my_cert_entries "$rc_my_conf" 2>/dev/null) || entries=''
  for part in cert chain fullchain privkey; do
    file=$rc_my_live/$part.pem
    [ -L "$file" ] && [ -s "$file" ] &&
      printf '%s\n' "$entries" | grep -qxF -e "top $part $file" && continue
    echo damaged
    return
  done
  echo intact
}

# Prints each entry of a renewal file as SECTION KEY VALUE, and fails if certbot cannot parse the file. Values of
# several lines are left out.
rc_my_cert_entries() {
  local file="$1"
  awk -v section=top '
    quotes != "" { if (index($0, quotes)) quotes = ""; next }
    { sub(/^[ \t]+/, ""); sub(/[ \t\r]+$/, "") }
    /^(#|$)/ { next }
    /^\[/ { section = $0; gsub(/[][ ]/, "", section); next }
    {
      key = $0; sub(/[ \t]*=.*/, "", key)
      value = $0
      if (!sub(/^[^=]+=[ \t]*/, "", value) || seen[section, key]++) exit 1
      if (match(value, /^("""|\047\047\047|"|\047)/)) {
        quotes = substr(value, 1, RLENGTH); value = substr(value, RLENGTH + 1)
        if (!index(value, quotes)) next
        value = substr(value, 1, index(value, quotes) - 1); quotes = ""
      } else sub(/[ \t]*#.*/, "", value)
      print section, key, value
    }' "$file"
}

# Prints the directory of certbot's accounts with an authority.
rc_my_cert_accounts() {
  local server="$1"
  printf '%s\n' "/etc/letsencrypt/accounts/${server#https://}"
}

# Prints the names of a certificate, the start and end of its life, and whether under a quarter of that, or of 90 days,
# is left.
rc_my_cert_read() {
  local source="$1"
  openssl x509 -in "$source/fullchain.pem" -noout -dates -ext subjectAltName 2>/dev/null | awk -v now="$(date +%s)" '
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
      if ((to - now) * 4 < to - from && (to - now) * 4 < 90 * 86400) print "overdue"
    }'
}

# Prints the settings with which certbot renews.
rc_my_cert_settings() {
  local file="$1" entries account
  entries=$(rc_my_cert_entries "$file")
  printf '%s\n' "$entries" | awk '
    function add_webroots(list,  paths, count, at) {
      count = split(list, paths, / *, */)
      for (at = 1; at <= count; at++) { sub(/\/+$/, "", paths[at]); if (paths[at] != "") webroots[paths[at]] = 1 }
    }
    {
      value = substr($0, length($1 $2) + 3)
      if ($1 == "webroot_map" || $2 == "webroot_path") add_webroots(value)
      else if ($1 == "renewalparams") setting[$2] = value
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
    }'
  account=$(rc_my_cert_entry account "$entries")
  [ -n "$account" ] || return 0
  [ ! -d "$(rc_my_cert_accounts "$(rc_my_cert_entry server "$entries")")/$account" ] || return 0
  # certbot also finds the accounts of the first API of Let's Encrypt.
  [ -d "$(rc_my_cert_accounts acme-v01.api.letsencrypt.org/directory)/$account" ] || echo no-account
}

# Prints one renewal setting.
rc_my_cert_entry() {
  local key="$1" entries="$2"
  printf '%s\n' "$entries" | sed -n "s/^renewalparams $key //p"
}
