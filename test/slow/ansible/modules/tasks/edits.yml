- lineinfile: { path: /opt/edit/lines, regexp: "^#?port", line: port 9 }
- lineinfile: { path: /opt/edit/lines, insertbefore: '^\[', line: before the last section }
- lineinfile: { path: /opt/edit/lines, insertafter: '^\[', line: in the last section }
- lineinfile: { path: /opt/edit/lines, insertbefore: BOF, regexp: "^# top", line: "# top" }
- lineinfile: { path: /opt/edit/lines, regexp: ^old, state: absent }
- lineinfile: { path: /opt/edit/lines, search_string: $5, line: free }
- lineinfile: { path: /opt/edit/lines, line: 42, mode: "0640" }
- lineinfile: { path: /opt/edit/first, regexp: "^#?port", line: port 9, firstmatch: yes }
- lineinfile: { path: /opt/edit/first, insertafter: '^\[', line: in the first section, firstmatch: yes }
- lineinfile: { path: /opt/edit/first, regexp: '^(old) b$', line: '\g<1>1', backrefs: yes }
- lineinfile: { path: /opt/edit/first, regexp: "{{ item.key }}", line: "{{ item.value }}", state: "{{ item.value }}" }
  with_dict: { ^price: absent, ^path: present }
- lineinfile: { path: /opt/made/for/line/file, line: new, create: yes, owner: ana }
- lineinfile: { path: /opt/edit/missing, line: old, state: absent, create: yes }
- lineinfile: { path: /home/ana/.config/app/settings, line: mine, create: yes }
  become_user: ana

- blockinfile: { path: /opt/edit/blocks, block: "a\n\n  b\n", insertbefore: ^port }
- blockinfile: { path: /opt/edit/blocks, block: "{{ item }}", marker: "; {mark} {{ item }}", insertafter: ^old }
  loop: [c, d]
- blockinfile: { path: /opt/edit/blocks, block: top, marker: "<!-- {mark} -->", insertbefore: BOF }
- blockinfile: { path: /opt/edit/updated, block: new }
- blockinfile: { path: /opt/edit/emptied, block: "{{ nothing }}" }
  vars: { nothing: "" }
- blockinfile: { path: /opt/made/for/block/file, block: new, create: yes, mode: "0664" }

- replace: { path: /opt/edit/replaced, regexp: '[$]5 (?P<who>\w)@b$', replace: '\g<who>@c \. $6' }
- replace: { path: /opt/edit/replaced, regexp: '^port \d$', replace: port 10, after: '\[one\]', before: '\[two\]' }
- replace: { path: /opt/edit/replaced, regexp: '^old a$\n' }
- replace: { path: /opt/edit/replaced, regexp: '^(path) /a\.b', replace: "{{ text }}" }
  vars: { text: '\1 /x\$y \@z \\' }
- replace: { path: /opt/edit/link, regexp: 'last\Z', replace: 'end\n' }
