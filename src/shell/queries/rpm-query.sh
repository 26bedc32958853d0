# Prints rpm's package states in the format of the dpkg query. The last line gives the node's architecture. It is left out if rpm cannot
# read its database, because rpm then calls every package not installed.
rc_known=$(rpm -q --qf '%{NAME}|install ok installed|%{ARCH}|%{EVR}\n' "$@" 2>&1) ||
  rpm -q --whatprovides --qf '=install ok installed|%{NAME}|[%{PROVIDENAME},]\n' "$@" 2>/dev/null
printf '%s\n' "$rc_known" | sed 's/|noarch|/|all|/'
case $rc_known in *'error: '*) ;; *) echo "dpkg|unknown ok not-installed|$(rpm --eval '%{_arch}')|" ;; esac
