import { Template } from "../../../src/templates/jinja/template.ts";

export const VALUES = {
  name: "shop",
  port: 8080,
  tls: true,
  debug: false,
  nothing: null,
  empty: [],
  version: "1.10",
  words: ["beta", "Alpha", "gamma", "beta"],
  limits: { zeta: 1, alpha: "two", mid: [3, true] },
  sites: [
    { name: "b", tls: true, port: 443, aliases: ["x", "z"] },
    { name: "a", tls: false, port: 80, aliases: [] },
  ],
  lines: "one\n\nthree\n",
  odd: 'it\'s <é> & "q"/ z',
};

export const PARTS = {
  "part.j2": "in {{ name }}\n",
  "macros.yaml": "{% macro tag(x, end='>') %}<{{ x }}{{ end }}{% endmacro %}",
  "base.html": "a {% block body %}b{% endblock %} {{ odd }}\n",
};

export function render(text, values = VALUES) {
  const load = (file) => (file in PARTS ? { file, text: PARTS[file] } : undefined);
  return new Template({ text, file: "main.j2" }, { keepsType: false, load }).render(values).value;
}

const EXPRESSIONS = String.raw`tls; nothing; words; limits; [odd, "it's", none]; version; name ~ tls ~ port ~ nothing; sites.0.name; sites[-1]['port']
7 / 2; 4 / 2; 7 // 2; -7 % 3; 2 ** 10; 1 + 2 * 3; (port * 0.5) | int; 2.5 | round; 1.256 | round(2); port | round; "3" | float; "x" | int(7); "ff" | int(base=16); -3 | abs
1 < port <= 8080; "a" not in words; not tls or debug; empty or name; tls and port; "x" if debug; "a" if debug else "b" if tls else "c"; "zeta" in limits
missing | default(name); missing.deep.er | d(other) | d(1); name | default(missing); "" | default("x", true); missing.x is defined; tls | ternary("y", missing); "yes" | bool
limits | length; limits | list; limits | join(","); limits | first; limits.keys() | list; limits.values() | list; limits.get("no", 4); limits | dict2items; limits | sort
{"b": 1, "a": {"d": 1, "c": 2} }; limits | combine({"a": 1, "zeta": 2}); {"a": {"b": 1} } | combine({"a": {"c": 2} }, recursive=true); sites | items2dict("name", "port")
words | sort; words | sort(reverse=true); words | unique; words | reverse | list; words[1:3]; name[::-1]; words | last; words | map("upper") | list; words + [1]; words | batch(3) | list
sites | map(attribute="name") | join(" "); sites | selectattr("tls") | map(attribute="port") | list; sites | rejectattr("port", "gt", 100) | list | length; sites | sum(attribute="port")
sites | selectattr("none", "defined") | list; sites | sort(attribute="name") | join("/", attribute="name"); sites | map(attribute="aliases") | flatten; [3, 9] | max
words | select("match", "b") | list; words | map("regex_replace", "^(.)(.*)$", "\\2-\\1") | list; words | difference(["beta"]); words | intersect(["gamma"]); words | union([1]); words.index("gamma")
"v12.3" | regex_search("\d+"); "a1b2" | regex_findall("[a-z]\d"); "a.b-c" | regex_escape; name | regex_replace("(?P<l>O)", "\\g<l>!", ignorecase=true); "aaa" | replace("a", "b", 2)
limits | to_json; limits | to_nice_json; odd | to_json; odd | tojson; '{"a": [1]}' | from_json; limits | to_nice_yaml(indent=2); limits | to_yaml; sites | to_nice_yaml(indent=2)
odd | quote; name | quote; odd | urlencode; odd | b64encode; odd | b64encode | b64decode; odd | e; name | hash("sha256"); name | md5; odd | title; tls | lower; tls | string | upper
lines | indent(2); lines | indent(2, first=true); lines | trim; lines | comment; name | comment("xml"); name | comment(decoration="// "); lines.splitlines(); "-" * 3
"%s:%05d %-4s|%.2f %x" | format(name, port, "a", 1, 255); "%s=%s" % (name, port); "{}-{:02d}".format(name, 3); ",".join(words); "a b  c".split(); "a.b.c".split(".", 1); name.startswith("s"); " a ".strip().upper()
"/a/b.tar.gz" | basename; "/a/b" | dirname; ["/a", "b"] | path_join; version is version("1.9", ">"); port is divisibleby 2; name is iterable; limits is mapping; port is not string; nothing is none; range(3) | list`;

/** Their output is pinned in jinja.golden, and compared with Ansible's in test/slow. */
export const TEMPLATES = [
  ...EXPRESSIONS.split(/; |\n/).map((expression) => `={{ ${expression} }}=`),
  "{% for site in sites if site.tls %}\n{{ loop.index }}/{{ loop.length }} {{ site.name }}\n{% else %}\nnone\n{% endfor %}\n",
  "{% for key, value in limits.items() %}{{ key }}={{ value }}{{ ',' if not loop.last }}{% endfor %}\n",
  "{% for key in limits %}{{ key }} {% endfor %}{% for k, v in limits | dictsort %}{{ k }}{% endfor %}{% for x in empty %}x{% endfor %}",
  "{% for site, alias in sites | subelements('aliases') %}{{ site.name }}{{ alias }}{% endfor %}{% for a, b in words | zip(range(2)) %}{{ a }}{{ b }}{% endfor %}",
  "a\n  {% if tls %}\n  b\n  {% elif debug %}\nc\n  {% endif %}\nd {{- name -}} \n e {%- if tls -%} \n f {% endif %}\n\n",
  "#jinja2: lstrip_blocks: True\n  {% if tls %}\n  {{ name }}\n  {% endif %}\n",
  "{# a {{ comment }} #}\n#}\n{% raw %}\n{{ kept }}\n{% endraw %}\nx\r\ny {{ '}}' }}",
  "{% set ns = namespace(all=[]) %}{% for s in sites %}{% set ns.all = ns.all + [s.name] %}{% endfor %}={{ ns.all }}",
  "{% set a, b = 1, 2 %}{% set c %}x{{ a }}{% endset %}{% with d = b + 1 %}{{ c }}{{ d }}{% endwith %}{% filter upper %}{{ name }}{% endfilter %}",
  "{% include 'part.j2' %}\n|{% from 'macros.yaml' import tag %}{{ tag(odd) }}{% import 'macros.yaml' as m %}{{ m.tag(1, end='/') }}",
  "{% extends 'base.html' %}{% block body %}{{ super() }}!{% endblock %}\n",
];
