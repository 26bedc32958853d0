import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { installed, needs } from "../../support/needs.ts";
import { added, changed, file } from "../../unit/plan/trust/access-changes.ts";

const hasGpg = needs(installed("gpg"));
const home = mkdtempSync(join(tmpdir(), "rollcall-gpg-"));
const gpg = (...words) => execFileSync("gpg", ["--homedir", home, "--batch", "--quiet", ...words], { stdio: "pipe" });
const armored = (name) => String(gpg("--armor", "--export", name));
const fingerprintOf = (name) => /^fpr:+(\w+)/m.exec(String(gpg("--with-colons", "--list-keys", name)))[1];
const shown = (name) => `OpenPGP key ${fingerprintOf(name)} (${name})`;

beforeAll(() => {
  if (!hasGpg) return;
  gpg("--passphrase", "", "--quick-generate-key", "Vendor", "rsa2048", "sign", "never");
  gpg("--passphrase", "", "--quick-generate-key", "Other", "ed25519", "sign", "never");
});

afterAll(() => {
  if (hasGpg) execFileSync("gpgconf", ["--homedir", home, "--kill", "gpg-agent"]);
  rmSync(home, { recursive: true, force: true });
});

const repository = (more) => ({ type: "package_repository", name: "vendor", url: "https://example.org/r", ...more });
const texts = (changes) => changes.map(({ to }) => to).join("\n");

it.each([
  ["apt", { suites: ["stable"] }],
  ["dnf", {}],
])("shows a repository for %s with its URL and the fingerprint that gpg prints", (_manager, keys) => {
  const text = texts(added([repository({ ...keys, key: armored("Vendor") })]));
  expect(text).toContain("https://example.org/r");
  expect(text).toContain(shown("Vendor"));
});

it("shows both fingerprints when a key is replaced", () => {
  expect(changed([repository({ key: armored("Vendor") })], [repository({ key: armored("Other") })])).toMatchObject([
    { code: "package-source", from: shown("Vendor"), to: shown("Other") },
  ]);
});

it("shows every key of a binary keyring that is written as a plain file", () => {
  const keyring = { type: "file", path: "/etc/apt/trusted.gpg.d/a.gpg", source: "a.gpg" };
  const text = texts(added([keyring], { "host-roles/web/files/a.gpg": new Uint8Array(gpg("--export")) }));
  expect(text).toBe(`${shown("Vendor")}\n${shown("Other")}`);
});

it("shows a key that is embedded in an apt source", () => {
  const key = armored("Other").trim().replace("\n\n", "\n.\n").replaceAll(/^/gm, " ");
  const source = file("/etc/apt/sources.list.d/a.sources", `URIs: https://example.org\nSigned-By:\n${key}\n`);
  expect(texts(added([source]))).toBe(`URIs: https://example.org\nSigned-By:\n${shown("Other")}`);
});

it("shows that a repository is not verified", () => {
  expect(texts(added([repository({ suites: ["stable"], trusted: "true" })]))).toContain("Trusted: yes");
});
