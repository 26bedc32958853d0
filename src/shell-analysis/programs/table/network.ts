/** The behaviour table for network, DNS, firewall, download and VPN tools. */
export const NETWORK_PROGRAMS = `
curl:
  values -o -X -H -u -A -b -m -T -e -F -K -w -d -x --output --request --header --user --max-time --connect-timeout --retry --data --write-out
  values --cacert --cert --key --resolve --retry-delay --url --unix-socket --data-binary --data-raw --json --retry-max-time
  curl

wget:
  values -O -P -t -T -U -o -a --output-document --tries --timeout --header
  wget

aria2c axel youtube-dl yt-dlp:
  changes

http https httpie xh:
  fact --check-status
  weak

ip:
  changes ~add ~del ~delete ~set ~change ~replace ~append ~flush ~up ~down ~exec
  fact ~get
  hangs ~monitor
  lists ~route ~r ~rule ~neigh ~neighbour
  exists #3+
  lists

bridge tc:
  changes ~add ~del ~delete ~set ~change ~replace ~append
  hangs monitor
  lists

arp rarp iw iwconfig iwlist lldpcli:
  changes -d --delete -s ~set
  lists

ss netstat:
  lists

route brctl:
  lists #0 -n show
  changes

ifconfig:
  lists #0
  fact #1
  changes

ifup ifdown ifreload ifquery dhclient dhcpcd:
  fact --check
  changes

birdc birdc6 vtysh:
  lists show -c
  changes

ethtool:
  changes -s -K -G -C -A -L
  fact

mii-tool:
  fact

ping ping6 fping:
  values -c -w -W -i -s -I -t
  lists ~localhost ~127.0.0.1 ~::1
  fact -c -w
  pings

arping:
  values -c -w -I
  fact -c -w -D
  pings

nslookup dig drill delv:
  weak : the command exits 0 even when no record is found; test the output: … | grep -q ADDRESS

host:
  fact

rndc unbound-control knotc:
  fact status zonestatus
  lists stats dumpdb lookup list_*
  changes

nc ncat netcat:
  values -w -p -s -i -q -X -x
  hangs -l : \`nc -l\` waits for a connection; run the listener as a service
  fact

socat:
  fact

nmap traceroute traceroute6 tracepath mtr whois iperf iperf3 speedtest speedtest-cli tshark ngrep:
  lists

tcpdump:
  lists -c -r -D
  hangs

openssl:
  certificate x509
  fact verify ocsp
  weak s_client : the command exits 0 even when certificate verification fails; add \`-verify_return_error\`
  generates genrsa req genpkey rand dhparam ecparam pkcs12
  fact rsa/-check dgst/-verify
  constant passwd version
  weak : the command prints a result without checking it; test the output

certtool:
  fact --verify
  changes -p --generate-*
  lists

certbot acme.sh lego dehydrated:
  values -d -m --email --domain
  lists certificates show_account plugins --list list
  lists --dry-run
  changes

iptables ip6tables ebtables arptables iptables-legacy iptables-nft:
  values -t -A -I -D -p -s -d -j -i -o --dport --sport -m
  fact -C --check
  lists -L -S --list --list-rules
  changes

iptables-save ip6tables-save:
  lists

iptables-restore ip6tables-restore netfilter-persistent iptables-apply:
  fact -t --test
  changes

nft:
  values -f --file
  fact -c --check
  fact list/table list/chain list/set
  lists list
  changes

ipset:
  fact test
  lists list save
  changes

conntrack:
  changes -D -F
  lists

ufw:
  asks enable reset
  lists status show version app/list
  changes

firewall-cmd:
  fact --state --query-* --check-config
  lists --list-* --get-*
  changes

fail2ban-client:
  fact ping status#2
  lists status version get
  fact -t
  changes

fail2ban-regex:
  lists

nmcli:
  values -f -t -g -m
  changes ~up ~down ~add ~delete ~modify ~reload ~connect ~disconnect ~on ~off ~import ~reapply
  fact connection/show#3 con/show#3 c/show#3 device/show#3
  lists

netplan:
  asks try
  changes apply generate set
  lists

wpa_cli wpa_supplicant hostapd:
  fact status ping
  changes

wg:
  fact show#2
  lists #0 show
  constant genkey genpsk pubkey
  changes

wg-quick openvpn tailscale zerotier-cli strongswan ipsec swanctl:
  fact status ping ip netcheck
  lists listnetworks info --list-sas statusall
  changes

cloudflared ngrok:
  hangs tunnel/run http
  lists tunnel/list version
  changes

snmpget snmpwalk snmpstatus:
  weak

ipcalc sipcalc:
  constant

vnstat ipmitool ifstat:
  changes chassis/power
  lists

tcping wait-for-it wait-for-it.sh wait-for dockerize:
  fact
`;
