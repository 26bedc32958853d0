# Reports the lines of sshd configuration files that sshd does not follow, as "NUMBER SECTION SOURCE VALUE". SECTION is
# the line number of the enclosing Match, or 0. SOURCE is the file that sets the keyword first, or -.
#
# An option on the command line overrides every file. A line is therefore in force if passing it there changes nothing,
# and sshd itself takes care of units, synonyms and lists.

# Keywords have mixed case since OpenSSH 10.4. Every version prints StrictModes, so output without it is not understood.
rc_sshd_effective() {
  { sshd -T "$@" || sshd -G "$@"; } | awk '
    { print tolower($1) substr($0, length($1) + 1) }
    tolower($1) == "strictmodes" { is_understood = 1 }
    END { exit !is_understood }'
}

# Prints "ROUND NUMBER SECTION LINE" for each setting. A keyword that occurs again belongs to the next round.
rc_sshd_lines() {
  local file="$1"
  awk '
    { sub(/\r$/, ""); sub(/^[ \t]+/, ""); keyword = tolower($0); sub(/[ \t=].*/, "", keyword) }
    keyword == "match" { section = tolower($2) == "all" ? 0 : NR; next }
    keyword ~ /^[a-z]/ && keyword != "include" && keyword != "subsystem" { print ++seen[keyword], NR, section + 0, $0 }' "$file"
}

# Reports the lines of one file that differ from the effective settings.
rc_sshd_report_ignored() {
  local file="$1" now="$2" lines round line_round line forced
  lines=$(rc_sshd_lines "$file")
  for round in 1 2 3; do
    set --
    while read -r line_round _ _ line; do
      [ "$line_round" != "$round" ] || set -- "$@" -o "$line"
    done <<RC_LINES
$lines
RC_LINES
    [ $# -gt 0 ] || break
    forced=$(rc_sshd_effective "$@") || break
    set -- /etc/ssh/sshd_config.d/*.conf
    [ -e "$1" ] || set --
    printf '%s\n\n%s\n\n%s\n' "$now" "$forced" "$lines" | awk -v probe="$rc_probe" -v round="$round" '
      BEGIN { key = ARGV[1]; ARGV[1] = "" }
      FILENAME != "-" {
        if (FNR == 1) inMatch = 0
        word = tolower($1); sub(/=.*/, "", word)
        if (word == "match") inMatch = 1
        if (!inMatch && !(word in source)) source[word] = FILENAME
        next
      }
      $0 == "" { part++; next }
      part == 0 { now[$0] = 1; value[$1] = $0 }
      part == 1 && !($0 in now) { differs[$1] = 1 }
      part == 2 && $1 == round {
        word = tolower($4); sub(/=.*/, "", word)
        if (word in differs) print probe " " key "\t" $2, $3, (word in source ? source[word] : "-"), value[word]
      }' "$file" "$@" /etc/ssh/sshd_config -
  done
}

command -v sshd >/dev/null || return 0
rc_sshd_now=$(rc_sshd_effective) || rc_sshd_now=''
for rc_key; do
  [ -f "$rc_key" ] || continue
  if [ -n "$rc_sshd_now" ]; then rc_sshd_report_ignored "$rc_key" "$rc_sshd_now"; else rc_answer "$rc_key" unchecked; fi
done
