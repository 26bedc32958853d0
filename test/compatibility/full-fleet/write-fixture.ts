// Runs the newest release on real nodes, and saves the repository, the nodes' files and the facts that it reads from them.
// Usage: ROLLCALL_FLEET_MAIN=BUILD/dist/main.js node --import ./test/support/loader/register.mjs THIS_FILE VERSION
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { trustingAuthority } from "../../fleet/authority.ts";
import { bringService, program } from "../../fleet/parcels/upgrade-fleet.ts";
import { addressOf, fixturePath, PORT, type ReleaseVersion } from "../releases/fixture.ts";
import { readFacts, saveFacts } from "../releases/stored-facts.ts";
import { edgeFiles, SAVE_BUILT_IMAGE } from "./built-stack.ts";
import { BOOKS_RESTORE_REASON, convertedFiles, DATA_ROLES, PREPARE_DATA_STACKS, writeData } from "./data-node.ts";
import {
  BRIDGED_ROLE,
  baseRole,
  drainedRole,
  fileRole,
  PARCELS,
  PUBLISH,
  RECURRING_PARCEL,
  SETTINGS,
  TESTED_PATCHES,
  UPGRADE,
} from "./declared-fleet.ts";
import { parkedFiles, seededFiles } from "./ended-services.ts";
import { FixtureFleet } from "./fixture-fleet.ts";
import { releaseWiki, WIKI_FILES } from "./referenced-stack.ts";
import { REMEMBER_ANSIBLE } from "./remembered-ansible.ts";
import { frontFiles, LOAD_FRONT_IMAGES, priceRole } from "./rolled-back-roles.ts";
import { CERTIFICATE_SECONDS, loadImage, storeFiles } from "./served-node.ts";
import { ALERTS_FILES, FAILING_COMMAND, LETTER_VARIABLES, letterFiles, simpleRole } from "./templated-roles.ts";

const SAVED = `etc/machine-id etc/api.conf etc/cron.d/rollcall-* etc/sysctl.d/zz-* etc/apt/sources.list.d/vendor.sources
etc/rollcall* etc/systemd/system/*.service etc/systemd/system/multi-user.target.wants usr/local/bin/api srv var/lib/api var/lib/rollcall
etc/letsencrypt etc/ssl/rollcall etc/ssh/sshd_config.d/00-rollcall.conf etc/systemd/system/*.timer
etc/systemd/system/timers.target.wants/rollcall-* usr/local/lib/rollcall etc/systemd/system/ssh.socket.d usr/local/bin/sshd-settings
var/lib/docker/volumes/books_* var/lib/rollcall-replaced`;

const fleet = await FixtureFleet.start(process.argv[2] as ReleaseVersion);
const { repository, release } = fleet;
rmSync(fixturePath(release, ""), { recursive: true, force: true });
mkdirSync(fixturePath(release, ""));

async function rollcall(...words: string[]): Promise<void> {
  const { code, stdout } = await repository.rollcall(...words);
  process.stdout.write(`$ rollcall ${words.join(" ")}  (exit ${code})\n${stdout}`);
}

async function rollOut(...units: string[]): Promise<void> {
  await rollcall("reconcile");
  await delay(1500);
  for (const unit of units) await rollcall("rollout", "promote", unit);
  await rollcall("reconcile");
}

