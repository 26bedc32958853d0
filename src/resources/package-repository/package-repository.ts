import * as z from "zod";
import type { FileContent } from "../../model/file-content.ts";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { mergeQueries } from "../../model/node/node-query.ts";
import { boolean } from "../../model/scalar.ts";
import { textContent } from "../../model/text-content.ts";
import { PACKAGE_FUNCTIONS } from "../../shell/functions/packages.ts";
import type { OperationRollback } from "../../shell/operations/contract.ts";
import { defineOperation } from "../../shell/operations/contract.ts";
import { quote } from "../../shell/text.ts";
import { commonKeys, presenceSchema, publicUrl, sourcePath, withDefaultId } from "../common-keys.ts";
import type { CompareContext, DeclaredResource, ResourceFinding, ResourceProblem } from "../contract.ts";
import { DNF5_REASON, refuseDnf5 } from "../dnf5.ts";
import { driftFinding } from "../drift-finding.ts";
import { exclusiveKeyProblems, requiredWhenPresent } from "../key-problems.ts";
import { generatedFileWrite } from "../path-write.ts";
import { pathExistsOnNode } from "../paths/path-comparison.ts";
import { resourceError } from "../paths/path-problems.ts";
import type { RegularFile } from "../paths/regular-file.ts";
import {
  compareRegularFile,
  generatedFile,
  observePath,
  pathQueries,
  putRegularFile,
  REGULAR_FILE_REASONS,
  seedRegularFile,
} from "../paths/regular-file.ts";
import type { ResourceType } from "../resource-type.ts";
import { singleAction } from "../single-action.ts";
import { unsatisfiableFinding } from "../unsatisfiable.ts";

const wordList = z.array(z.string().regex(/^[\w./+~$()-]+$/, "must be one word")).min(1);

const schema = z
  .strictObject({
    type: z.literal("package_repository"),
    ...commonKeys,
    name: z
      .string()
      .regex(/^\w[\w.-]{0,99}$/, "must hold only letters, digits, _ . and -")
      .describe("Names its files on the node."),
    url: publicUrl.optional().describe("The base URL. dnf fills in `$releasever` and `$basearch`."),
    suites: wordList
      .optional()
      .describe('For apt: such as `[bookworm]`, or `["./"]` for a flat repository. Leave it out for dnf.'),
    components: wordList.optional().describe("For apt. Default: `[main]`, or none for a flat repository."),
    architectures: wordList.optional().describe("For apt. Default: those of the node."),
    key: z
      .string()
      .regex(
        /^\s*-----BEGIN PGP PUBLIC KEY BLOCK-----/,
        "must be an ASCII-armored public key; use source for a key file",
      )
      .optional()
      .describe("The signing key, ASCII-armored."),
    source: sourcePath
      .optional()
      .describe("Or a file with the key, below `host-roles/<role>/files/`. apt also takes a binary key."),
    trusted: boolean
      .prefault("false")
      .describe("true: do not check signatures. Without this or a key, the node's own keys must verify it."),
    state: presenceSchema,
  })
  .transform(withDefaultId);

type RepositorySpec = z.output<typeof schema>;

function pathsOf({ name }: RepositorySpec): Readonly<Record<"apt" | "dnf" | "armored" | "binary" | "rpm", string>> {
  return {
    apt: `/etc/apt/sources.list.d/${name}.sources`,
    dnf: `/etc/yum.repos.d/${name}.repo`,
    armored: `/usr/share/keyrings/rollcall-${name}.asc`,
    binary: `/usr/share/keyrings/rollcall-${name}.gpg`,
    rpm: `/etc/pki/rpm-gpg/rollcall-${name}.asc`,
  };
}

function definitionPath(spec: RepositorySpec): string {
  return pathsOf(spec)[spec.suites === undefined ? "dnf" : "apt"];
}

/**
 * Returns every file that a package repository can have, with its definition first. Files that this declaration does
 * not use are marked absent.
 */
