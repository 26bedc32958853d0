import * as z from "zod";
import type { EnsuredNetwork, StackPlace } from "../../model/node/stack-change.ts";
import { absolutePath, boolean, duration, mode, text } from "../../model/scalar.ts";
import { secretRef, secretRefText } from "../../model/secret/secret-ref.ts";
import { commonKeys, relativePaths, shippedPath, sourceOrReference } from "../common-keys.ts";
import type { ResourceSpec } from "../contract.ts";
import { type ContainerCommand, EMPTY_STACK, type StackModel, type StorageDump } from "./project/stack-model.ts";

interface SecretReference {
  readonly secret_ref: string;
}

export type StackVariables = Readonly<Record<string, string | SecretReference>>;

export interface ComposeSpec extends ResourceSpec {
  readonly type: "compose";
  readonly name: string;
  /** The key `path`. Under that name the engine would take the stack for the owner of the directory. */
  readonly directory: string;
  readonly state: "present" | "stopped" | "absent";
  /** These four only decide the parts of the stack, so an expanded stack that is present has none of them. */
  readonly source?: string | undefined;
  readonly ship?: readonly string[] | undefined;
  readonly dotenv?: boolean | undefined;
  readonly env?: StackVariables | undefined;
  readonly files?: readonly string[] | undefined;
  readonly profiles?: readonly string[] | undefined;
  readonly templates?: readonly string[] | undefined;
  readonly modes?: Readonly<Record<string, string>> | undefined;
  readonly owners?: Readonly<Record<string, string>> | undefined;
  readonly project_vars?: boolean | undefined;
  readonly registries?:
    | Readonly<Record<string, { readonly user: string; readonly password: SecretReference }>>
    | undefined;
  readonly jobs?: readonly string[] | undefined;
  readonly oneshots?: readonly string[] | undefined;
  readonly holds_data?: readonly string[] | undefined;
  readonly data?: Readonly<Record<string, "include" | "external" | "disposable" | StorageDump>> | undefined;
  readonly data_check?: Readonly<Record<string, ContainerCommand>> | undefined;
  readonly start_first?: readonly string[] | undefined;
  readonly build?: readonly string[] | undefined;
  readonly start_empty?: readonly string[] | undefined;
  readonly reload_with?:
    | Readonly<Record<string, { readonly validate?: ContainerCommand | undefined; readonly run: ContainerCommand }>>
    | undefined;
  readonly ensure_networks?: Readonly<Record<string, Omit<EnsuredNetwork, "name">>> | undefined;
  readonly rollback_after_jobs: boolean;
  readonly rollback_data?: boolean | undefined;
  readonly timeout?: number | undefined;
  readonly derived?: StackModel;
}

export const SERVICE_NAME = /^[a-zA-Z0-9][a-zA-Z0-9._-]{0,99}$/;

const OWNER = /^\w[\w.-]{0,31}\$?:\w[\w.-]{0,31}\$?$/;

const serviceName = z.string().regex(SERVICE_NAME, "must be a name from the Compose file");
const names = z.array(serviceName).optional();
const command = z.union([text, z.array(text).min(1)], { error: "must be a command, as text or as a list of words" });
const dump = z.strictObject({
  service: serviceName,
  dump: command,
  load: command,
});
const subnet = z.cidrv4({ error: "must be an IPv4 range, such as 172.30.0.0/24" });
const secret = z.strictObject(
  { secret_ref: secretRef.transform(secretRefText) },
  { error: 'must be a secret, such as { secret_ref: "age:registry" }' },
);