async function declareFleet(): Promise<void> {
  const [published = ""] = await fleet.everywhere(`cp -r /srv/apt /srv/vendor\n${PUBLISH}`);
  const [sha256 = "", commit = ""] = published.split("\n");
  repository.write({
    "roster/fleet.yaml": `version: 2\ngeneration: 1\n${SETTINGS}`,
    "roster/known_hosts": fleet.forwarded.knownHosts,
    "roster/allowed_signers": fleet.signerLines,
    "roster/groups/staging.yaml": 'match: ["label:env=staging"]\nvars: { tier: staging }\n',
    "roster/groups/production.yaml": 'match: ["label:env=production"]\nvars: { tier: production }\n',
    "host-roles/base.yaml": baseRole(sha256, commit),
    "host-roles/base/files/tree/sub/leaf": "leaf\n",
    "host-roles/drained.yaml": drainedRole(1),
    ...Object.fromEntries(
      ["waiting", "paused", "edited"].map((name) => [`host-roles/${name}.yaml`, fileRole(name, 1)]),
    ),
  });
  const agents = "agents: [{ name: scribe, class: writer, launch: { command: exec sleep infinity } }]\n";
  for (const [index, { name }] of fleet.nodes.entries())
    repository.write({
      [`roster/nodes/${name}.yaml`]: `name: ${name}
class: server
address: ${addressOf(release, index)}
port: ${PORT}
facts: { os_family: debian }
roles: [base, waiting, paused, edited${index === 2 ? ", drained" : ""}]
labels: { env: ${index === 0 ? "staging" : "production"} }
${index === 0 ? agents : ""}`,
    });
  await bringService(fleet, { "2.0.0": program("2.0.0") });
  await fleet.succeeds("fleet", "identity", "--new");
  await fleet.succeeds("secret", "keygen", "--output", fixturePath(release, "age-key.txt"));
  await fleet.succeeds("workflows", "--write", "--action", `acme/rollcall@${"a".repeat(40)}`);
  repository.pipe("the-first-password", "secret", "set", "password");
  repository.commit();
}

/** Leaves derived counters, an Ansible role, a restart, a reboot, a finished round and one that waits for promotion. */
async function useFormat3(): Promise<void> {
  await fleet.merge({ "roster/fleet.yaml": `${repository.read("roster/fleet.yaml")}counters: derived\n` });
  repository.write({ ...BRIDGED_ROLE, "parcels/rounds/parcel.yaml": RECURRING_PARCEL });
  await fleet.succeeds("node", "set", "n3", "roles+=bridged");
  await fleet.succeeds("parcel", "register", "rounds");
  repository.commit();
  await rollOut("role:bridged");
  await fleet.onServedNode(REMEMBER_ANSIBLE);
  await fleet.succeeds("restart", "role:base", "--reason", "new library");
  await fleet.nodes[1]?.exec("systemctl add-wants multi-user.target app.service");
  await fleet.succeeds("reboot", "n2", "--reason", "new kernel");
  await fleet.succeeds("rollout", "start", "parcel:rounds");
  await rollOut("parcel:rounds");
  await fleet.succeeds("rollout", "start", "parcel:rounds");
  await rollcall("reconcile");
}

/** Leaves a stack, a certificate, a self-check, a vendored role, and a freeze that has ended. */
async function useFormat4(): Promise<void> {
  await fleet.onServedNode(`${loadImage("idle:1")}\n${trustingAuthority(CERTIFICATE_SECONDS)}`);
  repository.write(storeFiles("hello"));
  await fleet.succeeds("vendor", "add", "--role", "sshd");
  await fleet.succeeds("node", "set", "n3", "roles+=store", "roles+=sshd");
  repository.commit();
  await rollOut("role:store", "role:sshd");
  await fleet.onServedNode("systemctl start rollcall-self-check.service");
  await fleet.succeeds("freeze", "--reason", "a sale", "--until", "2h");
  await fleet.succeeds("unfreeze", "--reason", "sold out");
}

/**
 * Leaves four roles after a release. `front` and `held` are held by a rollback, and `held` was then edited elsewhere.
 * A correction has ended the hold of `corrected`. `released` was never rolled back.
 */
