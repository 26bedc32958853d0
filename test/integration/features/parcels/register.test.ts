import { expect, it } from "vitest";
import { newKey, PARCEL, parcelTrial } from "./parcel-trial.ts";

const REGISTRATION = `# Written by \`rollcall parcel register\`.
version: 3
generation: 43
by: octocat
at: "2026-12-01T10:00:00Z"
targets:
  - web-01
  - web-02
`;

// rollout-model/7.register-0
it("register pins a parcel's targets and payload hashes, signs it and increments the generation", async () => {
  const key = newKey("octocat");
  const trial = parcelTrial(key.line);
  expect((await trial.validate()).codes).toEqual(["unregistered", "stale-generation"]);
  const { exitCode, document } = await trial.register({ key: key.file, generation: 42 });
  expect(exitCode).toBe(0);
  expect(document).toMatchObject({
    ok: true,
    generation: 43,
    signer: "octocat",
    targets: ["web-01", "web-02"],
    diagnostics: [],
  });
  expect(trial.read("parcels/change/registration.yaml")).toBe(REGISTRATION);
  expect(trial.read("parcels/change/parcel.yaml")).toMatch(/^payload:\n {2}api\.conf: sha256:[0-9a-f]{64}\n$/m);
  expect(await trial.validate()).toMatchObject({ exitCode: 0, codes: [] });
});

// rollout-model/7.register-2
it("register reports all blocking findings at once and writes nothing", async () => {
  const trial = parcelTrial("");
  const text = PARCEL.replace("rollback: rm /etc/api.conf\n", "").replace("api.conf", "api.cfg");
  trial.fleet.write({ "parcels/change/parcel.yaml": text });
  const { exitCode, codes } = await trial.register({});
  expect([exitCode, codes]).toEqual([2, ["unresolvable-file", "rollback"]]);
  expect(trial.read("parcels/change/parcel.yaml")).toBe(text);
  expect(trial.read("roster/fleet.yaml")).toContain("generation: 42");
});

it("register rejects a stale generation, and an override without a reason", async () => {
  const trial = parcelTrial("");
  expect(await trial.register({ generation: 41 })).toMatchObject({ exitCode: 2, codes: ["stale-generation"] });
  expect(await trial.register({ allowed: ["--allow-local-paths"] })).toMatchObject({
    exitCode: 64,
    document: { error: { code: "reason-missing" } },
  });
});

// rollout-model/3.escape-loud
it("register prints an override first, with its check, author and reason, and stores it", async () => {
  const trial = parcelTrial("", "signatures: off\n");
  trial.fleet.write({ "parcels/change/parcel.yaml": PARCEL.replaceAll("/etc/api.conf", "/home/api/api.conf") });
  const { text, exitCode } = await trial.register({
    allowed: ["--allow-local-paths"],
    reason: "every node has this account",
  });
  expect(exitCode).toBe(0);
  expect(text).toMatch(/^OVERRIDE node-local-path by octocat: "every node has this account"\n/);
  expect(trial.read("parcels/change/registration.yaml")).toContain(
    'escapes:\n  - { gate: node-local-path, reason: "every node has this account", by: octocat }\n',
  );
});

// rollout-model/2.unprovable-registers, rollout-model/2.judged-before-running
it("register accepts a parcel whose verify is a no-op, with a warning that it can never count as applied", async () => {
  const trial = parcelTrial("", "signatures: off\n");
  trial.fleet.write({ "parcels/change/parcel.yaml": PARCEL.replace(/verify: .*/, "verify: exit 0") });
  const { exitCode, diagnostics } = await trial.register({});
  expect(exitCode).toBe(0);
  expect(diagnostics).toMatchObject([{ code: "unprovable", severity: "warning", line: 4, key: "verify" }]);
  expect(diagnostics[0]?.message).toMatch(/^verify is noop: .*; this parcel can never be applied, only claimed$/);
  expect(diagnostics[0]?.hint).toMatch(/\w/);
});

it("register writes the canary, concurrent and risk options into the parcel manifest", async () => {
  const trial = parcelTrial("", "signatures: risky\n");
  expect(await trial.register({ canary: "web-02", concurrent: true })).toMatchObject({
    exitCode: 2,
    codes: ["signature"],
  });
  expect((await trial.register({ canary: "web-02", concurrent: true, risk: "safe" })).exitCode).toBe(0);
  const text = trial.read("parcels/change/parcel.yaml");
  expect(text).toContain("\nrisk: safe\nwaves: { canary: web-02, concurrent: true }\npayload:\n");
});

