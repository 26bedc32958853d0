import { decodeUtf8 } from "../../../kit/text.ts";
import { MAX_SECRET_BYTES } from "../../../model/secret/secret.ts";
import { byteContent, textContent } from "../../../model/text-content.ts";
import { hasVaultText } from "../../../resources/ansible-role/analyze-role.ts";
import { isSecretFileName } from "../../../resources/ansible-role/ansible-role-spec.ts";
import type { ShippedFiles } from "../../../resources/contract.ts";
import { isList, isMap, mapValues, type TemplateValue, type TemplateValueMap } from "../../../templates/jinja/value.ts";
import { findJinjaTags } from "../playbooks/jinja-tags.ts";
import { yamlText } from "../playbooks/manifest-text.ts";
import type { AnsibleProject } from "../playbooks/project.ts";
import type { FilePart } from "../playbooks/secret-search.ts";
import { ansibleList, ansibleMap } from "../playbooks/values.ts";
import { findSuspectedSecretLine, findSuspectedSecretLines } from "../suspected-secrets.ts";
import { type BridgeObstacle, obstacleAt } from "./obstacles.ts";
import { suspectedByLines, suspectedInTasks, suspectedValues, withoutSecretLikeComments } from "./suspected-values.ts";

/** A file of a bridged role, without the secrets that it had. */
export type CopiedFile = ShippedFiles[number] & {
  /** The variables that its text now reads instead of secrets. */
  readonly secrets?: TemplateValueMap;
  /** True if it is not stored in the repository. Its text is then the template of an entry of `secret_files`. */
  readonly isWithheld?: boolean;
  /** The path of the original. A generated file has none. */
  readonly path?: string;
  /** The directories of the collections' roles that it names, by their last names. */
  readonly collectionRoles?: ReadonlyMap<string, string>;
  /** The secrets that are still in it. Such a file is only analyzed, and never written. */
  readonly obstacles?: readonly BridgeObstacle[];
};

/** Replaces each `secret_ref` in a value with a variable, which is added to `secrets`. */
export function withSecretVariables(value: TemplateValue, secrets: Record<string, TemplateValue>): TemplateValue {
  if (isList(value)) return value.map((item) => withSecretVariables(item, secrets));
  if (!isMap(value)) return value;
  if (!("secret_ref" in value)) return mapValues(value, (member) => withSecretVariables(member, secrets));
  const name = `secret_${String(value.secret_ref).replace(/^age:/, "").replaceAll("-", "__")}`;
  secrets[name] = value;
  return `{{ ${name} }}`;
}

const CODE_FILE = /^[^/]+\/(library|module_utils|\w+_plugins|meta)\//;
const META_FILE = /^[^/]+\/meta\/main(\.ya?ml)?$/;
/** Only the first line of such a secret is recognizable. */
const SECRET_OF_MANY_LINES = /-----BEGIN [^-\n]*(PRIVATE|Static key)/;
const MAX_SECRET_LINES = 5;

/** Copies a YAML file whose values hold no secret. Its comments may still have one, such as an earlier password. */
export function copyCheckedYaml(project: AnsibleProject, path: string, name: string): CopiedFile {
  const text = project.text(path);
  if (hasVaultText(text)) return encryptedFile(project, path, name);

  const unchanged = { name, path, content: byteContent(project.source.read(path)) };
  const suspected = project.suspects.inLines(path);
  const isAllSettled = suspected.length === 0 && findSuspectedSecretLine(text) !== null;
  const cleaned = isAllSettled ? text : withoutSecretLikeComments(text);
  if (cleaned !== null) return cleaned === text ? unchanged : { name, path, content: textContent(cleaned) };

  const parts = suspected.length > 0 ? suspected : project.suspects.asWhole(path);
  return { ...unchanged, obstacles: secretObstacles(project, parts) };
}

/** Copies `meta/main.yml`, in which the parameters of dependencies may be secrets. */
function copyMeta(project: AnsibleProject, path: string, name: string): CopiedFile {
  const meta = ansibleMap(project.document(path));
  const secrets: Record<string, TemplateValue> = {};
  const dependencies = ansibleList(meta.dependencies).map((entry) =>
    isMap(entry) ? withSecretVariables(project.inlineVariables(entry, project.placeOf(entry)), secrets) : entry,
  );
  if (Object.keys(secrets).length === 0) return copyCheckedYaml(project, path, name);
  return { name, path, content: textContent(yamlText({ ...meta, dependencies })), secrets };
}

