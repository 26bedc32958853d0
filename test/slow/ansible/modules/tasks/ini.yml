- ini_file: { path: /opt/edit/ini, section: one, option: "{{ item.key }}", value: "{{ item.value }}" }
  with_dict: { port: 2, commented: a b, bare: yes, new: "$5 @a 'b'", a.b: "" }
- ini_file: { path: /opt/edit/ini, section: two, option: port, value: 9, no_extra_spaces: yes, mode: "0640" }
- ini_file: { path: /opt/edit/ini, section: two, option: old, state: "{{ gone }}" }
- ini_file: { path: /opt/edit/ini, section: obsolete, state: absent }
- ini_file: { path: /opt/edit/ini, section: three, option: port, value: 3 }
- ini_file: { path: /opt/edit/ini, option: top, value: 1, create: no }
- ini_file: { path: /opt/edit/missing, section: one, option: port, state: absent }
- ini_file: { path: /opt/made/for/ini/file, section: one, option: port, value: 1, owner: ana }
- ini_file: { path: /home/ana/settings.ini, option: top, value: 1 }
  become_user: ana
