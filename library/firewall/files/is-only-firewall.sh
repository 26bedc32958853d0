# A packet must pass every table. The rules of ufw are compared with the variables, but those of others are not.
set +e
others=$(nft list chains 2>/dev/null | awk '
  $1 == "table" { table = $2 " " $3 }
  $2 ~ /^ufw6?-user-input$/ { is_ufw[table] = 1 }
  /hook input/ && (/policy drop/ || table == "inet firewalld") && table != "inet firewall" { dropping[++count] = table }
  END { for (i = 1; i <= count; i++) if (!is_ufw[dropping[i]]) printf "%s%s", shown++ ? ", " : "", dropping[i] }')
[ -z "$others" ] || {
  echo "another firewall may block ports that this role opens; see: nft list table $others"
  exit 1
}