export function secretObstacles(project: AnsibleProject, parts: readonly FilePart[]): readonly BridgeObstacle[] {
  return parts.map((part) => ({
    file: project.shown(part.path),
    line: part.line ?? 1,
    reason: `this ${part.line === null ? "file" : "line"} looks like a secret, which must not be copied`,
    instead: "If it is a secret, move the value into a variable and import again.",
    entry: { key: "--not-secret", value: project.shownParts([part]).join() },
  }));
}

function encryptedFile(project: AnsibleProject, path: string, name: string): CopiedFile {
  const [place = { file: project.shown(path), line: 1 }] = project.linesWith("$ANSIBLE_VAULT", [path]);
  const obstacle = obstacleAt(
    place,
    "this is encrypted with Ansible Vault",
    "If it holds variables, import with --vault-password-file. Otherwise decrypt it, and move its secrets into variables.",
  );
  return { name, path, content: textContent(""), obstacles: [obstacle] };
}

/** Returns the places for which a file is a secret as a whole. */
function suspectedAsWhole(project: AnsibleProject, path: string): readonly FilePart[] {
  // The translation also suspects a file because of the task that copies it.
  const isKnown = project.secrets.all.some(({ source }) => source === `the content of ${project.shown(path)}`);
  const byName = project.suspects.byFileName(path);
  if (!isKnown || byName.length > 0) return byName;

  const lines = project.suspects.inLines(path);
  return lines.length > 0 ? lines : project.suspects.asWhole(path);
}

