/** The behaviour table for account and permission tools, and for wrappers that run another command. */
export const ACCOUNT_PROGRAMS = `
lists w who whoami users last lastb lastlog groups logname locale finger faillog lslogins pwdx
changes useradd userdel usermod groupadd groupdel groupmod deluser addgroup delgroup gpasswd chpasswd newusers
changes chgpasswd groupmems ssh-copy-id newgidmap pwconv pwunconv grpconv
changes authselect pam-auth-update chsh chfn sss_cache smbpasswd htdigest aa-enforce aa-complain
changes aa-disable apparmor_parser setsebool setenforce chcon fixfiles load_policy kdestroy

adduser:
  values --gecos --comment --home --shell --uid --gid --ingroup -c -d -g -G -h -k -s -u
  changes #2+ --system --disabled-password --disabled-login -D -S -d -g -G -m -M -r -s -u
  asks : adduser prompts for a password, but steps are not interactive; use \`useradd -m NAME\`

getent:
  lists #1 passwd/root group/root passwd/0 hosts/localhost
  fact

id:
  lists #0 root
  fact

semanage:
  lists -l --list
  changes

restorecon:
  lists -n
  changes

htpasswd:
  fact -v
  changes -b -i -D -n
  hangs

pwck grpck:
  fact

passwd:
  fact -S --status
  changes -l -u -d -e -x -n -w --lock --unlock --delete --expire --stdin
  asks : passwd prompts for a password, but steps are not interactive; use \`echo NAME:PASSWORD | chpasswd\`

chage:
  values -M -m -W -I -E -d
  fact -l --list
  changes -M -m -W -I -E -d --maxdays --mindays --warndays --inactive --expiredate --lastday
  hangs

visudo:
  fact -c --check
  hangs

sudo doas:
  values -u -g -h -p -U -C -r -t -T --user --group --prompt
  fact -l --list
  nothing -v -K
  hangs #0 : sudo opens a shell and waits for input; specify the command
  wraps

su runuser:
  values -s -g -G -w --shell --group
  shell-option -c --command
  wraps-after-one

nice ionice chrt:
  values -n -c -p --adjustment --class --classdata
  changes -p
  wraps

renice:
  changes

nohup setsid chronic builtin time eatmydata fakeroot catchsegv unbuffer:
  wraps

stdbuf:
  values -i -o -e
  wraps

strace ltrace:
  values -e -o -p
  wraps

taskset:
  wraps-after-one

setarch chroot:
  wraps-after-one

timeout:
  values -k -s --kill-after --signal
  wraps-after-one

flock:
  values -w -E --timeout
  shell-option -c --command
  wraps-after-one

env:
  values -u -C -S
  wraps

setpriv unshare nsenter systemd-inhibit capsh prlimit cgexec numactl:
  values -t --target -p -u --uid --gid --reuid --regid -g
  wraps

busybox toybox:
  constant #0
  wraps

klist:
  fact -s
  weak

kinit:
  fact -k
  hangs

getenforce sestatus getsebool:
  lists

aa-status apparmor_status:
  fact --enabled
  lists

aa-enabled selinuxenabled:
  fact

semodule:
  lists -l --list
  changes

oathtool pwgen apg:
  constant

ssh:
  ssh

sshpass:
  values -p -f -e
  wraps

ssh-keygen:
  values -t -b -C -N -m
  fact -l -F -y -Y -L
  changes -f -A -R
  hangs : ssh-keygen prompts for a file name, but steps are not interactive; add \`-f FILE -N ''\`

ssh-keyscan ssh-add:
  fact
`;