function filesOf({ spec, content }: DeclaredResource<RepositorySpec>): readonly RegularFile[] {
  const paths = pathsOf(spec);
  const wanted = new Map<string, FileContent | null>();
  if (spec.state === "present") {
    const key = cleanKey(spec.key === undefined ? content : textContent(spec.key));
    // apt tells the formats apart by the extension.
    const aptKey = key !== null && !isArmored(key) ? paths.binary : paths.armored;
    const [keyPath, define] = spec.suites === undefined ? [paths.rpm, dnfDefinition] : [aptKey, aptDefinition];
    wanted.set(definitionPath(spec), textContent(`${define(spec, key === null ? null : keyPath).join("\n")}\n`));
    wanted.set(keyPath, key);
  }

  const all = new Set([...wanted.keys(), ...Object.values(paths)]);
  return [...all].map((path) => ({ ...generatedFile(path, null), content: wanted.get(path) ?? null }));
}

function isArmored(key: FileContent): boolean {
  return /^\s*-----BEGIN PGP PUBLIC KEY BLOCK-----/m.test(new TextDecoder().decode(key.bytes()));
}

/** Normalizes an armored key, because apt silently ignores a key with a byte order mark or CRLF line endings. */
function cleanKey(key: FileContent | null): FileContent | null {
  if (key === null || !isArmored(key)) return key;
  return textContent(`${new TextDecoder().decode(key.bytes()).replaceAll("\r", "").trim()}\n`);
}

/** The first byte of a binary public key packet, in the old and the new packet format. */
const PUBLIC_KEY_TAGS = [0x98, 0x99, 0x9a, 0xc6];

function keyProblems(key: FileContent | null): readonly ResourceProblem[] {
  if (key === null || isArmored(key) || PUBLIC_KEY_TAGS.includes(key.bytes()[0] ?? 0)) return [];
  return [
    resourceError(
      "invalid-value",
      "source",
      "this file is not an OpenPGP public key",
      "download it again, or use gpg --armor --export",
    ),
  ];
}

function aptDefinition(spec: RepositorySpec, keyPath: string | null): readonly string[] {
  const { url, suites = [], components = ["main"], architectures, trusted } = spec;
  return [
    "Types: deb",
    `URIs: ${url}`,
    `Suites: ${suites.join(" ")}`,
    ...(suites[0]?.endsWith("/") ? [] : [`Components: ${components.join(" ")}`]),
    ...(architectures === undefined ? [] : [`Architectures: ${architectures.join(" ")}`]),
    ...(keyPath === null ? [] : [`Signed-By: ${keyPath}`]),
    ...(trusted ? ["Trusted: yes"] : []),
  ];
}

function dnfDefinition({ name, url, trusted }: RepositorySpec, keyPath: string | null): readonly string[] {
  const key = keyPath === null ? [] : [`gpgkey=file://${keyPath}`];
  return [
    `[${name}]`,
    `name=${name}`,
    `baseurl=${url}`,
    `gpgcheck=${trusted ? 0 : 1}`,
    "skip_if_unavailable=0",
    ...key,
  ];
}

/**
 * Refreshes the package lists, which verifies that the repository is readable. During a rollback, a failure is ignored.
 */
const refreshLists = defineOperation<{ readonly name: string; readonly mayFail: boolean }>("refresh-lists", {
  shell: ({ name, mayFail }) => `rc_my_refresh_repository ${quote(name)}${mayFail ? " || :" : ""}`,
  functions: [PACKAGE_FUNCTIONS],
  simulate: () => null,
  inverse: ({ name }): OperationRollback => [{ phase: "daemon", operation: refreshLists({ name, mayFail: true }) }],
  runsProgram: true,
});

