/** The behaviour table for tools that manage services, timers, processes, logs, booting and the clock. */
export const SERVICE_PROGRAMS = `
systemctl:
  values -H -M -t -p -n -o -s -P --type --property --state --lines --output --host --machine --signal --kill-who
  fact is-active is-system-running status cat
  weak is-enabled : the command also exits 0 for static, indirect and alias units; compare the output: [ "$(systemctl is-enabled UNIT)" = enabled ]
  weak is-failed : the command exits 0 when the unit has failed; use \`systemctl is-active UNIT\`
  weak list-unit-files#2+ list-units#2+ list-timers#2+ : some versions exit 0 for an empty list; compare the state: systemctl is-active UNIT
  lists #0 show list-* get-default show-environment help
  hangs edit
  changes daemon-reexec *

service:
  lists --status-all
  fact ~status
  changes

rc-service invoke-rc.d rcctl:
  fact ~status ~check
  changes

rc-status rc-update:
  changes add del delete
  lists

initctl:
  fact status
  lists list
  changes

resolvectl systemd-resolve:
  fact query #1
  lists #0 status statistics dns domain
  changes

loginctl machinectl networkctl bootctl coredumpctl portablectl oomctl:
  lists #0 status#1 list list-* show#1 dump
  fact status show show-* info
  fact is-installed
  changes

journalctl:
  values -u -n -p -S -U -t -b -o --unit --lines --priority --since --until --output --identifier --boot --grep -g
  hangs -f --follow : \`journalctl -f\` never exits; replace \`-f\` with \`--since\`
  changes --vacuum-size --vacuum-time --vacuum-files --rotate --flush --sync
  fact --verify
  lists

systemd-analyze:
  fact verify condition calendar
  lists

systemd-run:
  values -p -u -t --unit --property --uid --gid --on-calendar --on-active --slice -E
  changes

systemd-cat systemd-notify:
  changes

systemd-detect-virt:
  fact

systemd-escape systemd-path systemd-cgls systemd-cgtop systemd-delta:
  lists

systemd-tmpfiles systemd-sysusers systemd-firstboot systemd-machine-id-setup systemd-hwdb systemd-creds systemd-cryptenroll:
  lists --cat-config --dry-run
  changes

systemd-cryptsetup systemd-ask-password:
  hangs

pgrep pidof:
  fact

pkill killall:
  fact -0
  changes

kill:
  fact -0
  lists -l
  changes

skill tgkill:
  changes

ps:
  values -o -C -p -u -U --sort --format
  processes

top htop atop btop glances iotop iftop nethogs nmon powertop:
  lists -b
  hangs

pstree pmap uptime vmstat iostat mpstat sar pidstat dstat free nproc tload:
  lists

crontab:
  values -u
  fact -l
  hangs -e
  changes

at batch:
  lists -l
  changes

atq:
  lists

atrm anacron run-parts savelog:
  changes

logrotate:
  fact -d --debug
  changes

wall write mail mailx sendmail mutt:
  changes

logger:
  nothing

reboot shutdown poweroff halt init telinit kexec:
  changes

runlevel:
  lists

needrestart:
  fact -p
  changes

hostnamectl timedatectl localectl:
  values -H -M -p
  lists #0 status show list-* timesync-status show-timesync hostname#1
  changes

hostname dnsdomainname domainname:
  values -F
  changes -F -b
  lists #0
  changes

hwclock:
  lists #0 -r --show --get --verbose
  changes

chronyc:
  values -h -p
  fact waitsync
  lists tracking sources sourcestats activity serverstats clients ntpdata
  changes

chronyd ntpd:
  fact -p
  changes

ntpdate sntp rdate:
  fact -q
  changes

ntpq:
  lists

ntpstat:
  fact

ntpctl:
  weak : the command exits 0 whenever the daemon responds; test for "clock synced" with \`grep -q\`

supervisorctl pm2 sv circusctl:
  weak status list ls ping summary jlist describe avail : some versions exit 0 for a stopped program; compare the state: … | grep -q RUNNING
  hangs #0 tail/-f logs monit
  changes

pcs crm:
  lists status config resource/status configure/show
  changes

crm_mon:
  lists -1
  hangs

start-stop-daemon:
  fact --status --test
  changes

svstat s6-svstat:
  lists

s6-svc svc runsv:
  changes

auditctl:
  lists -l -s
  changes

ausearch:
  fact

aureport:
  lists

augenrules:
  fact --check
  changes

auditd:
  changes

dmesg:
  changes -C -c --clear -n
  hangs -w --follow -W
  lists

cloud-init:
  fact status
  weak schema query
  changes

cloud-id:
  fact

update-rc.d update-grub update-grub2 grub-mkconfig grub2-mkconfig grub-install update-initramfs dracut mkinitcpio:
  changes

mkinitramfs grub-set-default grubby kernel-install update-ca-certificates update-ca-trust locale-gen update-locale:
  lists --info --default-kernel
  changes

grub-editenv:
  lists ~list
  changes

setterm loadkeys setupcon chvt:
  changes

sysctl:
  values -p -r -e
  changes -w -p --load --system ~*=*
  lists : the command prints the value and exits 0; compare the value: [ "$(sysctl -n KEY)" = VALUE ]

tuned-adm:
  fact verify
  lists active list recommend
  changes

deb-systemd-helper deb-systemd-invoke:
  fact is-enabled was-enabled is-active
  changes
`;
