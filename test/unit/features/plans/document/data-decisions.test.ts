import { expect, it } from "vitest";
import { loadDesired } from "../../../../../src/desired/load-desired.ts";
import { dataDecisions } from "../../../../../src/features/plans/document/data-decisions.ts";
import { rehearsedState } from "../../../../../src/features/rehearsal/plan/rehearsed-state.ts";
import { EMPTY_OBSERVED_STATE } from "../../../../../src/observed/observed-state.ts";
import { assignmentsOf } from "../../../../../src/units/index.ts";
import { textFiles } from "../../../../support/desired/text-files.ts";

const BACKUP = { type: "backup", repository: "s3:https://s3.example.org/b", password: { secret_ref: "env:KEY" } };

function load({ volumes = ["data:/data"], stack = {}, backup = null as object | null, beside = [] as object[] }) {
  const role = (name, resources) => JSON.stringify({ role: name, version: 1, description: "A role.", resources });
  const db = { image: "db:1", restart: "always", volumes };
  return loadDesired(
    textFiles({
      "roster/fleet.yaml": "{ version: 3, generation: 1, secrets: { env: [KEY] } }",
      "roster/nodes/n1.yaml": "{ name: n1, class: a, address: n1.example.org, roles: [backup, shop] }",
      "host-roles/backup.yaml": role("backup", [...(backup ? [backup] : []), ...beside]),
      "host-roles/shop.yaml": role("shop", [{ type: "compose", name: "shop", source: "shop", ...stack }]),
      "host-roles/shop/files/shop/compose.yaml": JSON.stringify({ services: { db }, volumes: { data: {}, next: {} } }),
    }),
  );
}

function decide(before, after): string[] {
  const units = [{ waves: [{ nodes: ["n1"] }], next: { kind: "start" } }];
  const change = {
    state: load(after).state,
    baseState: load(before).state,
    replaced: new Set(),
    observedState: EMPTY_OBSERVED_STATE,
  };
  return dataDecisions(units, change).map(({ code, text }) => `${code}: ${text}`);
}

it.each([
  [["next:/data"], "db:/data gets shop_next instead of shop_data"],
  [["./data:/data"], "db:/data gets /srv/shop/data instead of shop_data"],
  [[], "db:/data no longer gets shop_data"],
])("a plan names a service that gets %j in place of its volume", (volumes, text) => {
  expect(decide({}, { volumes })).toEqual([expect.stringContaining(`other-storage: ${text}`)]);
});

it("a plan names the data that a renamed stack does not get", () => {
  const stack = { name: "store" };
  expect(decide({}, { stack })).toEqual([expect.stringContaining("does not get shop_data of compose:shop")]);
  expect(decide({}, { stack, volumes: ["data:/other"] })).toEqual([]);
  expect(decide({ volumes: ["/opt/a:/data"] }, { stack, volumes: ["/opt/a:/data"] })).toEqual([]);
});

it("a plan names the data of a directory that is renamed together with its writer", () => {
  const named = (name) => ({
    beside: [{ type: "directory", path: `/var/lib/${name}`, data: { written_by: [`${name}.service`] } }],
  });
  expect(decide(named("gitea"), named("forgejo"))).toEqual([expect.stringContaining("does not get /var/lib/gitea")]);
});

it("a plan says nothing about storage that stays, also at another target", () => {
  expect(decide({}, { volumes: ["data:/var/data", "next:/more"] })).toEqual([]);
  expect(decide({ backup: BACKUP }, { backup: { ...BACKUP, retention: "9d" } })).toEqual([]);
});

it("a plan announces the first backup to another repository, and says where the earlier ones stay", () => {
  const [text] = decide({ backup: BACKUP }, { backup: { ...BACKUP, repository: "/mnt/usb" } });
  expect(text).toMatch(/a first backup starts .* stalls .* stay in s3:https:/);
});

