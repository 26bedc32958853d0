- file: path=/opt/deep/er/still state=directory owner=ana group=team mode=2750
- file: path=/opt/files state=directory
- file: path=/opt/files mode=0775
- file: path=/home/ana mode=0751
- file: path=/tmp state=directory
- file: path=/opt/tree state=directory recurse=yes owner=ana mode=0750
- file: path=/opt/edit/touched state=touch owner=ana mode=0600
- file: path=/opt/files/touched state=touch
- file: src=kept dest=/opt/edit/forced state=link force=yes
- file: path=/opt/edit/removed.txt state=absent
- file: path={{ item }} state=absent
  loop: [/opt/obsolete, /etc/issue.net, /opt/shortcut]

- copy: src=tree/one.txt dest=/opt/files
- copy: src=tree/one.txt dest=/opt/made/for/copy/ owner=ana directory_mode=0750
- copy: src=tree dest=/opt/made/for/tree owner=ana mode=0640
- copy: src=tree/ dest=/opt/content
- copy: content=new dest=/opt/edit/kept force=no
- copy: src=/usr/bin/zcat dest=/opt/files/copied remote_src=yes
- copy: src=/etc/issue dest=/opt/tree/sub/file remote_src=yes
- copy: src=/etc/issue dest=/opt/made/remote/ remote_src=yes mode=0600
- template: src=login.j2 dest=/opt/files/login mode=u=rw,g=r,o= validate='grep -q user %s'
- copy: content=mine dest=/home/ana/note mode=0604
  become_user: ana
- copy: content=mine dest=/home/{{ ansible_user }}/note
  become: no

- template: src=notice.j2 dest=/opt/notice mode=u+x,g+w
- file: src=/opt/notice dest=/opt/notice-link state=link owner=ana
- file: src=target dest=/opt/target-link state=link mode=0775 group=adm
- file: { path: /opt/optional, state: "{{ 'directory' if switch else 'absent' }}" }
- copy: src=tree/ dest=/opt/private/ owner=stayer mode=0640
- assert: { that: [switch, gone == 'absent'] }
- { fail: msg=unsupported, when: not switch }
