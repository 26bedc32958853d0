# Prints rpm's package states in the format of the dpkg query. The first line gives the node's architecture.
echo "dpkg|unknown ok not-installed|$(rpm --eval '%{_arch}')|"
rc_known=$(rpm -q --qf '%{NAME}|install ok installed|%{ARCH}|%{EVR}\n' "$@" 2>/dev/null) ||
  rpm -q --whatprovides --qf '=install ok installed|%{NAME}|[%{PROVIDENAME},]\n' "$@" 2>/dev/null
printf '%s\n' "$rc_known" | sed 's/|noarch|/|all|/'