async function useFormat5(): Promise<void> {
  const priced = ["held", "corrected", "released"];
  const release = async (number: number): Promise<void> => {
    await fleet.merge(Object.assign(frontFiles(number), ...priced.map((name) => priceRole(name, number))));
    await rollOut(...["front", ...priced].map((name) => `role:${name}`));
  };
  await fleet.onServedNode(LOAD_FRONT_IMAGES);
  repository.write(Object.assign(frontFiles(1), ...priced.map((name) => priceRole(name, 1))));
  for (const { name } of fleet.nodes)
    await fleet.succeeds("node", "set", name, ...priced.map((role) => `roles+=${role}`));
  await fleet.succeeds("node", "set", "n3", "roles+=front");
  await release(1);
  await release(2);
  for (const name of ["front", "held", "corrected"])
    await fleet.succeeds("rollback", `role:${name}`, "--reason", "the price is wrong");
  await fleet.merge({ ...priceRole("held", 2, "edited"), ...priceRole("corrected", 3) });
  await rollOut("role:corrected");
}

/**
 * Leaves a built stack that was reloaded, a restart of a single service, and the role `listed`, which had four releases
 * and is held at the second.
 */
async function useFormat6(): Promise<void> {
  repository.write({ ...edgeFiles("cache", "old"), ...priceRole("listed", 1) });
  for (const { name } of fleet.nodes) await fleet.succeeds("node", "set", name, "roles+=listed");
  await fleet.succeeds("node", "set", "n3", "roles+=edge");
  repository.commit();
  await rollOut("role:edge", "role:listed");
  for (const price of [2, 3, 4]) {
    await fleet.merge({ ...edgeFiles("cache", "shop"), ...priceRole("listed", price) });
    await rollOut("role:edge", "role:listed");
  }
  await fleet.succeeds("rollback", "role:listed", "--to", "v2", "--reason", "both prices are wrong");
  await fleet.succeeds("restart", "role:store", "--service", "app", "--reason", "it leaks memory");
  await fleet.onServedNode(SAVE_BUILT_IMAGE);
}

/**
 * Leaves drilled backups on n2, and data that has changed since. `archive` waits there for the data that n3 has, and the
 * second release of `converted` has failed and stayed.
 */
async function useFormat7(): Promise<void> {
  const roles = ["backup", "books", "notes", "converted"];
  await fleet.onDataNode(PREPARE_DATA_STACKS);
  repository.write({ ...DATA_ROLES, ...convertedFiles(1) });
  await fleet.succeeds("node", "set", "n2", ...roles.map((role) => `roles+=${role}`));
  await fleet.succeeds("node", "set", "n3", "roles+=archive");
  repository.commit();
  await rollOut("role:archive", ...roles.map((role) => `role:${role}`));

  await fleet.onServedNode("echo old >/srv/archive/letter");
  await fleet.onDataNode(`${writeData("saved")}\nsystemctl start rollcall-backup.service`);
  await fleet.succeeds("backup", "role:notes");
  await fleet.onDataNode(writeData("later"));

  await fleet.succeeds("node", "set", "n2", "roles+=archive");
  await fleet.merge(convertedFiles(2));
  await rollOut("role:archive", "role:converted");
}

/** Leaves a referenced stack with the record of a build, and the files that a restore has set aside on n2. */
async function useRelease8(): Promise<void> {
  repository.write(WIKI_FILES);
  repository.git("add", "stacks");
  await fleet.succeeds("node", "set", "n3", "roles+=wiki");
  repository.commit();
  await rollOut("role:wiki");
  await releaseWiki(repository.directory, fleet.scratch);
  await rollOut("role:wiki");

  await fleet.onDataNode("echo unsaved >/srv/notes/draft");
  await fleet.succeeds("restore", "role:notes", "n2", "--snapshot", "latest", "--reason", "a bad edit");
  await fleet.onDataNode(writeData("later"));
}

/** Leaves a stopped stack with an edit that waits, a oneshot that has run, and a finished restore of a stack with a dump. */
async function useRelease9(): Promise<void> {
  repository.write({ ...parkedFiles("present", 1), ...seededFiles(1, "admin") });
  await fleet.succeeds("node", "set", "n3", "roles+=parked", "roles+=seeded");
  repository.commit();
  await rollOut("role:parked", "role:seeded");
  await fleet.merge(parkedFiles("stopped", 2));
  await rollOut("role:parked");

  await fleet.succeeds("restore", "role:books", "n2", "--snapshot", "latest", "--reason", BOOKS_RESTORE_REASON);
  await fleet.onDataNode(writeData("later"));
}

