- file: path=/opt/{{ item }} state=directory
  loop: [fetched, plain, stripped, owned, zipped, remote, guarded]
- get_url: url={{ server }}/tool.sh dest=/opt/fetched mode=0755
- get_url: url={{ server }}/tool.sh dest=/opt/fetched/sha256 checksum=sha256:{{ tool_sha256 | upper }} owner=ana
- get_url: url={{ server }}/tool.sh dest=/opt/fetched/sha512 checksum=sha512:{{ tool_sha512 }} mode=0700
- get_url: url={{ server }}/tool.sh dest=/opt/fetched/md5 checksum={{ checksum }}
  vars: { checksum: "md5:{{ tool_md5 }}" }
- get_url: url={{ server }}/app.tar.gz?from=a/b dest=/home/ana/
  become_user: ana

- unarchive: src={{ published }}/app.tar.gz dest=/opt/plain remote_src=yes
- file: path=/opt/plain/app-1/bin/app mode=0700
- unarchive: { src: "{{ published }}/app.tar.gz", dest: /opt/stripped, remote_src: yes, extra_opts: [--strip-components=1] }
- unarchive: src={{ published }}/app.tar.gz dest=/opt/owned remote_src=yes owner=ana group=team mode=0750
- unarchive: src={{ published }}/app.zip dest=/opt/zipped remote_src=yes creates=/opt/zipped/app-1 owner=ana
- unarchive: src={{ server }}/app.tar.gz dest=/opt/remote remote_src=yes creates=/opt/remote/app-1
- { stat: path=/opt/guarded/app-1, register: unpacked }
- { unarchive: "src={{ published }}/app.zip dest=/opt/guarded remote_src=yes", when: not unpacked.stat.exists }
- unarchive: src=/home/ana/app.tar.gz dest=/home/ana copy=no
  become_user: ana

- git: repo=git://127.0.0.1/site dest=/opt/made/for/git/site version={{ site_commit }}
- git: repo=git://127.0.0.1/site dest=/home/ana/site version={{ site_commit }} recursive=no force=yes
  become_user: ana
- git: repo=git://127.0.0.1/site dest=/opt/cloned version=main update=no depth=1
- git: repo=git://127.0.0.1/site dest=/opt/made/for/branch version=main recursive=no
- git: repo=git://127.0.0.1/site dest=/opt/tagged version=v1 recursive=no
- git: repo=git://127.0.0.1/site dest=/opt/behind recursive=no force=yes
- git: repo=git://127.0.0.1/library dest=/home/ana/library
  become_user: ana
- get_url: url={{ server }}/tool.sh dest=/opt/edit/refreshed force=yes
