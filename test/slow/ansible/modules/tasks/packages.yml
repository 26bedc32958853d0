- apt_key: url={{ server }}/vendor.asc
- apt_key: url={{ server }}/second.asc id=0x{{ second_fingerprint }} keyring=/etc/apt/trusted.gpg.d/second.gpg
- apt_key: file={{ published }}/third.asc
- apt_key: { data: "{{ inline_armor }}" }
- apt_key: id={{ served_fingerprint }} keyserver=hkp://127.0.0.1:8000
- apt_key: id={{ old_fingerprint }} state=absent
- apt_repository: { repo: "deb [trusted=yes] {{ server }}/old ./", state: absent, update_cache: no }
- apt_repository: { repo: "deb {{ server }}/extra ./ # extras", filename: extra, update_cache: no }
- apt_repository: { repo: "{{ source }}", update_cache: no }
  vars: { source: "deb  file:{{ published }}/old ./\n" }
- apt_repository: { repo: "deb [arch=all] {{ server }}/apt ./" }

- apt: name=vendor-tool,demo-tool=1.10 install_recommends=no
- apt: name=demo-conf state={{ item }} purge=yes
  loop: "{{ [gone] }}"
- package: name=gyrum-prober
- dpkg_selections: name=demo-tool selection=hold
- debconf: { name: demo-tool, question: demo-tool/quiet, vtype: boolean, value: "True" }
- debconf: { name: demo-tool, question: demo-tool/greeting, vtype: string, value: it's me }
- debconf: { name: demo-tool, question: demo-tool/colours, vtype: multiselect, value: "red, green" }

- pip: { name: "{{ wheels }}" }
  vars: { wheels: [alpha==1.0, gamma] }
- pip: name=beta version=1.0 executable=pip3 extra_args=--no-deps
- pip: name=old state=absent
- pip: name=alpha virtualenv=/opt/venv virtualenv_command='python3 -m venv'

- apt: { name: demo-noninteractive, state: "{{ unset | default('latest') }}" }
- apt: deb={{ server }}/single.deb
- apt: autoclean=yes