it("a plan says what a backup covers, what it leaves out, and when it ends", () => {
  const volumes = [
    "data:/data",
    "next:/cache",
    "/mnt/media:/media",
    "/etc/passwd:/etc/passwd",
    "/run/docker.sock:/run/docker.sock",
  ];
  expect(decide({ volumes }, { volumes, backup: BACKUP, stack: { data: { next: "disposable" } } })).toEqual([
    "backed-up: data; each backup stalls db for a moment",
    "backed-up: /mnt/media, unless it is a share or already has over 10 GiB; each backup stalls db for a moment",
    "not-backed-up: /etc/passwd, as a path of the system; to save it, include it under data",
    "not-backed-up: next, as data declares",
    expect.stringContaining("a first backup starts"),
  ]);
  expect(decide({ backup: BACKUP }, {})).toEqual(["not-backed-up: its backups end; the snapshots stay"]);
});

it("data names paths with the Compose file's variables, and leaves out subdirectories", () => {
  const media = `\${MEDIA}/x`;
  const volumes = ["data:/data", `${media}:/media`];
  const env = { MEDIA: "/mnt/media" };
  const data = { [media]: "include", "$MEDIA/x/thumbs": "external", "data/cache/": "disposable" };
  expect(decide({ volumes, stack: { env } }, { volumes, backup: BACKUP, stack: { env, data } })).toEqual([
    "backed-up: data, /mnt/media/x; each backup stalls db for a moment",
    "not-backed-up: $MEDIA/x/thumbs, data/cache/, as data declares",
    expect.stringContaining("a first backup starts"),
  ]);
});

it("exclude is not taken for a misspelling of include", () => {
  const [{ hint }] = load({ stack: { data: { data: "exclude" } } }).diagnostics;
  expect(hint).toContain("disposable");
  expect(load({ stack: { data: { data: "inclde" } } }).diagnostics[0].hint).toBe("Did you mean include?");
});

it.each([
  [{ stack: { data: { typo: "disposable" } } }, "no service of the stack writes to typo"],
  [{ stack: { data: { "$UNSET/x": "include" } } }, "no service of the stack writes to $UNSET/x"],
  [{ stack: { data: { "data/photos": "include" } } }, "data/photos is only a part of data"],
  [{ stack: { data: { "data/*.log": "disposable" } } }, "is only a part of data"],
  [{ stack: { data: { "data/../next": "disposable" } } }, "is only a part of data"],
  [{ stack: { data: { data: "external", "data/cache": "disposable" } } }, "is only a part of data"],
  [{ volumes: ["/:/host"], stack: { data: { "/": "include" } } }, "a restore would replace the system"],
  [{ stack: { data_check: { web: "true" } } }, "no running service web"],
  [{ backup: { ...BACKUP, password: undefined } }, "a backup needs a password"],
  [{ backup: { ...BACKUP, repository: "rest:https://me:secret@example.org/" } }, "must not contain a password"],
  [{ backup: { ...BACKUP, retention: "1h" } }, "at least a day"],
  [{ backup: { ...BACKUP, external: "Borg" } }, "does not go with external"],
  [
    { backup: BACKUP, beside: [{ type: "directory", path: "/srv/own", data: { written_by: [] } }] },
    "would wait for directory:/srv/own",
  ],
])("%j is refused", (settings, message) => {
  const { state, diagnostics } = load(settings);
  expect(state).toBeNull();
  expect(diagnostics.map((one) => one.message).join()).toContain(message);
});

it("a rehearsal contacts no repository", () => {
  const state = rehearsedState(load({ backup: BACKUP }).state, new Set(["n1"]));
  const settings = assignmentsOf(state.nodes[0], state).flatMap(({ resources }) =>
    resources.flatMap(({ spec }) => spec.vars?.RESTIC_REPOSITORY ?? []),
  );
  expect(settings).toEqual(["/var/backups/rollcall"]);
});
