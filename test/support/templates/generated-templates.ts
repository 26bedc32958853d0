import * as fc from "fast-check";

export const GENERATED_VALUES = {
  n: 2,
  word: "über uns",
  numbers: [3, 1, 4, 1, 5],
  words: ["beta", "Alpha", "alpha", "Gamma", "delta"],
  ports: { web: 80, db: 5432, cache: 6379 },
  sites: [
    { name: "b", tls: true, weight: 1 },
    { name: "a", tls: false, weight: 2 },
    { name: "C", tls: true, weight: 1 },
    { name: "d", tls: false, weight: 2 },
  ],
};

type Text = fc.Arbitrary<string>;

const oneOf = (choices: string): Text => fc.constantFrom(...choices.split(/; |\n/));

/** Joins generated parts, as a template literal joins values. */
function text(literals: TemplateStringsArray, ...parts: Text[]): Text {
  return fc.tuple(...parts).map((values) => String.raw({ raw: literals }, ...values));
}

const bound = oneOf("; ; 0; 1; 3; 9; -1; -2; -9");
const slice = text`[${bound}:${bound}${oneOf("; :2; :-1; :-2")}]`;
const flag = oneOf("true; false");

const string = oneOf(`word; 'a b'; 'A1'; ''; ' x  y '; '42'; 'a,b,,c'; "it's-a Test"; 'one\\ntwo\\n'`);
const method = oneOf(`upper(); lower(); title(); capitalize(); strip(); lstrip(); rstrip(); strip('a '); split()
split(','); split(',', 1); splitlines(); find('e'); rfind('u'); find('?'); count('a'); replace('a', 'b'); startswith('a')
endswith(('b', 's')); islower(); isupper(); isdigit(); isalpha(); isalnum(); isspace(); ljust(6); zfill(4)`);
const textFilter = oneOf("upper; lower; title; capitalize; trim; length; reverse; indent(2); int; replace(' ', '_')");

const listFilter = fc.oneof(
  oneOf("sort; reverse | list; unique | list; batch(2) | list; slice(2) | list; min; max; first; last; join('-')"),
  text`sort(reverse=${flag}, case_sensitive=${flag})`,
);
const attribute = oneOf("'name'; 'tls'; 'weight'");
const sites = fc.oneof(
  text`sites | sort(attribute=${attribute}, reverse=${flag})`,
  text`sites | unique(attribute=${attribute})`,
  text`sites | ${oneOf("selectattr; rejectattr")}('tls')`,
  text`sites${slice}`,
);

const expression = fc.oneof(
  text`${oneOf("numbers; words; word")}${slice}`,
  text`${string}.${method}`,
  text`${string} | ${textFilter}`,
  text`${oneOf("numbers; words; ports")} | ${listFilter}`,
  text`${sites} | map(attribute='name') | join`,
  text`sites | groupby(${attribute}) | map('first') | join`,
  text`ports | dictsort(by=${oneOf("'key'; 'value'")}, reverse=${flag}) | map('first') | join`,
  oneOf(
    "dict(b=1, a=n); {'b': 1, 'a': 2} == {'a': 2, 'b': 1}; ports.keys() | list; ports.values() | sum; -7 // n; -7 % n",
  ),
);

const variable = oneOf("x; y");
const number = oneOf("x; y; n; 7; x + 1; y * 2; ns.total");
const condition = fc.oneof(
  flag,
  text`${number} > ${number}`,
  text`(${number}) is even`,
  oneOf("site.tls; not site.tls"),
);
const space = oneOf("; ; \u0020; \u0020\u0020").chain((spaces) =>
  fc.constantFrom(spaces, `\n${spaces}`, `${spaces}\n`),
);
const trim = fc.constantFrom("", "", "", "-");

function tag(content: Text | string): Text {
  return text`${space}{%${trim} ${typeof content === "string" ? fc.constant(content) : content} ${trim}%}${space}`;
}

const print = (value: Text): Text => text`${space}{{${trim} ${value} ${trim}}}${space}`;

function statements(depth: number): Text {
  const simple = [
    print(number),
    print(expression),
    tag(text`set ${variable} = ${number}`),
    text`${tag(text`if ${condition}`)}${tag(text`set ${variable} = ${number}`)}${tag("endif")}`,
    tag(text`set ns.total = ns.total + ${number}`),
    text`${space}{#${trim} note ${trim}#}${space}`,
  ];
  const statement = fc.oneof(...simple, ...(depth === 0 ? [] : blocks(statements(depth - 1))));
  return fc.array(statement, { minLength: 1, maxLength: 3 }).map((parts) => parts.join(""));
}

function blocks(body: Text): Text[] {
  const loop = print(oneOf("x; y; loop.index; loop.revindex0; loop.first; loop.last; loop.length; loop.cycle(1, 2)"));
  // The filter of a loop does not read the namespace, which is a documented difference.
  const filter = oneOf("; if site.tls; if site.weight > x; if y is odd");
  return [
    text`${tag(text`for site in ${sites} ${filter}`)}${body}${loop}${tag("else")}none${tag("endfor")}`,
    text`${tag("for site in sites")}${print(variable)}${body}${tag("endfor")}`,
    text`${tag(text`for ${variable} in numbers${slice}`)}${loop}${body}${tag("endfor")}`,
    text`${tag(text`if ${condition}`)}${body}${tag("else")}${body}${tag("endif")}`,
    text`${tag(text`with ${variable} = ${number}`)}${body}${tag("endwith")}`,
    text`${tag("set captured")}${body}${tag("endset")}<{{ captured }}>`,
    text`${tag("call framed()")}${body}${tag("endcall")}`,
    text`${tag("filter upper")}${body}${tag("endfilter")}`,
    text`${tag(text`macro show(${variable}=5)`)}${body}${tag("endmacro")}${print(text`show(${oneOf("; 1; x")})`)}`,
  ];
}

const START = `{% macro framed() %}({{ caller() }}){% endmacro %}
{% set x = 1 %}{% set y = 2 %}{% set site = sites[0] %}{% set ns = namespace(total=0) %}`;

/** Single expressions, and nested statements that end by printing what they may have assigned. */
export const generatedTemplate: Text = fc.oneof(
  text`={{ ${expression} }}`,
  statements(2).map((body) => `${START}${body}|{{ x }} {{ y }} {{ ns.total }}`),
);