it("register adds a fleet id, and the signature is invalid for any other fleet id", async () => {
  const key = newKey("octocat");
  const trial = parcelTrial(key.line);
  await trial.register({ key: key.file });
  const fleet = trial.read("roster/fleet.yaml");
  expect(fleet).toMatch(/^fleet: \{ id: "?\w+"? \}$/m);
  expect((await trial.validate()).codes).toEqual([]);
  trial.fleet.write({ "roster/fleet.yaml": fleet.replace(/id: "?\w+"?/, "id: 0123456789abcdef") });
  expect((await trial.validate()).codes).toEqual(["signature"]);
});

it("register can be repeated for a changed parcel that is not yet on main", async () => {
  const key = newKey("octocat");
  const trial = parcelTrial(key.line);
  await trial.register({ key: key.file });
  trial.fleet.commit({ "parcels/change/payload/api.conf": "port = 9090\n" });
  expect((await trial.validate()).codes).toContain("payload-changed");
  expect(await trial.register({ key: key.file })).toMatchObject({ exitCode: 0, document: { generation: 43 } });
  expect((await trial.validate()).exitCode).toBe(0);
});

it("register can sign a parcel on main again, but refuses to change it", async () => {
  const [old, other] = [newKey("octocat"), newKey("monalisa")];
  const trial = parcelTrial(old.line + other.line);
  await trial.register({ key: old.file });
  trial.fleet.commit();
  trial.fleet.git("branch", "--force", "main");
  const before = trial.read("parcels/change/parcel.yaml.sig");
  expect(await trial.register({ key: other.file, risk: "safe" })).toMatchObject({
    exitCode: 2,
    codes: ["parcel-immutable"],
  });
  expect(await trial.register({ key: other.file })).toMatchObject({
    exitCode: 0,
    document: { signer: "monalisa", changed: ["roster/fleet.yaml", "parcels/change/parcel.yaml.sig"] },
  });
  expect(trial.read("parcels/change/parcel.yaml.sig")).not.toBe(before);
  expect(await trial.validate()).toMatchObject({ exitCode: 0, codes: [] });
  trial.fleet.write({ "parcels/change/payload/api.conf": "port = 9090\n" });
  expect(await trial.register({ key: other.file })).toMatchObject({ exitCode: 2, codes: ["parcel-immutable"] });
});

it("register refuses an unlisted signer, and warns about one that main does not list yet", async () => {
  const key = newKey("octocat");
  const listed = newKey("hubot").line;
  const trial = parcelTrial(listed);
  expect(await trial.register({ key: key.file })).toMatchObject({ exitCode: 2, codes: ["signature"] });
  trial.fleet.write({ "roster/allowed_signers": `${listed}\n${key.line}` });
  expect(await trial.register({ key: key.file })).toMatchObject({ exitCode: 0, codes: ["signer-not-merged"] });
  // A change cannot approve the key that it adds.
  expect((await trial.validate()).codes).toEqual(["signature"]);
});

it("the first signer comes with the first parcel", async () => {
  const key = newKey("octocat");
  const trial = parcelTrial("# Nobody yet.\n");
  trial.fleet.write({ "roster/allowed_signers": key.line });
  expect(await trial.register({ key: key.file })).toMatchObject({ exitCode: 0, codes: [] });
  expect((await trial.validate()).codes).toEqual([]);
});

it("a parcel still needs a signature in the change that sets signatures: off", async () => {
  const trial = parcelTrial("");
  trial.fleet.write({ "roster/fleet.yaml": "version: 3\ncounters: written\ngeneration: 42\nsignatures: off\n" });
  expect(await trial.register({})).toMatchObject({ exitCode: 2, codes: ["signature"] });
  trial.fleet.write({
    "roster/fleet.yaml": "version: 3\ncounters: written\ngeneration: 43\nsignatures: off\n",
    "parcels/change/parcel.yaml": PARCEL.replace(
      /verify.*\napply.*\n/,
      "verify: test -f /etc/x\napply: touch /etc/x\n",
    ),
    "parcels/change/payload/api.conf": null,
    "parcels/change/registration.yaml": "generation: 43\nby: octocat\nat: 2026-11-30\ntargets: [web-01]\n",
  });
  expect((await trial.validate()).codes).toEqual(["signature"]);
});
