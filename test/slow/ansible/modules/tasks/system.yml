- cron: name=moved minute=5 hour=4 day=1 month=1 job='true new'
- cron: name=dropped state=absent
- cron: name=adopted minute=0 hour=3 day=1 month=1 job='true adopted'
- cron: name=MAILTO env=yes job=ops@example.org
- cron: name=paused special_time=daily job=/bin/true disabled=yes
- cron:
    name: "{{ item.name }}"
    minute: "{{ item.minute | default(omit) }}"
    user: "{{ item.user | default(omit) }}"
    day: 31
    month: 2
    job: date +\%F >'/dev/null'
  loop: [{ name: a, minute: 0, user: stayer }, { name: b }]
- cron: name=report cron_file=edited user=root special_time=yearly job='true new'
- cron: name=report cron_file=dropped state=absent
- cron: name={{ item }} cron_file=twice user=ana special_time={{ item }} job=/bin/true
  loop: [yearly, reboot]

- sysctl: name=net.ipv4.tcp_syn_retries state=absent
- sysctl: name=net.ipv4.tcp_fin_timeout value=20
- sysctl: { name: net.ipv4.ip_forward, value: "{{ switch }}", sysctl_set: yes }
- sysctl: name=net.ipv4.ip_nonlocal_bind value=yes
- sysctl: { name: net.ipv4.ip_local_port_range, value: "20000   60000", sysctl_file: /etc/sysctl.d/ports.conf }
- sysctl: name=net.core.somaxconn value=999 reload=no sysctl_file=/etc/sysctl.d/later.conf

- alternatives: name=greeter link=/usr/local/bin/greeter path=/usr/bin/echo priority=20
- alternatives: name=pager path=/usr/bin/cat
- apache2_module: name=rewrite
- apache2_module: name=status state=absent
- hostname: name=renamed.example.org
- timezone: name=Europe/Lisbon
- service: name=apache2 state=stopped enabled=no
- systemd: name=demo-socket.socket state=started enabled={{ switch }}

- command: touch "a`b`" '$1' "c$2" {{ words }} done chdir=/opt/files creates=done
  vars: { words: "d;e 'f g'" }
- command: touch "h`i`" "j$2" k$(l) chdir=/opt/files creates=k$(l)
- command: { argv: [mv, /opt/edit/consumed, /opt/files/two words], removes: /opt/edit/consumed }
- shell: echo {a,b} $GREETING $HOME $(id -un) >greeting
  args: { executable: /bin/bash, chdir: /home/ana, creates: greeting }
  environment: { GREETING: hello }
  become_user: ana

- cron: { name: optional, job: /bin/true, minute: 5, state: "{{ 'present' if switch else 'absent' }}" }
- cron: { name: disabled, job: /bin/true, minute: 5, state: "{{ 'absent' if switch else 'present' }}" }
- systemd: name=unwanted.service masked=yes

- capabilities: path=/opt/capable capability=cap_net_bind_service+ep
- locale_gen: name=pt_PT.UTF-8
