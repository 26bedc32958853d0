import { createHash } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { RoleFleet } from "../role-fleet.ts";

const MAX_SECRET_BYTES = 128 * 1024;
const MAX_ADDED_MEGABYTES = 50;
const KEYSTORE = createHash("shake256", { outputLength: MAX_SECRET_BYTES }).digest("base64");

let host: RoleFleet;
let usualMegabytes: number;

let directory: string;
const scratch = (name: string): string => join(directory, name);

/** Rolls out a file with a new secret, and returns the peak memory of that run. */
async function megabytesToApply(name: string, value: string): Promise<number> {
  const { repository } = host.fleet;
  repository.pipe(value, "secret", "set", name);
  const file = { type: "file", path: `/srv/${name}`, content: "{{ key }}", template: true };
  const keys = { vars: { key: { secret_ref: `age:${name}` } } };
  host.merge([file], keys);
  const { code, stdout, stderr } = await repository.start(scratch("pid"), "reconcile").ended;
  expect(code, stdout + stderr).toBe(0);
  expect(await host.sh(`cat /srv/${name}`)).toBe(value.trim());
  return Number(readFileSync(scratch("peak"), "utf8")) / 1024;
}

// A run also masks the secrets of earlier commits, so each test has a fleet of its own.
beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), "rollcall-large-secret-"));
  host = await RoleFleet.start("large-secret");
  const probe = `process.on("exit", () => require("fs").writeFileSync(${JSON.stringify(scratch("peak"))}, String(process.resourceUsage().maxRSS)));`;
  writeFileSync(scratch("probe.cjs"), probe);
  host.fleet.environment.ROLLCALL_AGE_KEY_FILE = scratch("key");
  expect(await host.rollcall("secret", "keygen", "--output", scratch("key"))).toMatchObject({ code: 0 });
  host.fleet.environment.NODE_OPTIONS = `--require ${scratch("probe.cjs")}`;
  usualMegabytes = await megabytesToApply("small", "a short password");
}, 600_000);

afterEach(async () => {
  rmSync(directory, { recursive: true });
  await host?.fleet.stop();
});

it.each([
  ["line", KEYSTORE],
  ["wrapped", KEYSTORE.replace(/.{76}/g, "$&\n")],
])("a secret of the largest size adds little to the memory of a run: %s", async (name, text) => {
  const megabytes = await megabytesToApply(name, text.slice(0, MAX_SECRET_BYTES));
  expect(megabytes - usualMegabytes).toBeLessThan(MAX_ADDED_MEGABYTES);
});
