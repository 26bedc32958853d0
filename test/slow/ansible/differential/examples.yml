# Example roles, by title. `tasks`, `handlers`, `defaults`, `vars` and `meta` become the role's main.yml
# files, `files` maps other paths of the role to their text, and `roles` is the play's list of roles.
# NAME stands for the name of the role and its account, and DIR for its directory on the node.
# The import must report a role that has `reported: true`, and reproduce all others.

booleans where Ansible needs text:
  defaults: { wanted: true, map: { a: yes }, variables: { B: no, C: 1 } }
  tasks:
    - lineinfile: { path: DIR/settings, line: yes }
    - { lineinfile: { path: DIR/same, line: "{{ item }}" }, loop: [yes, false] }
    - blockinfile: { path: DIR/private, block: "{{ map.a }}" }
    - copy: { dest: DIR/copied, content: "{{ wanted }}" }
    - user: { name: NAME, comment: "{{ 1 == 2 }}" }
    - command: { argv: [touch, yes], chdir: DIR, creates: "True" }
    - replace: { path: DIR/settings, regexp: "1", replace: no }
    - { shell: echo $A $B >DIR/a creates=DIR/a, environment: { A: "{{ wanted }}", B: "{{ map.a }}" } }
    - { shell: echo $B $C >DIR/b creates=DIR/b, environment: "{{ variables }}" }
    - copy: { dest: DIR/obsolete, content: forced, force: t }

patterns that JavaScript reads differently:
  tasks:
    - shell: printf 'a\n\nPort\n[b]\n#c\n' | tee DIR/p DIR/q DIR/r >DIR/s creates=DIR/s
    - lineinfile: { path: DIR/settings, regexp: "^level={,1}1", line: level=2 }
    - lineinfile: { path: DIR/p, regexp: '^\[[^]]+\]', line: "[c]" }
    - lineinfile: { path: DIR/q, regexp: '^\s+$', state: absent }
    - lineinfile: { path: DIR/r, regexp: "^[^#]", state: absent }
    - lineinfile: { path: DIR/s, regexp: "{{ item.regexp }}", line: "{{ item.line }}" }
      loop: [{ regexp: '^Port\s', line: Port 2 }, { regexp: '\Aa\n', line: b }]

patterns that Perl reads differently:
  tasks:
    - shell: printf 'café\n\né\n' | tee DIR/p >DIR/q creates=DIR/q
    - replace: { path: DIR/same, regexp: "s{,2}ame", replace: x }
    - replace: { path: DIR/p, regexp: "^(?!#)(.*)$", replace: '#\1' }
    - replace: { path: DIR/q, regexp: '^\w{4}$', replace: thé }

pattern in a variable that JavaScript reads differently:
  reported: true
  defaults: { pattern: "^level={,1}1" }
  tasks:
    - lineinfile: { path: DIR/settings, regexp: "{{ pattern }}", line: level=2 }

variables that hold omit or null:
  defaults: { omitted: "{{ unset | default(omit) }}", empty: ~ }
  tasks:
    - copy: { dest: DIR/private, content: a, mode: "{{ omitted }}", owner: "{{ omitted }}" }
    - { file: { path: DIR/kept, state: directory, mode: "{{ item.mode }}" }, loop: [{ mode: "{{ omitted }}" }] }
    - lineinfile: { path: DIR/settings, line: a, regexp: "{{ omitted }}", insertafter: "{{ empty }}" }

content that Ansible takes for a list or map:
  defaults: { count: 1, map: { b: 1, a: yes } }
  tasks:
    - copy: { dest: DIR/a, content: "{{ map }}\n" }
    - copy: { dest: DIR/b, content: "{\n  \"a\":  {{ count }},\n  \"b\": null\n}\n" }
    - { copy: { dest: "DIR/{{ item.name }}", content: "{{ item.body }}" }, loop: [{ name: c, body: [a] }, { name: d, body: a }] }
    - copy: { dest: DIR/e, content: "{{ map | to_nice_json }}\n" }

line that Ansible takes for a map:
  reported: true
  tasks:
    - lineinfile: { path: DIR/settings, line: '{"name": "{{ inventory_hostname }}"}' }

