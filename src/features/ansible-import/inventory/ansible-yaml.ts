import { type Document, isMap, isScalar, isSeq, parseDocument, Scalar } from "yaml";
import { expandAliases } from "../../../model/yaml/aliases.ts";
import { COMPOSE_OPTIONS } from "../../../model/yaml/compose.ts";
import { createPositionFinder } from "../../../model/yaml/place.ts";
import { escapeJinjaTags } from "../../../templates/jinja/escape-tags.ts";
import type { TemplateValue } from "../../../templates/jinja/value.ts";
import { isEncrypted, type SyntaxProblem, VAULTED_VALUE } from "./inventory.ts";

export interface AnsibleYaml {
  readonly root: unknown;
  lineAt(offset: number): number;
}

const MAX_REPAIRS = 500;

/** Parses YAML as Ansible does, which does not demand indentation inside brackets and quotes. */
export function parseAnsibleYaml(written: string): AnsibleYaml | SyntaxProblem {
  let text = written;
  let problem: SyntaxProblem | undefined;
  for (let round = 0, repaired = 0; ; round++) {
    const document = parseDocument(text, COMPOSE_OPTIONS);
    const place = createPositionFinder(text);
    const error = document.errors.find(({ message }) => !message.startsWith("Comments must be separated"));
    if (error === undefined) return withAliases(document, (offset) => place(offset).line);

    problem ??= { line: place(error.pos[0]).line, ...(error.code === "TAB_AS_INDENT" && { hasTab: true }) };
    const next = error.pos[0] + text.slice(error.pos[0]).search(/\S|$/);
    const { line, column } = place(next);
    if (line <= repaired || round === MAX_REPAIRS || !/^Flow|^Missing closing/.test(error.message)) return problem;

    repaired = line;
    text = text.slice(0, next - column + 1) + " ".repeat(40) + text.slice(next - column + 1);
  }
}

function withAliases({ contents: root }: Document, lineAt: AnsibleYaml["lineAt"]): AnsibleYaml | SyntaxProblem {
  const { unresolved, excessAt } = expandAliases(root);
  const [offset = excessAt] = unresolved;
  return offset === null ? { root, lineAt } : { line: lineAt(offset) };
}

/** Returns the entries of a YAML map. If a key is repeated, the last value wins. */
export function mapEntries(node: unknown): ReadonlyMap<string, unknown> {
  return new Map(
    isMap(node) ? node.items.map(({ key, value }) => [isScalar(key) ? String(key.value) : "", value]) : [],
  );
}

/**
 * Converts a YAML node to a value with YAML 1.1 types, as Ansible does. `onMap` is called with each map and its offset.
 */
export function ansibleYamlValue(node: unknown, onMap?: (map: object, offset: number) => void): TemplateValue {
  if (isSeq(node)) return node.items.map((item) => ansibleYamlValue(item, onMap));
  if (isScalar(node)) return scalarValue(node);
  if (!isMap(node)) return null;
  const map = Object.fromEntries([...mapEntries(node)].map(([key, value]) => [key, ansibleYamlValue(value, onMap)]));
  if ("__ansible_vault" in map) return VAULTED_VALUE;
  if ("__ansible_unsafe" in map) return escapeJinjaTags(String(map.__ansible_unsafe));
  onMap?.(map, node.range?.[0] ?? 0);
  return map;
}

/**
 * Converts a scalar to its YAML 1.1 type. Octal numbers stay strings because they are usually file modes, and so does
 * `2.0`, which JavaScript would print as `2`.
 */
function scalarValue({ value, tag, type }: Scalar): TemplateValue {
  const text = String(value ?? "");
  if (tag === "!vault" || isEncrypted(text)) return VAULTED_VALUE;
  if (tag === "!unsafe") return escapeJinjaTags(text);
  if (type !== Scalar.PLAIN || tag?.endsWith(":str")) return text;
  if (/^(|~|null|Null|NULL)$/.test(text)) return null;
  if (/^([Yy]es|YES|[Tt]rue|TRUE|[Oo]n|ON)$/.test(text)) return true;
  if (/^([Nn]o|NO|[Ff]alse|FALSE|[Oo]ff|OFF)$/.test(text)) return false;

  return /^([-+]?(0|[1-9][\d_]{0,14}|\d+\.\d*[1-9]0*)|0x[\da-fA-F]{1,12})$/.test(text)
    ? Number(text.replaceAll("_", ""))
    : text;
}