/** Code mentions passwords all the time, so only the texts that it assigns to a name are searched. */
function suspectedConstantLines(code: string): readonly number[] {
  const constants = code.split("\n").map((line) => (/^\s*\w+ = (["'])[^"']+\1\s*$/.test(line) ? line : ""));
  return findSuspectedSecretLines(constants.join("\n"));
}

function suspectedByStructure(project: AnsibleProject, path: string, kind: string, text: string): readonly FilePart[] {
  const isTaskList = kind === "tasks" || kind === "handlers";
  const isYaml = kind === "vars" || kind === "defaults" || /\.ya?ml(\.j2)?$/.test(path);
  if (!isTaskList && !(isYaml && text.length <= MAX_SECRET_BYTES)) return [];

  const found = isTaskList ? suspectedInTasks(text) : suspectedValues(text);
  return found.flatMap((secret) => project.placesOfSecret(secret, { file: path, line: 1 }));
}

/**
 * Copies a file, and replaces what looks like a secret in it. `kind` is the directory of a role for such files, such as
 * `templates`.
 */
export function copyFile(project: AnsibleProject, path: string, name: string, kind: string): CopiedFile {
  if (META_FILE.test(name)) return copyMeta(project, path, name);

  const bytes = project.source.read(path);
  const text = decodeUtf8(bytes) ?? "";
  const isVaulted = hasVaultText(text);
  const whole = suspectedAsWhole(project, path);
  // Text in another encoding than UTF-8 is searched too.
  const isSearched = !CODE_FILE.test(name) && (text !== "" || !bytes.includes(0));
  const lines = isSearched
    ? project.suspects.inLines(path)
    : project.suspects.unsettled(path, suspectedConstantLines(text));
  const values = isSearched ? suspectedByStructure(project, path, kind, text) : [];

  const unchanged = { name, path, content: byteContent(bytes) };
  const suspected = whole.length > 0 ? whole : [...lines, ...values];
  if (!isVaulted && suspected.length === 0) return unchanged;

  const isText = text !== "" && !text.includes("\0") && bytes.length <= MAX_SECRET_BYTES;
  const isWhole = isVaulted || whole.length > 0 || lines.length === 0;
  const file = { path, name, kind, isWhole, suspected: isVaulted ? [] : suspected };
  const copy = isText ? withoutSecrets(project, file) : null;
  if (copy !== null) return { ...copy, path };

  return isVaulted
    ? encryptedFile(project, path, name)
    : { ...unchanged, obstacles: secretObstacles(project, suspected) };
}

interface SuspectedFile {
  readonly path: string;
  readonly name: string;
  readonly kind: string;
  /** True if the whole file is the secret, and not only some lines. */
  readonly isWhole: boolean;
  readonly suspected: readonly FilePart[];
}

/** Returns a copy that gives the same result from secrets, or null if there is none. */
function withoutSecrets(
  project: AnsibleProject,
  { path, name, kind, isWhole, suspected }: SuspectedFile,
): CopiedFile | null {
  const text = decodeUtf8(project.source.read(path)) ?? "";
  const secrets: Record<string, TemplateValue> = {};

  // The name has the role in it, because a later import of another role does not know which names are taken.
  const wanted = project.shown(path).replace(/^(.*\/)?roles\/|\b(files|templates)\//g, "");
  const secret: SecretPrinter = (line) => {
    const [suffix, part] = line === null ? ["", "the content"] : [`_${line}`, `line ${line}`];
    const places = project.shownParts(line === null ? suspected : [{ path, line }]);
    const reference = project.secrets.reference(wanted + suffix, `${part} of ${project.shown(path)}`, places);
    return String(withSecretVariables(reference, secrets));
  };
  if (kind === "templates") {
    const template = templateWithSecrets(text, isWhole ? null : new Set(suspected.map(({ line }) => line)), secret);
    return template === null ? null : { name, content: textContent(template), secrets };
  }

  if (kind === "vars" || kind === "defaults") {
    const variables = yamlText(withSecretVariables(project.variables(path), secrets));
    const left = suspectedByLines(variables).flatMap((found) => project.placesOfSecret(found, { file: path, line: 1 }));
    const isClean = Object.keys(secrets).length > 0 && left.length === 0;
    return isClean ? { name, content: textContent(variables), secrets } : null;
  }
  if (!isSecretFileName(name)) return null;
  return { name, content: textContent(wholeText(text, secret)), secrets, isWithheld: true };
}

/** Returns the Jinja for the secret that replaces a line, or the whole file if `line` is null. */
type SecretPrinter = (line: number | null) => string;

/** `rollcall secret set` drops the final newline of a single line, so the template has to keep it. */
function wholeText(text: string, secret: SecretPrinter): string {
  return secret(null) + (/^[^\r\n]*(\r?\n)$/.exec(text)?.[1] ?? "");
}

/** Returns a template that prints the same text from secrets, or null if there is none. Without `suspected` lines, all of it is secret. */
function templateWithSecrets(
  text: string,
  suspected: ReadonlySet<number | null> | null,
  secret: SecretPrinter,
): string | null {
  if (hasVaultText(text) || text.startsWith("#jinja2:")) return null;
  const lines = suspected === null || SECRET_OF_MANY_LINES.test(text) ? null : replaceableLines(text, suspected);
  if (lines === null) return /\{[{%#]|\r/.test(text) ? null : wholeText(text, secret);
  return text
    .split("\n")
    .map((line, index) => (lines.includes(index) ? secret(index + 1) : line))
    .join("\n");
}

/** Returns the indexes of a template's suspected lines, or null unless they are few and each is printed as it is. */
function replaceableLines(text: string, suspected: ReadonlySet<number | null>): readonly number[] | null {
  const spans = [
    // A tag with `-` also removes the whitespace beside it.
    ...findJinjaTags(text).map(({ start, end }) => [
      text[start + 2] === "-" ? text.slice(0, start).trimEnd().length : start,
      text[end - 3] === "-" ? text.length - text.slice(end).trimStart().length : end,
    ]),
    ...[...text.matchAll(/\{#.*?#\}|\{%[-+]?\s*raw\b.*?\bendraw\s*[-+]?%\}/gs)].map(({ index, 0: written }) => [
      index,
      index + written.length,
    ]),
  ];

  const indexes: number[] = [];
  let offset = 0;
  for (const [index, line] of text.split("\n").entries()) {
    const start = offset;
    const end = offset + line.length;
    offset = end + 1;
    if (!suspected.has(index + 1)) continue;
    if (/\{[{%#]|\r/.test(line) || spans.some(([from = 0, to = 0]) => from < end && to > start)) return null;
    indexes.push(index);
  }
  return indexes.length <= MAX_SECRET_LINES ? indexes : null;
}
