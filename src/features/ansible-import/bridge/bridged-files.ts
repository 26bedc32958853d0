import { cached } from "../../../kit/cached.ts";
import { baseName } from "../../../kit/paths.ts";
import { textContent } from "../../../model/text-content.ts";
import { hasVaultText } from "../../../resources/ansible-role/analyze-role.ts";
import { isRoleFile, MAX_ROLE_BYTES } from "../../../resources/ansible-role/pack-role.ts";
import type { ShippedFiles } from "../../../resources/contract.ts";
import type { TemplateValue, TemplateValueMap } from "../../../templates/jinja/value.ts";
import { tryTranslate, Untranslatable, untranslatable } from "../playbooks/findings.ts";
import { yamlText } from "../playbooks/manifest-text.ts";
import type { AnsibleProject } from "../playbooks/project.ts";
import { withShippedRoleNames } from "./collection-roles.ts";
import { BY_HAND } from "./obstacles.ts";
import { isAlwaysLoaded, mayRead, readerOfFile } from "./read-files.ts";
import { withoutEntries } from "./suspected-values.ts";
import { type CopiedFile, copyCheckedYaml, copyFile } from "./withheld-secrets.ts";

/** The files of one Ansible role, named as the `ansible_role` resource names them. */
export interface CopiedRole {
  readonly files: readonly CopiedFile[];
  /** The variables with secrets that were taken out of its `defaults/main` and `vars/main`. */
  readonly secrets: { readonly defaults: TemplateValueMap; readonly vars: TemplateValueMap };
  /** The files that were left out because nothing in the role reads them, by their paths in it. */
  readonly unread: readonly string[];
}

export function cannotBridge(reason: string, instead = BY_HAND): never {
  return untranslatable(reason, instead);
}

export function generatedYamlFile(name: string, value: unknown): ShippedFiles[number] {
  return { name, content: textContent(yamlText(value)) };
}

export function hasSecretReference(value: TemplateValue | undefined): boolean {
  return JSON.stringify(value ?? null).includes('{"secret_ref":');
}

const copies = new WeakMap<AnsibleProject, Map<string, CopiedRole | Untranslatable>>();

/** The part of a role that a run needs. */
export interface RolePart {
  readonly directory: string;
  /** If set, only what other roles can use of it is copied: its variables and handlers. */
  readonly withoutTasks: boolean;
  /** The files that something outside the role may read. */
  readonly alsoRead: readonly string[];
}

/** Copies the files of a role that Ansible may read. */
export function copyRole(project: AnsibleProject, part: RolePart): CopiedRole {
  const known = cached(copies, project, () => new Map<string, CopiedRole | Untranslatable>());
  const copy = cached(known, JSON.stringify(part), () => tryTranslate(() => readRole(project, part)));
  if (copy instanceof Untranslatable) throw copy;
  return copy;
}

const MAIN_VARIABLES = /^(defaults|vars)\/main(\/([^.]+|.*\.(ya?ml|json))|\.ya?ml)?$/;

function readRole(project: AnsibleProject, { directory, withoutTasks, alsoRead }: RolePart): CopiedRole {
  const names = project.source
    .list(directory)
    .filter((name) => isRoleFile(name) && !(withoutTasks && /^(tasks|files|templates)\//.test(name)));

  const secrets = { defaults: {}, vars: {} };
  const copied = new Map<string, CopiedFile>();
  const read = new Set(names.filter((name) => isAlwaysLoaded(name) || alsoRead.includes(name)));
  let size = 0;
  for (const name of read) {
    size += project.source.size(`${directory}/${name}`);
    if (size > MAX_ROLE_BYTES)
      cannotBridge("the Ansible role has more than 64 MiB", "Move its large files out, and import again.");

    const file = withShippedRoleNames(project, copyRoleFile(project, directory, name, secrets));
    copied.set(name, file);
    const reader = readerOfFile(file);
    for (const other of names) if (!read.has(other) && mayRead(reader, other)) read.add(other);
  }

  const files = names.flatMap((name) => copied.get(name) ?? []);
  return { files, secrets, unread: names.filter((name) => !read.has(name)) };
}

/** The secrets of a main variable file move into `secrets`. */
function copyRoleFile(
  project: AnsibleProject,
  directory: string,
  name: string,
  secrets: Record<"defaults" | "vars", TemplateValueMap>,
): CopiedFile {
  const path = `${directory}/${name}`;
  const shipped = `${baseName(directory)}/${name}`;
  const part = MAIN_VARIABLES.exec(name)?.[1] as "defaults" | "vars" | undefined;
  if (part === undefined) return copyFile(project, path, shipped, name.replace(/\/.*/s, ""));

  const entries = Object.entries(project.variables(path));
  const secret = entries.filter(([, value]) => hasSecretReference(value));
  if (secret.length === 0) return copyCheckedYaml(project, path, shipped);

  secrets[part] = { ...secrets[part], ...Object.fromEntries(secret) };
  const rest = withoutEntries(
    project.text(path),
    secret.map(([key]) => key),
  );
  if (rest !== null && !hasVaultText(rest)) return { name: shipped, path, content: textContent(rest) };
  return {
    ...generatedYamlFile(shipped, Object.fromEntries(entries.filter((entry) => !secret.includes(entry)))),
    path,
  };
}
