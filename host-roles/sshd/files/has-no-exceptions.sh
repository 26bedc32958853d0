# Fails if another file makes an exception to the role's settings: in a Match section, or by adding to a list of users.
set +e
own=/etc/ssh/sshd_config.d/00-rollcall.conf
[ -e $own ] || exit 0
exceptions=$(awk -v own=$own '
  FNR == 1 { section = "" }
  { sub(/\r$/, ""); sub(/=/, " "); $1 = $1; keyword = tolower($1); line = tolower($0) }
  keyword == "match" { section = line == "match all" ? "" : $0; next }
  FILENAME == own { is_set[keyword] = is_declared[line] = 1; next }
  is_set[keyword] && !is_declared[line] && (section != "" || keyword ~ /^allow(users|groups)$/) {
    printf "%s%s:%d still sets %s%s", count++ ? "; " : "", FILENAME, FNR, $0, section == "" ? "" : " for " section
  }' $own /etc/ssh/sshd_config /etc/ssh/sshd_config.d/*.conf)
[ -z "$exceptions" ] || {
  printf '%s\n' "$exceptions"
  exit 1
}
