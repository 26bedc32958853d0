import { baseName } from "../../../kit/paths.ts";
import { decodeUtf8 } from "../../../kit/text.ts";
import { MAX_SECRET_BYTES } from "../../../model/secret/secret.ts";
import { isSecretName } from "../../../model/secret/secret-names.ts";
import { byteContent, textContent } from "../../../model/text-content.ts";
import { hasVaultText } from "../../../resources/ansible-role/analyze-role.ts";
import { isSecretFileName } from "../../../resources/ansible-role/ansible-role-spec.ts";
import type { ShippedFiles } from "../../../resources/contract.ts";
import { isList, isMap, mapValues, type TemplateValue, type TemplateValueMap } from "../../../templates/jinja/value.ts";
import { untranslatable } from "../playbooks/findings.ts";
import { findJinjaTags } from "../playbooks/jinja-tags.ts";
import { yamlText } from "../playbooks/manifest-text.ts";
import type { AnsibleProject } from "../playbooks/project.ts";
import { ansibleList, ansibleMap } from "../playbooks/values.ts";
import { findSuspectedSecretLine } from "../suspected-secrets.ts";
import { hasSuspectedTask, hasSuspectedValue, withoutSecretLikeComments } from "./suspected-values.ts";

/** A file of a bridged role, without the secrets that it had. */
export type CopiedFile = ShippedFiles[number] & {
  /** The variables that its text now reads instead of secrets. */
  readonly secrets?: TemplateValueMap;
  /** True if it is not stored in the repository. Its text is then the template of an entry of `secret_files`. */
  readonly isWithheld?: boolean;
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

const KEY_FILE = /\.(key|p12|pfx|jks|keytab|kdbx)$|(^|\/)(id_[a-z0-9]+|\.?(netrc|pgpass|htpasswd))$/;
const CODE_FILE = /^[^/]+\/(library|module_utils|\w+_plugins|meta)\//;
const META_FILE = /^[^/]+\/meta\/main(\.ya?ml)?$/;
/** Only the first line of such a secret is recognizable. */
const SECRET_OF_MANY_LINES = /-----BEGIN [^-\n]*(PRIVATE|Static key)/;
const MAX_SECRET_LINES = 5;

/** Copies a YAML file whose values hold no secret. Its comments may still have one, such as an earlier password. */
export function copyCheckedYaml(project: AnsibleProject, path: string, name: string): CopiedFile {
  const text = project.text(path);
  if (hasVaultText(text)) refuseEncrypted(project.shown(path));
  const cleaned = withoutSecretLikeComments(text) ?? refuseSuspected(project.shown(path));
  return { name, content: cleaned === text ? byteContent(project.source.read(path)) : textContent(cleaned) };
}

/** Copies `meta/main.yml`, in which the parameters of dependencies may be secrets. */
function copyMeta(project: AnsibleProject, path: string, name: string): CopiedFile {
  const meta = ansibleMap(project.document(path));
  const secrets: Record<string, TemplateValue> = {};
  const dependencies = ansibleList(meta.dependencies).map((entry) =>
    isMap(entry) ? withSecretVariables(project.inlineVariables(entry, project.placeOf(entry)), secrets) : entry,
  );
  if (Object.keys(secrets).length === 0) return copyCheckedYaml(project, path, name);
  return { name, content: textContent(yamlText({ ...meta, dependencies })), secrets };
}

function refuseSuspected(place: string): never {
  return untranslatable(
    `${place} looks like a secret, which must not be copied`,
    "Move the value into a variable and import again. If it is no secret, write the ansible_role resource yourself.",
  );
}

function isWholeSecret(project: AnsibleProject, path: string, text: string): boolean {
  const isNamed = KEY_FILE.test(path) || (isSecretName(baseName(path)) && /^\S+\s*$/.test(text));
  // The translation also suspects a file because of the task that copies it.
  const isKnown = project.secrets.all.some(({ source }) => source === `the content of ${project.shown(path)}`);
  return isKnown || hasVaultText(text) || (isNamed && !/\{\{|PUBLIC KEY/.test(text));
}

/** Code mentions passwords all the time, so only the texts that it assigns to a name are searched. */
function suspectedConstantLine(code: string): number | null {
  const constants = code.split("\n").map((line) => (/^\s*\w+ = (["'])[^"']+\1\s*$/.test(line) ? line : ""));
  return findSuspectedSecretLine(constants.join("\n"));
}

function hasStructuredSecret(path: string, kind: string, text: string): boolean {
  if (kind === "tasks" || kind === "handlers") return hasSuspectedTask(text);
  const isYaml = kind === "vars" || kind === "defaults" || /\.ya?ml(\.j2)?$/.test(path);
  return isYaml && text.length <= MAX_SECRET_BYTES && hasSuspectedValue(text);
}

function refuseEncrypted(file: string): never {
  return untranslatable(
    `${file} is encrypted with Ansible Vault`,
    "If it holds variables, import with --vault-password-file. Otherwise decrypt it, and move its secrets into variables.",
  );
}

/**
 * Copies a file, and replaces what looks like a secret in it. `kind` is the directory of a role for such files, such as
 * `templates`.
 */
export function copyFile(project: AnsibleProject, path: string, name: string, kind: string): CopiedFile {
  if (META_FILE.test(name)) return copyMeta(project, path, name);

  const bytes = project.source.read(path);
  const text = decodeUtf8(bytes) ?? "";
  const isWhole = bytes.length > 0 && isWholeSecret(project, path, text);
  // Text in another encoding than UTF-8 is searched too.
  const isSearched = !isWhole && !CODE_FILE.test(name) && (text !== "" || !bytes.includes(0));
  const line = isSearched ? project.suspectedLine(path) : isWhole ? null : suspectedConstantLine(text);
  const isStructured = isSearched && line === null && hasStructuredSecret(path, kind, text);
  if (!isWhole && !isStructured && line === null) return { name, content: byteContent(bytes) };

  const isText = text !== "" && !text.includes("\0") && bytes.length <= MAX_SECRET_BYTES;
  const copy = isText ? withoutSecrets(project, { path, name, kind, isWhole: isWhole || isStructured }) : null;
  if (copy !== null) return copy;

  if (hasVaultText(text)) refuseEncrypted(project.shown(path));
  return refuseSuspected(isStructured ? `a value in ${project.shown(path)}` : `${project.shown(path)}:${line ?? 1}`);
}

interface SuspectedFile {
  readonly path: string;
  readonly name: string;
  readonly kind: string;
  /** True if the whole file is the secret, and not only some lines. */
  readonly isWhole: boolean;
}

/** Returns a copy that gives the same result from secrets, or null if there is none. */
function withoutSecrets(project: AnsibleProject, { path, name, kind, isWhole }: SuspectedFile): CopiedFile | null {
  const text = decodeUtf8(project.source.read(path)) ?? "";
  const secrets: Record<string, TemplateValue> = {};

  // The name has the role in it, because a later import of another role does not know which names are taken.
  const wanted = project.shown(path).replace(/^(.*\/)?roles\/|\b(files|templates)\//g, "");
  const secret: SecretPrinter = (line) => {
    const [suffix, part] = line === null ? ["", "the content"] : [`_${line}`, `line ${line}`];
    const reference = project.secrets.reference(wanted + suffix, `${part} of ${project.shown(path)}`);
    return String(withSecretVariables(reference, secrets));
  };
  if (kind === "templates") {
    const template = templateWithSecrets(text, isWhole, secret);
    return template === null ? null : { name, content: textContent(template), secrets };
  }

  if (kind === "vars" || kind === "defaults") {
    const variables = yamlText(withSecretVariables(project.variables(path), secrets));
    const isClean = Object.keys(secrets).length > 0 && findSuspectedSecretLine(variables) === null;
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

/** Returns a template that prints the same text from secrets, or null if there is none. */
function templateWithSecrets(text: string, isWhole: boolean, secret: SecretPrinter): string | null {
  if (hasVaultText(text) || text.startsWith("#jinja2:")) return null;
  const lines = isWhole || SECRET_OF_MANY_LINES.test(text) ? null : replaceableLines(text);
  if (lines === null) return /\{[{%#]|\r/.test(text) ? null : wholeText(text, secret);
  return text
    .split("\n")
    .map((line, index) => (lines.includes(index) ? secret(index + 1) : line))
    .join("\n");
}

/** Returns the indexes of a template's suspected lines, or null unless they are few and each is printed as it is. */
function replaceableLines(text: string): readonly number[] | null {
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

  const suspected: number[] = [];
  let offset = 0;
  for (const [index, line] of text.split("\n").entries()) {
    const start = offset;
    const end = offset + line.length;
    offset = end + 1;
    if (findSuspectedSecretLine(line) === null) continue;
    if (/\{[{%#]|\r/.test(line) || spans.some(([from = 0, to = 0]) => from < end && to > start)) return null;
    suspected.push(index);
  }
  return suspected.length <= MAX_SECRET_LINES ? suspected : null;
}
