import * as z from "zod";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { answerTo } from "../../model/node/probe.ts";
import type { Inverse } from "../../shell/operations/contract.ts";
import { defineOperation } from "../../shell/operations/contract.ts";
import { quote } from "../../shell/text.ts";
import { defineProbe } from "../../simulation/assumptions.ts";
import { commonKeys, presence, withDefaultId } from "../common-keys.ts";
import type { CompareContext, Declared, Finding, ResourceType } from "../contract.ts";
import { drifted } from "../drift-finding.ts";
import { requiredWhenPresent } from "../key-problems.ts";
import { standsAt } from "../paths/path-comparison.ts";
import type { RegularFile } from "../paths/regular-file.ts";
import {
  compareRegularFile,
  generatedFile,
  pathQuestions,
  putRegularFile,
  REGULAR_FILE_REASONS,
  seedRegularFile,
} from "../paths/regular-file.ts";
import { singleAction } from "../single-action.ts";
import { unsatisfiable } from "../unsatisfiable.ts";

const schema = z
  .strictObject({
    type: z.literal("sysctl"),
    ...commonKeys,
    name: z
      .string()
      .max(200)
      .regex(/^[a-z]\w*(\.[\w@-]+(\/[\w@-]+)*)+$/, "must be a kernel parameter such as vm.swappiness")
      .describe("The kernel parameter. Write a dot in an interface name as a slash."),
    value: z
      .string()
      .regex(/^[^\0\r\n]*$/, "must be one line")
      .optional()
      .describe("The value as the kernel prints it. The amount of whitespace does not matter."),
    state: presence,
  })
  .transform(withDefaultId);

type SysctlRecord = z.output<typeof schema>;

const LIVE = defineProbe({
  name: "sysctl",
  script: `grep -H '' "$@" | while IFS= read -r rc_line; do rc_answer "\${rc_line%%:*}" "\${rc_line#*:}"; done`,
  simulate: (node, path) => [node.values.get(path) ?? "unknown"],
});

function liveValue(path: string, facts: NodeFacts): string | undefined {
  return answerTo({ probe: LIVE, key: path }, facts)[0];
}

const setLive = defineOperation<{ readonly path: string; readonly value: string }>("set-sysctl", {
  shell: ({ path, value }) =>
    `printf '%s\\n' ${quote(value)} >${quote(path)} || [ "$(cat ${quote(path)})" = ${quote(value)} ] ||
rc_fail write-failed ${quote(`the kernel does not accept "${value}" for ${path}`)}`,
  simulate: (node, { path, value }) => {
    node.values.set(path, value);
    return null;
  },
  inverse: ({ path }, facts): Inverse => {
    const value = liveValue(path, facts);
    return value === undefined ? [] : [{ phase: "path", effect: setLive({ path, value }) }];
  },
});

function procPath({ name }: SysctlRecord): string {
  return `/proc/sys/${name.replace(/[./]/g, (sign) => (sign === "." ? "/" : "."))}`;
}

/** The last file wins at boot, and this name sorts after the usual `99-…`. */
function fileOf({ name, value, state }: SysctlRecord): RegularFile {
  const path = `/etc/sysctl.d/zz-rollcall-${name.replaceAll("/", "_")}.conf`;
  return generatedFile(path, state === "absent" ? null : `${name} = ${value}\n`);
}

export const sysctl: ResourceType<SysctlRecord> = {
  type: "sysctl",
  summary: "A kernel parameter, set now and at every boot.",
  query: "one grep over /proc/sys; sha256sum of the files in /etc/sysctl.d",
  docs: {
    example: "- type: sysctl\n  name: net.core.somaxconn\n  value: 1024",
    verbs: [
      { verb: "write", does: "sets the live value and writes `/etc/sysctl.d/zz-rollcall-NAME.conf`", params: {} },
      { verb: "remove", does: "removes the file; the live value stays until the next boot", params: {} },
    ],
    reasons: [
      { codes: ["live-value"], severity: "drift", means: "the running kernel has another value" },
      {
        codes: ["unknown-parameter"],
        severity: "error",
        means: "the kernel has no such parameter; check the name, or load its module first",
      },
      ...REGULAR_FILE_REASONS,
    ],
  },
  schema,
  problems: ({ record }) => requiredWhenPresent(record, "value"),
  claims: (record) => [`path:${fileOf(record).path}`],
  mayLockOut: ({ name }) => name.startsWith("net."),
  stands: ({ record }, facts) => standsAt(fileOf(record).path, facts),
  removal: ({ name, state }) => (state === "absent" ? null : { name, state: "absent" }),
  questions: (record) => ({
    ...pathQuestions(fileOf(record).path, { hash: true }),
    probes: [{ probe: LIVE, key: procPath(record) }],
  }),
  observe: ({ record }, facts) => ({
    value: liveValue(procPath(record), facts) ?? null,
    persistent: standsAt(fileOf(record).path, facts),
  }),
  compare,
  actions: ({ record }, { verb }) =>
    singleAction(verb, [
      ...(verb === "remove" ? [] : [setLive({ path: procPath(record), value: record.value ?? "" })]),
      putRegularFile(fileOf(record)),
    ]),
  describe: ({ value }, { verb }) => (verb === "write" ? `= ${value}` : ""),
  seed: (node, record, isLeaving) => seedRegularFile(node, fileOf(record).path, isLeaving),
};

function compare({ record }: Declared<SysctlRecord>, facts: NodeFacts, context: CompareContext): Finding | null {
  const stored = compareRegularFile(fileOf(record), facts, context);
  if (record.state === "absent") return stored;
  const [live, wanted] = [liveValue(procPath(record), facts), record.value].map((value) =>
    value?.trim().replace(/\s+/g, " "),
  );
  if (live === undefined && !context.earlierDrift) return unsatisfiable("unknown-parameter");
  return stored ?? (live === wanted ? null : drifted("write", ["live-value"]));
}
