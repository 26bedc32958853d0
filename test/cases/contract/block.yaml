- setup: printf 'top\nbottom\n' >/srv/block
  look: cat /srv/block
  create: [{ type: block, path: /srv/block, name: x, content: "a\nb\n", after: top }]
  created: "top # BEGIN rollcall x a b # END rollcall x bottom"
  change: [{ type: block, path: /srv/block, name: x, content: c }]
  changed: "top # BEGIN rollcall x c # END rollcall x bottom"
  tamper: sed -i 's/^c$/d/' /srv/block