/**
 * Leaves templates of both syntaxes. `letter` has had two releases, and `poster` is held at its first. The second release
 * of `queued` waits for promotion, and that of `schema` has failed on n1. n2 claims `manual`.
 */
async function useRelease10(): Promise<void> {
  const added = ["letter", "alerts", "poster", "queued", "schema", "manual"];
  const simpleRoles = ["poster", "queued", "schema", "manual"].map((name) => simpleRole(name, 1));
  repository.write(Object.assign(letterFiles(1), ALERTS_FILES, ...simpleRoles));
  for (const { name } of fleet.nodes) {
    const path = `roster/nodes/${name}.yaml`;
    repository.write({ [path]: repository.read(path) + LETTER_VARIABLES });
    await fleet.succeeds("node", "set", name, ...added.map((role) => `roles+=${role}`));
  }
  repository.commit();
  await fleet.onDataNode("printf 'by hand' >/srv/manual");
  await fleet.succeeds("node", "claim", "n2", "role:manual", "--note", "written at the console");
  repository.commit();
  await rollOut(...added.map((name) => `role:${name}`));

  await fleet.merge({
    ...letterFiles(2),
    ...simpleRole("poster", 2),
    ...simpleRole("queued", 2),
    ...simpleRole("schema", 2, FAILING_COMMAND),
  });
  await rollOut("role:letter", "role:poster");
  await fleet.succeeds("rollback", "role:poster", "--reason", "the text is wrong");
}

async function save(): Promise<void> {
  repository.git("bundle", "create", "-q", fixturePath(release, "repository.bundle"), "--all");
  for (const node of fleet.nodes) {
    const paths = `$(ls -d ${SAVED.replaceAll("\n", " ")} 2>/dev/null)`;
    const { stdout } = await node.exec(
      `cd / && tar -cz --xattrs --exclude=srv/apt --exclude=srv/vendor --exclude=srv/books/usr ${paths} | base64`,
    );
    writeFileSync(fixturePath(release, `${node.name}.tar.gz`), Buffer.from(stdout, "base64"));
  }

  const { generation } = await fleet.json("board");
  saveFacts(release, { generation, facts: await readFacts((...words) => fleet.json(...words)) });
}

try {
  await declareFleet();
  await fleet.succeeds("validate");
  await rollOut("role:base", "role:waiting", "role:paused", "role:edited", "role:drained");

  repository.write({ ...PARCELS, "parcels/api-2/parcel.yaml": UPGRADE, "parcels/patches/parcel.yaml": TESTED_PATCHES });
  for (const id of ["notice", "patches", "api-2"]) await fleet.succeeds("parcel", "register", id);
  repository.commit();
  await rollOut("parcel:notice", "parcel:patches", "parcel:api-2");

  repository.pipe("the-second-password", "secret", "set", "password");
  repository.commit();
  await rollOut("role:base");
  await useFormat3();
  await useFormat4();
  await useFormat5();
  await useFormat6();
  await useFormat7();
  await useRelease8();
  await useRelease9();
  await useRelease10();

  await fleet.merge({
    "host-roles/waiting.yaml": fileRole("waiting", 2),
    "host-roles/paused.yaml": fileRole("paused", 2),
    "host-roles/drained.yaml": drainedRole(2),
  });
  await rollOut("role:drained");
  await fleet.succeeds("rollout", "pause", "role:paused", "--reason", "looks wrong");
  await fleet.nodes[1]?.exec("printf 'by hand' >/srv/edited");
  await fleet.succeeds("freeze", "--reason", "an incident", "--except", "role:bridged");
  await rollcall("audit");
  await rollcall("board");
  await save();
} finally {
  await fleet.stop();
}
process.exit(0);