loops over nested lists and several maps:
  defaults: { pairs: [[a, b], [c, d]] }
  tasks:
    - { copy: { dest: "DIR/{{ item | join }}", content: a }, with_nested: ["{{ pairs }}", [e]] }
    - { copy: { dest: "DIR/{{ item.key }}{{ item.value }}", content: a }, with_dict: [{ a: 1 }, { a: 2 }] }

file pattern with a question mark:
  reported: true
  files: { files/a.txt: a }
  tasks:
    - { copy: { src: "{{ item }}", dest: DIR/ }, with_fileglob: ["?.txt"] }

dollar signs in a command:
  defaults: { hash: a$1b, words: { list: "c;d" } }
  tasks:
    - command: touch {{ hash }} {{ words.list }} done chdir=DIR creates=done
    - command: touch 'a$USER' 'b$UNSET' c${UNSET} done chdir=DIR/kept creates=done

broken link in removes:
  tasks:
    - shell: ln -s nowhere DIR/link && touch DIR/done creates=DIR/done
    - command: rm DIR/link removes=DIR/link

links of other users:
  tasks:
    - { file: { src: DIR/same, dest: DIR/kept/link, state: link }, become: yes, become_user: deploy }
    - file: { src: DIR/same, dest: DIR/own, state: link, follow: no, owner: ops, group: adm, mode: "0600" }

mode that a later task replaces:
  tasks:
    - file: { path: DIR/new, state: directory, mode: "0700" }
    - file: { path: DIR/new, state: directory, mode: "0755" }

mode that a command sees before a later task replaces it:
  reported: true
  tasks:
    - copy: { dest: DIR/new, content: a, mode: "0600" }
    - shell: stat -c %a DIR/new >DIR/seen creates=DIR/seen
    - file: { path: DIR/new, mode: "0644" }

default mode that a command sees before a later task sets another:
  reported: true
  tasks:
    - copy: { dest: DIR/new, content: a }
    - shell: stat -c %a DIR/new >DIR/seen creates=DIR/seen
    - file: { path: DIR/new, mode: "0600" }

directory that inherits its group:
  reported: true
  tasks:
    - file: { path: DIR/shared, state: directory, group: adm, mode: "2775" }
    - file: { path: DIR/shared/new, state: directory }

computed number in a comparison:
  reported: true
  defaults: { count: "{{ 1 + 1 }}" }
  tasks:
    - { copy: { dest: DIR/a, content: a }, when: count == "2" }

repeated role that allows duplicates:
  meta: { allow_duplicates: true }
  roles: [NAME, NAME]
  tasks:
    - set_fact: { NAME_runs: "{{ NAME_runs | default([]) + [1] }}" }
    - file: path=DIR/{{ NAME_runs | length }} state=directory

repeated role that runs once:
  roles: [NAME, NAME]
  tasks:
    - set_fact: { NAME_runs: "{{ NAME_runs | default([]) + [1] }}" }
    - file: path=DIR/{{ NAME_runs | length }} state=directory

list that is written as text:
  reported: true
  defaults: { names: "[{% for number in [1, 2] %}'a{{ number }}',{% endfor %}]" }
  tasks:
    - copy: { dest: DIR/a, content: "count {{ names | length }}" }

list that statements choose:
  reported: true
  defaults: { few: [a], names: "{% if few %}{{ few }}{% else %}[]{% endif %}" }
  tasks:
    - copy: { dest: DIR/a, content: "count {{ names | length }}" }

boolean that is written as text:
  reported: true
  defaults: { wanted: "{% if 1 > 2 %}True{% else %}False{% endif %}" }
  tasks:
    - { copy: { dest: DIR/a, content: a }, when: wanted == false }

variables of other hosts:
  defaults: { hosts: [web1, web1], host: web1 }
  files: { ../../host_vars/web1/NAME.yml: "NAME_site: { port: 80 }" }
  tasks:
    - copy: { dest: DIR/a, content: "{{ hosts | map('extract', hostvars, ['NAME_site', 'port']) | join(' ') }}" }
    - copy: { dest: DIR/b, content: "{{ hosts | map('extract', hostvars, 'inventory_hostname') | join(' ') }}" }
    - { copy: { dest: DIR/c, content: c }, when: "'NAME_site' in hostvars[host] and 'other' not in hostvars[host]" }
    - { copy: { dest: DIR/d, content: d }, when: "'other' in hostvars[host]" }
