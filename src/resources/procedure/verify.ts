import * as z from "zod";
import type { NodeFacts } from "../../model/node/node-facts.ts";
import { NO_QUERIES, type NodeQueries } from "../../model/node/node-query.ts";
import { absolutePath, sha256, text } from "../../model/scalar.ts";
import { quote } from "../../shell/text.ts";

/** The schema of a shell script that runs on a node. */
export const shellScriptSchema = z
  .string()
  .max(65_536)
  .regex(/^[^\0]*$/, "must not hold NUL");

const url = z.string().regex(/^https?:\/\/[^\s'"]+$/, "must be a URL such as http://127.0.0.1:8080/health");

/** The schema of the built-in checks that can be used instead of a shell command in `verify` and `health`. */
export const builtinCheckSchema = z.union([
  z.strictObject({
    check_file: z.strictObject({ path: absolutePath, sha256 }).describe("The file has this content."),
  }),
  z.strictObject({ service_active: text.describe("The systemd unit of this name is active.") }),
  z.strictObject({
    package_version: z.strictObject({ name: text, version: text }).describe("The package has exactly this version."),
  }),
  z.strictObject({
    http_ok: url.describe("This URL, requested on the node, answers without an error. Redirects are followed."),
  }),
  z.strictObject({
    command_output: z
      .strictObject({ run: shellScriptSchema, equals: z.string() })
      .describe("The command prints exactly this."),
  }),
]);
export type BuiltinCheck = z.output<typeof builtinCheckSchema>;

/**
 * How a `verify` is evaluated: from the same node facts that resources use, which needs no extra process, or by a shell
 * script.
 */
export type Verification =
  /** `run` is the equivalent shell check, for when the node retries the check on its own. */
  | {
      readonly kind: "facts";
      readonly run: string;
      readonly queries: NodeQueries;
      readonly read: (facts: NodeFacts) => BuiltinCheckResult;
    }
  | { readonly kind: "step"; readonly run: string };

export interface BuiltinCheckResult {
  readonly holds: boolean;
  /** A short description of the value found on the node. */
  readonly found: string;
}

export function verificationOf(verify: string | BuiltinCheck): Verification {
  if (typeof verify === "string") return { kind: "step", run: verify };
  if ("check_file" in verify) {
    const { path, sha256: wanted } = verify.check_file;
    return facts(
      outputStep(`sha256sum <${quote(path)}`, `${wanted}  -`),
      { paths: [{ path, hash: true, entries: false }] },
      ({ paths }) => {
        const found = paths.get(path)?.found?.sha256 ?? "no such file";
        return { holds: found === wanted, found: `${path}: ${found}` };
      },
    );
  }

  if ("service_active" in verify) {
    const name = serviceName(verify.service_active);
    return facts(`systemctl is-active -- ${quote(name)}`, { units: [{ name, user: null }] }, ({ units }) => {
      const found = units.get(name)?.activeState ?? "unknown";
      return { holds: found === "active", found: `${name}: ${found}` };
    });
  }

  if ("package_version" in verify) {
    const { name, version } = verify.package_version;
    const query = `dpkg-query -W -f '\${db:Status-Status} \${Version}' ${quote(name)} 2>/dev/null || rpm -q --qf 'installed %{EVR}' ${quote(name)}`;
    return facts(outputStep(query, `installed ${version}`), { packages: [name] }, ({ packages }) => {
      const instances = packages.get(name)?.instances ?? [];
      const found = instances.filter(({ status }) => status === "installed").map((instance) => instance.version);
      return { holds: found.includes(version), found: `${name}: ${found.join(", ") || "not installed"}` };
    });
  }
  if ("http_ok" in verify) return { kind: "step", run: httpStep(verify.http_ok) };

  const { run, equals } = verify.command_output;
  return { kind: "step", run: outputStep(run, equals) };
}

function outputStep(run: string, equals: string): string {
  return `found=$(\n${run}\n) || exit\nprintf '%s\\n' "$found"\n[ "$found" = ${quote(equals)} ]`;
}

function facts(
  run: string,
  queries: Partial<NodeQueries>,
  read: (facts: NodeFacts) => BuiltinCheckResult,
): Verification {
  return { kind: "facts", run, queries: { ...NO_QUERIES, ...queries }, read };
}

function serviceName(written: string): string {
  return written.includes(".") ? written : `${written}.service`;
}

/** The exit status of `http_ok` if the URL answers with a redirect that leads to an error. */
const REDIRECT_FAILS = 30;

/** Returns a shell command that requests a URL with curl or wget, whichever the node has, and follows redirects. */
function httpStep(address: string): string {
  const to = quote(address);
  return `if command -v curl >/dev/null; then
next=$(curl -fsS -o /dev/null -w '%{redirect_url}' --max-time 20 ${to}) || exit
[ -z "$next" ] || curl -fsSL -o /dev/null --max-time 20 -- "$next" || { echo "after a redirect to $next"; exit ${REDIRECT_FAILS}; }
else wget -q -O /dev/null --timeout=20 --tries=1 ${to}; fi`;
}
