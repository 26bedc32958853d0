import { spawnSync } from "node:child_process";
import { createPrivateKey, X509Certificate } from "node:crypto";
import { writeFileSync } from "node:fs";
import { expect, it } from "vitest";
import { dummySecrets } from "../../../src/features/rehearsal/adapters/dummy-secrets.ts";
import { RehearsalCache } from "../../../src/features/rehearsal/adapters/rehearsal-cache.ts";
import { MAIN } from "../../fleet/command-line.ts";
import { temporaryDirectory } from "../../support/desired/git-fleet.ts";

it("rehearse says what to install if there is no engine, and why an installed one does not answer", () => {
  const directory = temporaryDirectory();
  const options = { cwd: directory, env: { PATH: directory, HOME: directory }, encoding: "utf8" };
  const rehearse = () => spawnSync(process.execPath, [MAIN, "rehearse"], options);
  expect(rehearse()).toMatchObject({ status: 4, stdout: expect.stringContaining("sudo apt install podman") });
  writeFileSync(`${directory}/docker`, "#!/bin/sh\necho 'Is the daemon running?' >&2; exit 1\n", { mode: 0o755 });
  expect(rehearse()).toMatchObject({ status: 4, stdout: expect.stringContaining("docker: Is the daemon running?") });
});

it("dummy secrets have their shape, fit each other, and stay the same between calls", async () => {
  const environment = { XDG_CACHE_HOME: temporaryDirectory() };
  const dummy = (reference, shape) => dummySecrets(new RehearsalCache(environment))(reference, shape);
  const certificate = new X509Certificate(await dummy("age:a", "tls-certificate"));
  expect(certificate.checkPrivateKey(createPrivateKey(await dummy("age:b", "tls-key")))).toBe(true);
  expect(await dummy("age:a", "ssh-key")).toBe(await dummy("age:a", "ssh-key"));
  expect(await dummy("age:a", "password-hash")).toMatch(/^\$6\$[0-9a-f]{16}\$[./\w]{86}$/);
  expect(Buffer.from(await dummy("age:a", "base64"), "base64")).toHaveLength(32);
  expect(await dummy("age:a@1", "password")).not.toBe(await dummy("age:a@2", "password"));
  expect(await dummy("env:A", { value: "42" })).toBe("42");
});
