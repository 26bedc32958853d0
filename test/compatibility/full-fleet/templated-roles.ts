// What the fleet of release 0.10.0 adds: roles whose files version 3 must rewrite, in each state that a rollout can have.

/** Each restart of `letter.service` and each run of the role's command adds a line to `/srv/letter/log`. */
export function letterFiles(release: number): Record<string, string> {
  return {
    "host-roles/letter.yaml": `# The simple syntax, beside braces that are no tags.
role: letter
description: Simple templates.
resources:
  - { type: directory, path: /srv/letter }
  - type: file
    id: inline
    path: /srv/letter/inline
    template: true # This comment stays.
    content: |
      release ${release} for {{ node.name }} in {{node.labels.env}}
      tls={{ node.vars.tls }} ratio={{ node.vars.ratio }}
      {{ "{{" }} literal }} {% if %} {# no comment #} \${#list}
  - { type: file, path: /srv/letter/source, source: source.conf, template: true }
  - { type: file, path: /srv/letter/shipped.j2, source: shipped.j2 }
  - { type: file, path: /srv/letter/plain, content: "{{ node.name }} {% raw %}\\n" }
  - type: command
    id: announce
    run: echo 'announced {{.Id}}' >>/srv/letter/log
    run_on: [inline]
    undo: echo 'withdrawn {{.Id}}' >>/srv/letter/log
  - type: file
    path: /etc/systemd/system/letter.service
    content: |
      [Service]
      ExecStartPre=/bin/sh -c 'echo started >>/srv/letter/log'
      ExecStart=/bin/sleep infinity
  - { type: systemd_unit, name: letter.service, state: started, restart_on: [inline] }
health:
  - grep -qF '{% if %}' /srv/letter/inline
`,
    "host-roles/letter/files/source.conf": "name={{ node.name }}\r\nclass={{ node.class }}\r\n",
    "host-roles/letter/files/shipped.j2": "{{ for_another_program }}\n",
  };
}

/** The variables that `letter` reads, as lines of a node's file. */
export const LETTER_VARIABLES = "vars: { tls: true, ratio: 1.50 }\n";

export const ALERTS_FILES = {
  "host-roles/alerts.yaml": `role: alerts
description: Jinja, beside content that is no template.
syntax: jinja
vars: { limits: [80, 90] }
resources:
  - { type: directory, path: /srv/alerts }
  - type: file
    path: /srv/alerts/limits
    template: true
    content: |
      {% for limit in limits %}
      {{ node.name }} {{ limit }}
      {% endfor %}
  - { type: file, path: /srv/alerts/rule, content: "summary: {{ $labels.instance }} is down\\n" }
  - { type: file, path: /srv/alerts/forgotten, content: "password={{pw}}\\n" }
  - { type: file, path: /srv/alerts/declared, content: "{{ tier }}\\n", template: false }
  - { type: file, path: /srv/alerts/rendered, source: page.j2, template: true }
  - { type: file, path: /srv/alerts/shipped, source: page.j2 }
`,
  "host-roles/alerts/files/page.j2": "{{ tier | upper }}\n",
};

/** A role with one simple template, `/srv/NAME`. `more` has further resources. */
export function simpleRole(name: string, release: number, more = ""): Record<string, string> {
  return {
    [`host-roles/${name}.yaml`]: `role: ${name}
description: The ${name} role.
resources:
  - { type: file, path: /srv/${name}, template: true, content: '${release} {{ node.name }} {{ "{{" }}' }
${more}`,
  };
}

/** Adds a line to `/srv/schema.runs` each time, and fails until `/srv/schema.ready` exists. It has no `undo`. */
export const FAILING_COMMAND = `  - type: command
    run: echo ran >>/srv/schema.runs; test -e /srv/schema.ready && touch /srv/schema.done
    creates: /srv/schema.done
`;

/** The service must run again without a line in its log. */
export const START_LETTER =
  "set -e; cp -p /srv/letter/log /run/log.saved; systemctl start letter; cp -p /run/log.saved /srv/letter/log";