export const composeSchema = z
  .strictObject({
    type: z.literal("compose"),
    ...commonKeys,
    name: z
      .string()
      .regex(/^[a-z0-9][a-z0-9_-]{0,62}$/, "must be a Compose project name: lowercase letters, digits, - and _")
      .describe("The Compose project. Its volumes and networks are named after it."),
    source: sourceOrReference
      .optional()
      .describe(
        "The directory with the Compose file and the files that it mounts: below `host-roles/<role>/files/`, or [`/PATH` from the repository's root](../desired-state.md#referenced-files).",
      ),
    ship: z
      .array(shippedPath)
      .min(1, "must name a file or directory")
      .optional()
      .describe("With `source: /PATH`, the only files and directories of it that nodes get. `source: /` needs it."),
    path: absolutePath.optional().describe("Where those files go. Default: `/srv/NAME`."),
    env: z
      .record(z.string(), z.union([z.string(), secret]))
      .optional()
      .describe(
        "Name → value, or `{ secret_ref: … }`. It becomes `.env`, the only source of the Compose file's variables. A `.env` in source gives defaults.",
      ),
    dotenv: boolean
      .optional()
      .meta({ default: true })
      .describe("false: the `.env` that git tracks in source is left out on purpose, and gives no defaults."),
    files: relativePaths.describe(
      "The Compose files within source, in order. Default: `compose.yaml` or its older names, and an override file.",
    ),
    profiles: names.describe("The active profiles."),
    templates: relativePaths.describe("Files within source to render."),
    modes: z
      .record(z.string(), mode)
      .optional()
      .describe(
        'File or directory within source, `.env` or `.` → octal mode. Default: what the node has; for a new file "0644", "0755" if it is executable in git, or "0600" for variables and secrets.',
      ),
    owners: z
      .record(z.string(), z.string().regex(OWNER, "must be USER:GROUP, such as admin:docker or 1000:1000"))
      .optional()
      .describe("The same paths → `USER:GROUP`. Default: what the node has; for a new file `root:root`."),
    project_vars: boolean
      .optional()
      .meta({ default: true })
      .describe(
        "false: do not add `COMPOSE_PROJECT_NAME`, `COMPOSE_FILE` and `COMPOSE_PROFILES` to `.env`, where they let `docker compose` by hand find the same project.",
      ),
    registries: z
      .record(
        z.string().regex(/^[a-z0-9]([a-z0-9.-]*[a-z0-9])?(:\d+)?$/, "must be a registry's host, such as ghcr.io"),
        z.strictObject({ user: z.string().regex(/^[^:\p{Cc}]+$/u, "must be a user name"), password: secret }),
      )
      .optional()
      .describe("Host → `{ user, password: { secret_ref: … } }`. Other registries get root's own logins."),
    jobs: names.describe(
      "Services that must exit 0 before the others change, such as a migration. One that another awaits with `service_completed_successfully` is a job anyway.",
    ),
    oneshots: names.describe(
      "Services that must exit 0 too, but start together with the others, as with `docker compose up`.",
    ),
    holds_data: names.describe(
      "Services whose new image cannot be rolled back, and that never start without their storage. Default: those with a well-known database image. Without this key or `rollback_data`, any other service that [may convert data](../rollback.md#data-policies) gets no new image.",
    ),
    data: z
      .record(
        z.string(),
        z.union([z.enum(["include", "external", "disposable"]), dump], {
          error: "must be include, external, disposable or { service, dump, load }",
        }),
      )
      .optional()
      .describe(
        "Volume or path, as the Compose file writes it → `include`, `external` (another tool saves it), `disposable`, or `{ service, dump, load }`: the commands with which that service prints and reads a [dump](../../guides/migrations.md#dumps). A subdirectory, such as `uploads/cache`, can be `external` or `disposable`. By default, a [backup](../../guides/backups.md) has the stack's local volumes and writable mounts.",
      ),
    data_check: z
      .record(serviceName, command)
      .optional()
      .describe(
        "Service → a command that reads its data. A drill runs it in an isolated copy, and it must fail on empty storage.",
      ),
    start_first: names.describe(
      "Services that are replaced and restarted without interruption, behind a proxy on the node or in a container. Each needs a health check, and may publish only fixed TCP ports on 127.0.0.1.",
    ),
    start_empty: z
      .array(
        z.string().regex(/^[\w.-]+@[0-9a-f]{8}$/, "must be a value that data-missing has named, such as db@1a2b3c4d"),
      )
      .optional()
      .describe(
        "Values from a `data-missing` error. Each lets one service start without the storage that the error names.",
      ),
    build: names.describe(
      "Services whose image each node builds, from a context within source. Compose's `build` of any other service is ignored.",
    ),
    reload_with: z
      .record(serviceName, z.strictObject({ validate: command.optional(), run: command }))
      .optional()
      .describe(
        "Service → `{ validate, run }`. If only files that it mounts change, these commands run in its container, which keeps running. Text runs in `sh`, and a list without a shell.",
      ),
    ensure_networks: z
      .record(
        z.string().regex(SERVICE_NAME, "must be the name of a network"),
        z.strictObject({
          subnet: subnet.optional(),
          internal: boolean.optional(),
          ipv6: boolean.optional(),
          defined_by: z
            .string()
            .regex(/^[a-z0-9][a-z0-9_-]*\/[\w.-]+$/, "must be a stack and a key of its networks, as in edge/default")
            .optional(),
        }),
      )
      .optional()
      .describe(
        "External network → `{}`, or `{ subnet, internal, ipv6, defined_by }`. It is created if it is missing, and never changed or removed.",
      ),
    rollback_after_jobs: boolean
      .prefault("false")
      .describe("true: the old containers still work after the jobs have run, so a failed change is rolled back."),
    rollback_data: boolean
      .optional()
      .meta({ default: false })
      .describe(
        "true: a release with a new image or a job stops the stack, saves its data, and starts without being reachable. If it fails then, [the data goes back](../../guides/migrations.md) with it.",
      ),
    timeout: duration
      .optional()
      .describe(
        "How long each pull, build, job or start may take. Default: the fleet's `step_timeout`, and for a start as long as [its health checks need](../stack-states.md#slow-health-checks).",
      ),
    state: z
      .enum(["present", "stopped", "absent"], { error: "must be present, stopped or absent" })
      .default("present")
      .describe(
        "stopped: [keeps its containers from running](../stack-states.md#stopping-a-stack), and deletes nothing. absent: removes its containers, networks and the files of source, but no volume.",
      ),
  })
  .transform(
    ({ path, ...written }): ComposeSpec => ({
      ...written,
      id: written.id ?? stackServiceName(written.name),
      directory: path ?? `/srv/${written.name}`,
    }),
  );

/** Returns the name by which `restarts` refers to a stack. */
export function stackServiceName(name: string): string {
  return `compose:${name}`;
}

export function modelOf({ derived }: ComposeSpec): StackModel {
  return derived ?? EMPTY_STACK;
}

export function placeOf(spec: ComposeSpec): StackPlace {
  const { name, directory, profiles, project_vars } = spec;
  return {
    name,
    directory,
    files: modelOf(spec).files,
    ...(project_vars === false && profiles && { profiles }),
    ...(spec.timeout !== undefined && { hasTimeout: true }),
  };
}

/** The variables that make `docker compose` in the stack's directory address the same project as rollcall does. */
export function projectVariables({ name, directory, files, profiles }: ComposeSpec): Readonly<Record<string, string>> {
  return {
    ...(!directory.endsWith(`/${name}`) && { COMPOSE_PROJECT_NAME: name }),
    ...(files !== undefined && { COMPOSE_FILE: files.join(":") }),
    ...(profiles !== undefined && { COMPOSE_PROFILES: profiles.join(",") }),
  };
}
