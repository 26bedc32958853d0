# Records what services listen on before a visit. SERVICES has a line `KEY DIGEST` for each, and OWNERS is that of
# `rc_list_listeners`. Within one version of a role, a service that is silent keeps what it had before.
rc_store_listeners() {
  local id="$1" services="$2" owners="$3" file="$rc_state/listening"
  { printf '%s\n' "$services" - "$owners" -; rc_list_listeners "$owners"; } | awk -v id="$id" -v file="$file" '
    $0 == "-" { section++; next }
    section == 0 { key = $1; digest_of[key] = $2; print "visit", key, id, $2 }
    section == 1 && $2 == "-" { print "unit", $1, $3 }
    section == 2 && $1 == "now" { listens[$2, $3]; print "was", $2, $3, $4 }
    END {
      while ((getline <file) > 0) {
        kind = $1; key = $2
        if (kind == "visit") is_same[key] = (key in digest_of) && $4 == digest_of[key]
        if (!(key in digest_of) || (kind == "was" && is_same[key] && !((key, $3) in listens))) print
      }
    }' >"$file.new" && mv -f -- "$file.new" "$file"
}
