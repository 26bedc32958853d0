import * as z from "zod";
import { baseName } from "../../kit/paths.ts";
import { duration } from "../../model/scalar.ts";
import { commonKeys, environmentName, sourcePath } from "../common-keys.ts";
import type { ResourceSpec } from "../contract.ts";
import { shellCommandSchema } from "../validate-key.ts";

const variables = z.record(z.string().regex(/^[A-Za-z_]\w*$/, "must be a variable name"), z.unknown());

const names = z.array(z.string().min(1)).optional();

const verifyCommand = z.union([
  shellCommandSchema,
  z.strictObject({
    run: shellCommandSchema,
    env: z.record(environmentName, z.string().regex(/^[^\0]*$/, "must not contain NUL")).optional(),
  }),
]);

export type VerifyCommand = z.output<typeof verifyCommand>;

const host = z.looseObject({
  name: z.string().min(1),
  address: z.string().optional(),
  groups: z.array(z.string()).optional(),
  facts: z.record(z.string(), z.unknown()).optional(),
  vars: z.record(z.string(), z.unknown()).optional(),
});

export type InventoryNode = z.output<typeof host>;

/** Validation cannot read a secret, so it may not be where Ansible loads tasks, templates, variables or plugins. */
export function isSecretFileName(name: string): boolean {
  const [, rest] = /^(?:[^/.][^/]*\/files\/|\.\/(?:\.\.\/)*(?=(?:.*\/)?files\/))(.+)$/.exec(name) ?? [];
  const isLoaded =
    /^\.\/(library|module_utils|\w+_plugins|collections|(group|host)_vars|roles\/[^/]+(?=\/)(?!\/files\/))\//.test(
      name,
    );
  return !isLoaded && sourcePath.safeParse(rest).success;
}

export const ansibleRoleSchema = z
  .strictObject({
    type: z.literal("ansible_role"),
    ...commonKeys,
    source: sourcePath.describe(
      "The Ansible role's directory, below `host-roles/<role>/files/`. Its files reach Ansible unrendered.",
    ),
    dependencies: z
      .array(sourcePath)
      .optional()
      .describe("The directories of the roles that it depends on or includes. Ansible finds each by its last name."),
    playbook_dir: sourcePath
      .optional()
      .describe("A directory whose files are placed beside the playbook, for a role that reads files from there."),
    project_dir: sourcePath
      .optional()
      .describe(
        "A directory that contains `playbook_dir` and is shipped with it, for paths such as `../keys/ana.pub`.",
      ),
    secret_files: z
      .record(
        z
          .string()
          .refine(
            isSecretFileName,
            "must be ROLE/files/NAME, or ./PATH beside the playbook with a files directory in it",
          ),
        z.string(),
      )
      .optional()
      .describe(
        'More files for `copy` and lookups, with secrets as content, such as `app/files/tls.key: "{{ tls_key }}"`.',
      ),
    vars: variables
      .optional()
      .describe(
        "Variables of the host, which override the role's `defaults/`. They keep their types, and may hold secrets.",
      ),
    inherit_vars: z
      .union([z.array(z.string().regex(/^[A-Za-z_]\w*$/, "must be a variable name")), z.literal("false")])
      .optional()
      .describe(
        "The only variables of the node to add to `vars`, or `false` for none. Default: all that the role reads.",
      ),
    params: variables.optional().describe("Parameters of the role, which also override its `vars/`."),
    hosts: z
      .array(host)
      .optional()
      .describe(
        "The nodes in `groups` and `hostvars`, such as `\"{{ nodes('all') }}\"`. Default: only the node itself.",
      ),
    allow: z
      .strictObject({
        tasks: names.describe("The names of the tasks with `check_mode: false`."),
        lookups: names.describe("The lookups that do more than read, such as `pipe` or `password`."),
        plugins: names.describe("The files of the role's own modules and plugins."),
        on_node: names.describe("The tasks that are delegated to localhost, and may run on the node instead."),
      })
      .optional()
      .describe(
        "Consent to what really runs in check mode, and so in every `check` and `audit`, or runs on the node instead of the controller. `validate` names each entry.",
      ),
    skip: names.describe("The tasks that never run, each by its name or as `FILE:LINE`."),
    verify: z
      .record(z.string().min(1), verifyCommand)
      .optional()
      .describe(
        "Task → a read-only check of its result, for a task that check mode cannot read back. It runs as root, also in audits, and is limited to 30 seconds. Write `{ run, env }` to pass a secret.",
      ),
    timeout: duration
      .refine((milliseconds) => milliseconds >= 1000, "must be at least 1s")
      .prefault("10m")
      .describe("The time limit for each run of Ansible, including a check."),
  })
  .refine(({ project_dir, playbook_dir }) => project_dir === undefined || playbook_dir?.startsWith(`${project_dir}/`), {
    path: ["project_dir"],
    message: "must be a directory that contains playbook_dir",
  })
  .refine(
    (written) =>
      Object.keys(written.secret_files ?? {}).every((name) => levelsAbove(name) <= playbookPath(written).length),
    { path: ["secret_files"], message: "must not name a file outside project_dir" },
  )
  .transform(({ inherit_vars, ...written }): AnsibleRoleSpec => {
    const name = baseName(written.source);
    // Digests cover a list of names, but not how a role without one got its variables.
    const listed = Array.isArray(inherit_vars) && { inherit_vars };
    return { ...written, ...listed, name, id: written.id ?? `ansible_role:${name}` };
  });

export interface AnsibleRoleSpec extends ResourceSpec {
  readonly type: "ansible_role";
  /** The name by which Ansible knows the role. */
  readonly name: string;
  readonly source: string;
  readonly dependencies?: readonly string[] | undefined;
  readonly playbook_dir?: string | undefined;
  readonly project_dir?: string | undefined;
  readonly secret_files?: Readonly<Record<string, string>> | undefined;
  /** Packing moves `secret_files`, `vars`, `params` and `hosts` into the resource's content, so that reports do not repeat them. */
  readonly vars?: Readonly<Record<string, unknown>> | undefined;
  readonly params?: Readonly<Record<string, unknown>> | undefined;
  readonly hosts?: readonly InventoryNode[] | undefined;
  readonly allow?:
    | Partial<Record<"tasks" | "lookups" | "plugins" | "on_node", readonly string[] | undefined>>
    | undefined;
  readonly skip?: readonly string[] | undefined;
  readonly verify?: Readonly<Record<string, VerifyCommand>> | undefined;
  readonly timeout: number;
  /** The digest of the role's files, which packing adds. */
  readonly sha256?: string;
  /** The name of its directory on a node, which packing adds. */
  readonly directory?: string;
}

/** Returns the declaration if it is of this type. */
export function asAnsibleRole(spec: { readonly type: string }): AnsibleRoleSpec | undefined {
  return spec.type === "ansible_role" ? (spec as AnsibleRoleSpec) : undefined;
}

/** Returns the directories that lead from `project_dir` to `playbook_dir`. */
export function playbookPath({
  project_dir,
  playbook_dir = "",
}: Pick<AnsibleRoleSpec, "project_dir" | "playbook_dir">): readonly string[] {
  return project_dir === undefined ? [] : playbook_dir.slice(project_dir.length + 1).split("/");
}

/** Returns how many directories above the playbook a name such as `./../keys/ana.pub` starts. */
export function levelsAbove(name: string): number {
  return name.split("/").filter((part) => part === "..").length;
}
