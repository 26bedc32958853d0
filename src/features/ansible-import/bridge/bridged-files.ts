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
import { withoutEntries } from "./suspected-values.ts";
import { type CopiedFile, copyCheckedYaml, copyFile } from "./withheld-secrets.ts";

/** The files of one Ansible role, named as the `ansible_role` resource names them. */
export interface CopiedRole {
  readonly files: readonly CopiedFile[];
  /** The variables with secrets that were taken out of its `defaults/main` and `vars/main`. */
  readonly secrets: { readonly defaults: TemplateValueMap; readonly vars: TemplateValueMap };
}

const BY_HAND = "Resolve its TODOs, or change that part and import again.";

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

/** Copies a role. With `withoutTasks`, only what other roles can use of it is copied: its variables and handlers. */
export function copyRole(project: AnsibleProject, directory: string, withoutTasks: boolean): CopiedRole {
  const known = cached(copies, project, () => new Map<string, CopiedRole | Untranslatable>());
  const copy = cached(known, `${withoutTasks} ${directory}`, () =>
    tryTranslate(() => readRole(project, directory, withoutTasks)),
  );
  if (copy instanceof Untranslatable) throw copy;
  return copy;
}

const MAIN_VARIABLES = /^(defaults|vars)\/main(\/([^.]+|.*\.(ya?ml|json))|\.ya?ml)?$/;

function readRole(project: AnsibleProject, directory: string, withoutTasks: boolean): CopiedRole {
  const secrets = { defaults: {}, vars: {} };
  const names = project.source
    .list(directory)
    .filter((name) => isRoleFile(name) && !(withoutTasks && /^(tasks|files|templates)\//.test(name)));
  if (names.reduce((sum, name) => sum + project.source.size(`${directory}/${name}`), 0) > MAX_ROLE_BYTES)
    cannotBridge("the Ansible role has more than 64 MiB", "Move its large files out, and import again.");

  const files = names.map((name) => {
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
    if (rest !== null && !hasVaultText(rest)) return { name: shipped, content: textContent(rest) };
    return generatedYamlFile(shipped, Object.fromEntries(entries.filter((entry) => !secret.includes(entry))));
  });
  return { files, secrets };
}
