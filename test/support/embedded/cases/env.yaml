# host-state/2.env-vars
- name: an environment file, its values quoted for systemd
  resources: [{ type: env, path: /etc/demo.env, vars: { PLAIN: a, SPACED: "a b", QUOTED: "it's \"so\" $x" } }]
  check: ["write env:/etc/demo.env"]
  then: stat -c %a /etc/demo.env; grep -c = /etc/demo.env
  prints: "640\n3\n"

- name: a value that somebody changed
  given: printf 'A=1\nB=2\n' >/etc/demo.env; chmod 0640 /etc/demo.env
  resources: [{ type: env, path: /etc/demo.env, vars: { A: "1", B: "3" } }]
  check: ["write env:/etc/demo.env"]

- name: the same values in another spelling are as declared
  given: printf 'A="1"\n# a note\nB=2\n' >/etc/demo.env; chmod 0640 /etc/demo.env
  resources: [{ type: env, path: /etc/demo.env, vars: { A: "1", B: "2" } }]
  check: []
