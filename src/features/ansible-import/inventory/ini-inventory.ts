import { decodeStringLiteral } from "../../../templates/jinja/tokens.ts";
import type { TemplateValue } from "../../../templates/jinja/value.ts";
import { expandHosts, splitPort } from "./host-range.ts";
import type { AnsibleValue, InventorySection, SyntaxProblem } from "./inventory.ts";

/** Parses an inventory in Ansible's INI format, with `[group]`, `[group:vars]` and `[group:children]` sections. */
export function readIniInventory(text: string): readonly InventorySection[] | SyntaxProblem {
  const sections: InventorySection[] = [];
  let group = "ungrouped";
  let kind = "hosts";
  for (const [index, written] of text.split(/\r?\n/).entries()) {
    const line = written.trim();
    if (line === "" || line.startsWith("#") || line.startsWith(";")) continue;

    const header = /^\[([^\]:]+)(?::(vars|children|hosts))?\]\s*(#.*)?$/.exec(line);
    if (header !== null) {
      [group, kind] = [header[1]?.trim() ?? "", header[2] ?? "hosts"];
      sections.push(section(group, {}));
      continue;
    }
    if (line.startsWith("[") && !/^\[[^\]]+\]\S/.test(line)) return { line: index + 1 };

    const content = sectionLine(kind, line);
    if (content === null) return { line: index + 1 };
    sections.push(section(group, content));
  }
  return sections;
}

type SectionContent = Partial<Omit<InventorySection, "group">>;

function section(group: string, content: SectionContent): InventorySection {
  return { group, hosts: [], children: [], variables: new Map(), ...content };
}

function sectionLine(kind: string, line: string): SectionContent | null {
  if (kind === "children") return { children: [line.replace(/\s+#.*$/, "")] };
  if (kind === "vars") {
    const at = line.indexOf("=");
    return at < 1 ? null : { variables: new Map([[line.slice(0, at).trim(), value(line.slice(at + 1).trim())]]) };
  }

  const [first = "", ...others] = words(line);
  const { pattern, port } = splitPort(first);
  const variables = new Map(others.flatMap((word) => pair(word)));
  if (/^---$|[^:]:$/.test(first) || others.some((word) => word.indexOf("=") < 1)) return null;
  return { hosts: expandHosts(pattern).map((name) => ({ name, port, variables })) };
}

function pair(word: string): [string, AnsibleValue][] {
  const at = word.indexOf("=");
  return at < 1 ? [] : [[word.slice(0, at), value(word.slice(at + 1))]];
}

/** Splits a host line into words like a shell and drops the comment: `a b="c d" # e` gives `a` and `b=c d`. */
function words(line: string): readonly string[] {
  const found: string[] = [];
  for (const [whole] of line.matchAll(/#.*|(?:"(?:\\.|[^"\\])*"|'[^']*'|\\.|[^\s"'\\#])+/g)) {
    if (whole.startsWith("#")) break;
    found.push(
      whole.replace(/"((?:\\.|[^"\\])*)"|'([^']*)'|\\(.)/g, (_, double, single, escaped) => {
        return double === undefined ? (single ?? escaped) : double.replace(/\\(["\\])/g, "$1");
      }),
    );
  }
  return found;
}

/** Parses an INI value as Ansible does: as a Python literal if possible, and otherwise as a string. */
function value(written: string): AnsibleValue {
  const literal = pythonLiteral(written);
  if (literal === undefined) return { kind: "text", text: written, value: written };
  if (literal === null || typeof literal === "string") return { kind: "text", text: literal ?? "", value: literal };
  if (typeof literal === "object") return { kind: Array.isArray(literal) ? "list" : "map", value: literal };
  const text = written.replace(/\s*#.*/, "");
  return { kind: "text", text, value: /\.0+$/.test(text) ? text : literal };
}

const JSON_WORDS = new Map([
  ["True", "true"],
  ["False", "false"],
  ["None", "null"],
]);

function pythonLiteral(written: string): TemplateValue | undefined {
  const json = written.replace(/"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|[A-Za-z]+|\d{16,}|#.*|,(?=\s*[\]}])/g, (token) => {
    if (/^["']/.test(token)) return JSON.stringify(decodeStringLiteral(token));
    return /^[#,]/.test(token) ? "" : (JSON_WORDS.get(token) ?? "?");
  });
  try {
    return JSON.parse(json) as TemplateValue;
  } catch {
    return undefined;
  }
}