export const packageRepository: ResourceType<RepositorySpec> = {
  type: "package_repository",
  summary: "An apt or dnf repository with its signing key.",
  query: "lstat and sha256sum of the definitions and keys",
  docs: {
    requiredUnlessAbsent: ["url"],
    example:
      "- type: package_repository\n  name: vendor\n  url: https://packages.example.org/debian\n  suites: [bookworm]\n  source: vendor.asc",
    verbs: [
      {
        verb: "write",
        does: "writes the key and the definition, then refreshes its lists; it fails if they cannot be read or lack a component or an architecture",
        params: {},
      },
      {
        verb: "remove",
        does: "removes both files, and the key from rpm if rollcall imported it; installed packages stay",
        params: {},
      },
    ],
    reasons: [
      {
        codes: ["wrong-package-manager"],
        severity: "error",
        means: "a repository with `suites` needs apt, and one without needs dnf",
      },
      DNF5_REASON,
      ...REGULAR_FILE_REASONS,
    ],
  },
  schema,
  state: ({ state }) => state,
  shownKeys: ["url"],
  problems: ({ spec, content }) => [
    ...keyProblems(content),
    ...requiredWhenPresent(spec, "url"),
    ...((spec.components ?? spec.architectures) === undefined ? [] : requiredWhenPresent(spec, "suites")),
    ...exclusiveKeyProblems({ key: spec.key, source: spec.source, trusted: spec.trusted || undefined }),
  ],
  needs: (spec) => ({ paths: Object.values(pathsOf(spec)) }),
  assets: (spec) => [`repository:${spec.name}`, `path:${definitionPath(spec)}`],
  stands: ({ spec }, facts) => pathExistsOnNode(definitionPath(spec), facts),
  removal: ({ name, state }) => (state === "absent" ? null : { name, state: "absent" }),
  writes: (resource) =>
    filesOf(resource).map((file) =>
      file.content === null && file.path !== definitionPath(resource.spec)
        ? { path: file.path, effect: { kind: "absent", isCleanup: true } }
        : generatedFileWrite(file),
    ),
  queries: (spec) => mergeQueries(Object.values(pathsOf(spec)).map((path) => pathQueries(path, { hash: true }))),
  observe: ({ spec }, facts) => observePath(definitionPath(spec), facts) ?? observePath(pathsOf(spec).apt, facts),
  compare: (resource, facts, context) => refuseDnf5(compare(resource, facts, context), facts),
  actions: (resource, { verb }, facts) => {
    const files = filesOf(resource).filter(({ path, content }) => content !== null || pathExistsOnNode(path, facts));
    const refresh = refreshLists({ name: resource.spec.name, mayFail: verb === "remove" });
    return singleAction(verb, [...files.toReversed().map(putRegularFile), refresh]);
  },
  describe: ({ url = "", suites = [], components = [], trusted }) =>
    [url, ...suites, ...components, ...(trusted ? ["(signatures are not checked)"] : [])].join(" "),
  content: { source: ({ source }) => source, isGenerated: ({ url }) => url !== undefined },
  network: { urls: ({ url }) => [url] },
  sideEffects: { mayInstall: ({ url }) => url !== undefined },
  simulation: {
    seed: (node, spec, isLeaving) => {
      node.has = new Set([...node.has, "rpm"]);
      for (const path of Object.values(pathsOf(spec)))
        seedRegularFile(node, path, isLeaving && path === definitionPath(spec));
    },
  },
};

function compare(
  resource: DeclaredResource<RepositorySpec>,
  facts: NodeFacts,
  context: CompareContext,
): ResourceFinding | null {
  const { state, suites } = resource.spec;
  if (state === "present" && !facts.identity.has.has(suites === undefined ? "rpm" : "dpkg"))
    return unsatisfiableFinding("wrong-package-manager");
  const findings = filesOf(resource).flatMap((file) => compareRegularFile(file, facts, context) ?? []);
  const first = findings.find(({ severity }) => severity === "error") ?? findings[0] ?? null;
  return first?.verb === "remove" && state === "present" ? driftFinding("write", ["content"]) : first;
}
