# Fails if the role would miss the node's cluster, change how clients reach it, or write a setting that has no effect.
set +e
refuse() {
  printf '%s\n' "$*"
  exit 1
}
is_declared() { echo " $DECLARED_KEYS " | grep -qiF " $1 "; }
own=$DIRECTORY/conf.d/rollcall.conf

command -v apt-get >/dev/null || refuse 'This role needs the packages and paths of Debian or Ubuntu'
if ! grep -qsxF "listen_addresses = '$LISTEN_ADDRESSES'" "$own" && command -v ip >/dev/null; then
  for address in $(echo "$LISTEN_ADDRESSES" | tr -s ', ' '\n' | grep -E '^[0-9.]+$|:' | grep -vxE '0\.0\.0\.0|::|127\..*'); do
    ip -o address show to "$address" | grep -q . ||
      refuse "listen_addresses has $address, which is no address of this node. If another role adds it, retry when that is applied"
  done
fi

clusters=$(pg_lsclusters -h 2>/dev/null)
[ -n "$clusters" ] || exit 0
read -r _ _ port status _ data _ <<END
$(echo "$clusters" | grep "^$VERSION  *$CLUSTER ")
END
if [ ! -e "$own" ]; then
  # After an upgrade of the distribution, the data is in the old cluster, and an empty one has the next port.
  other=$(echo "$clusters" | awk -v own="$port" -v wanted="$PORT" '
    (own == "" && NR == 1) || ($3 == wanted && own != wanted) { found = "postgresql_version: " $1 ", postgresql_cluster: " $2 }
    END { print found }')
  [ -z "$other" ] || refuse "The node's cluster is not $VERSION/$CLUSTER. To manage it, add to the variables: { $other }"
  grep -qE "^\s*include_dir\b.*conf\.d" "$DIRECTORY/postgresql.conf" ||
    refuse "PostgreSQL does not read conf.d. Run on the node: \`mkdir -p $DIRECTORY/conf.d; pg_conftool $VERSION $CLUSTER set include_dir conf.d\`"

  settings=''
  listens=$(runuser -u postgres -- psql -XwAt -p "$port" -c 'show listen_addresses' postgres 2>/dev/null ||
    pg_conftool -s "$VERSION" "$CLUSTER" show listen_addresses || echo localhost)
  is_declared listen_addresses || [ "$listens" = localhost ] || [ "$listens" = "$LISTEN_ADDRESSES" ] || settings="listen_addresses: \"$listens\""
  is_declared port || [ "$port" = "$PORT" ] || settings="${settings:+$settings, }port: $port"
  [ -z "$settings" ] ||
    refuse "PostgreSQL listens elsewhere than the variables say. To keep that, add to the variables: { postgresql_settings: { $settings } }"
fi

case $status in online*) ;; *) exit 0 ;; esac
# While the server runs, any other directory has other data or an outdated copy.
wanted=$DATA_DIRECTORY
if [ -z "$wanted" ] && grep -qs '^data_directory = ' "$own"; then
  wanted=$(sed -n "s/^data_directory *= *'\([^']*\)'.*/\1/p" "$DIRECTORY/postgresql.conf" | tail -n 1)
fi
[ -z "$wanted" ] || [ "$(readlink -m "$wanted")" = "$(readlink -m "$data")" ] ||
  refuse "PostgreSQL's data is in $data. To move it, stop PostgreSQL and copy it to $wanted." \
    "To leave it, add to the variables: { postgresql_settings: { data_directory: \"$data\" } }"
if [ ! -e "$own" ]; then
  runuser -u postgres -- psql -Xw -p "$port" -c 'select 1' postgres >/dev/null 2>&1 ||
    refuse "The account postgres cannot log in. Put the line \"local all postgres peer\" first in $DIRECTORY/pg_hba.conf, and reload PostgreSQL"
fi
case $(systemctl is-active "postgresql@$VERSION-$CLUSTER.service") in
  inactive | failed)
    refuse "PostgreSQL was started without systemd. Run on the node: \`pg_ctlcluster --skip-systemctl-redirect $VERSION $CLUSTER stop; systemctl start postgresql@$VERSION-$CLUSTER\`"
    ;;
esac
for key in listen_addresses $DECLARED_KEYS; do
  if grep -qsi "^$key *=" "$data/postgresql.auto.conf" && ! grep -qsi "^$key = " "$own"; then
    refuse "ALTER SYSTEM has set $key, which overrides postgresql_settings. Run on the node: \`runuser -u postgres -- psql -p $port -c 'alter system reset $key'\`"
  fi
done
