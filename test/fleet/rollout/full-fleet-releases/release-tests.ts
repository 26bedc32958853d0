// Released builds wrote the fixtures. If a test here fails, fix the code and never a fixture.
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { edgeFiles, READ_EDGE } from "../../../compatibility/full-fleet/built-stack.ts";
import { BOOKS_RESTORE_REASON, convertedFiles, READ_DATA } from "../../../compatibility/full-fleet/data-node.ts";
import {
  parkedFiles,
  READ_ACCOUNTS,
  READ_PARKED,
  seededFiles,
} from "../../../compatibility/full-fleet/ended-services.ts";
import { FixtureFleet } from "../../../compatibility/full-fleet/fixture-fleet.ts";
import { BUILD_TITLE, READ_WIKI } from "../../../compatibility/full-fleet/referenced-stack.ts";
import { REMEMBER_ANSIBLE } from "../../../compatibility/full-fleet/remembered-ansible.ts";
import { FRONT_URL, priceRole } from "../../../compatibility/full-fleet/rolled-back-roles.ts";
import { storeFiles } from "../../../compatibility/full-fleet/served-node.ts";
import { letterFiles } from "../../../compatibility/full-fleet/templated-roles.ts";
import {
  isAtLeast,
  RELEASE_COMMITS,
  type ReleaseVersion,
  SECRETS,
  STORED_FORMATS,
} from "../../../compatibility/releases/fixture.ts";
import { cellsOf, readFacts, readSavedFacts } from "../../../compatibility/releases/stored-facts.ts";
import { isDeep } from "../../../tiers.ts";
import { compareSnapshots, snapshot } from "../../snapshot.ts";

/** Health checks write to a temporary file. A visit notes its time for the self-check, which writes its files again. */
const EXPECTED_CHANGES = [
  /^changed \/tmp: mtime/,
  /^changed \/(srv\/metrics|var\/lib\/rollcall\/self-check)(\/\w+)?: mtime/,
  /^changed \/(srv\/metrics\/rollcall.prom|var\/lib\/rollcall\/self-check\/(checked|contact|report)): /,
];
let fleet: FixtureFleet;

function useRestoredFleet(version: ReleaseVersion): void {
  beforeAll(async () => {
    fleet = await FixtureFleet.start(version);
    await fleet.restore();
    if (!isDeep) await fleet.onServedNode(REMEMBER_ANSIBLE);
  });
  afterAll(() => fleet?.stop());
}

async function rollOut(unit: string): Promise<void> {
  await fleet.repository.rollcall("reconcile");
  await fleet.repository.rollcall("rollout", "promote", unit);
  await fleet.repository.rollcall("reconcile");
}

const prices = (role: string): Promise<string[]> => fleet.everywhere(`sed -n s/price=//p /srv/${role}`);

/** The release rolled three roles back from their second version, and a merge then corrected one of them. */
function testStoredRollbacks(): void {
  const get = `busybox wget -qO- ${FRONT_URL}`;

  test("still hold, also after a merge that leaves the rolled-back file alone", async () => {
    await fleet.merge(priceRole("held", 2, "edited again"));
    await rollOut("role:held");
    await rollOut("role:front");
    expect(await prices("held")).toEqual(["1", "1", "1"]);
    expect(await fleet.onServedNode(get)).toBe("1");
  });

  test("are what a repair restores, unless the hold has ended", async () => {
    await fleet.nodes[1].exec("echo price=9 | tee /srv/held /srv/corrected");
    await fleet.repository.rollcall("apply", "n2", "--role", "held", "--role", "corrected");
    expect([await prices("held"), await prices("corrected")]).toEqual([
      ["1", "1", "1"],
      ["3", "3", "3"],
    ]);
  });

  test("end with a correction", async () => {
    await fleet.merge(priceRole("held", 3, "edited again"));
    await rollOut("role:held");
    expect(await prices("held")).toEqual(["3", "3", "3"]);
    expect(await fleet.everywhere("cat /srv/held.note")).toEqual(Array(3).fill("edited again"));
  });

  test("end with rollout start, and start_first then loses no request", async () => {
    const requests = `while sleep 0.1; do ${get} || echo lost; done >/run/answers`;
    await fleet.onServedNode(`systemd-run -q --unit requests sh -c '${requests}'`);
    await fleet.succeeds("rollout", "start", "role:front");
    await rollOut("role:front");
    expect(await fleet.onServedNode("systemctl stop requests; uniq /run/answers")).toBe("1\n2");
  });
}

/** The release built the image of the stack `edge`, and reloaded its service once. */
function testBuiltStack(): void {
  const container = "docker inspect -f '{{.Id}} {{.Image}} {{.State.StartedAt}}' edge-proxy-1";

  test("is reloaded for a new file, without a build or a restart", async () => {
    const before = await fleet.onServedNode(container);
    expect(await fleet.onServedNode(READ_EDGE)).toBe("cache\nshop");
    await fleet.merge(edgeFiles("cache", "blog"));
    await rollOut("role:edge");
    expect(await fleet.onServedNode(READ_EDGE)).toBe("cache\nblog");
    expect(await fleet.onServedNode(container)).toBe(before);
  });

  test("is built again for a new context", async () => {
    await fleet.merge(edgeFiles("limits", "blog"));
    await rollOut("role:edge");
    expect(await fleet.onServedNode(READ_EDGE)).toBe("limits\nblog");
  });
}

/** The role `listed` had four releases, and the release rolled it back to the second. */
function testStoredReleases(): void {
  test("is still held, and can go back further", async () => {
    await rollOut("role:listed");
    expect(await prices("listed")).toEqual(["2", "2", "2"]);
    await fleet.succeeds("rollback", "role:listed", "--to", "v1", "--reason", "that price is wrong too");
    expect(await prices("listed")).toEqual(["1", "1", "1"]);
  });

  test("gets the next release", async () => {
    await fleet.merge(priceRole("listed", 5));
    await rollOut("role:listed");
    expect(await prices("listed")).toEqual(["5", "5", "5"]);
  });
}

/** The release backed up n2, whose data has changed since. One role waits there, and a release of another has stayed. */
function testStoredData(): void {
  const schema = (): Promise<string> => fleet.onDataNode("cat /srv/converted/data/schema");

  test("is restored from its snapshots and its dump", async () => {
    expect(await fleet.onDataNode(READ_DATA)).toBe("later\nlater\nlater");
    for (const role of ["role:books", "role:notes"])
      await fleet.succeeds("restore", role, "n2", "--snapshot", "latest", "--reason", "deleted by mistake");
    expect(await fleet.onDataNode(READ_DATA)).toBe("saved\nsaved\nsaved");
  });

  test("is still awaited, until a person starts the role without it", async () => {
    await fleet.repository.rollcall("apply", "n2", "--role", "archive");
    expect(await fleet.onDataNode("ls /srv")).not.toContain("archive");

    await fleet.succeeds("restore", "role:archive", "n2", "--empty", "--reason", "a replica");
    expect(await fleet.onDataNode("ls /srv")).toContain("archive");
  });

  test("never meets the release from before its conversion, and takes a corrected one", async () => {
    await fleet.repository.rollcall("apply", "n2", "--role", "converted");
    const rollback = await fleet.repository.rollcall("rollback", "role:converted", "--reason", "it is unhealthy");
    expect(rollback.code).toBe(2);
    expect(await schema()).toBe("2");

    await fleet.merge(convertedFiles(3));
    await rollOut("role:converted");
    expect(await schema()).toBe("3");
  });
}

/** An application's CI released the second version of `wiki`, whose `ship` leaves out an override. */
function testReferencedStack(): void {
  test("shows its build in the history", async () => {
    expect(JSON.stringify(await fleet.json("history", "role:wiki"))).toContain(BUILD_TITLE);
  });

  test("goes back to the release before that build, still without the override", async () => {
    expect(await fleet.onServedNode(READ_WIKI)).toBe("2\nwelcome");
    await fleet.succeeds("rollback", "role:wiki", "--reason", "the search is slow");
    expect(await fleet.onServedNode(READ_WIKI)).toBe("1\nwelcome");
  });
}

/** A restore by the release replaced a file that no backup has. */
function testReplacedFiles(): void {
  test("are saved by the next scheduled backup, and then deleted", async () => {
    const findDraft = "find /var/lib /srv -name draft";
    const path = await fleet.onDataNode(findDraft);
    expect(path).toContain("rollcall-replaced");

    await fleet.onDataNode("systemctl start rollcall-backup.service || true");
    expect(await fleet.onDataNode(findDraft)).toBe("");
    const restic = `RESTIC_PASSWORD=${SECRETS.APP_KEY} restic --no-cache -r "$(dirname $(find /srv/backups -name config))"`;
    expect(await fleet.onDataNode(`${restic} find draft`)).toContain(path);
  });
}

async function expectNothingToDo(node: string, role: string): Promise<void> {
  const { reports } = await fleet.json("check", node, "--role", role);
  expect(reports).toMatchObject([{ host: node }]);
  expect(reports[0].items.filter(({ severity }) => severity !== "warn")).toEqual([]);
  await fleet.succeeds("apply", node, "--role", role);
}

/** The release stopped `parked` with the same merge that gave it a second image. */
function testStoppedStack(): void {
  test("stays stopped, and its edit still waits", async () => {
    await expectNothingToDo("n3", "parked");
    expect((await fleet.repository.rollcall("check", "n3", "--role", "parked")).stdout).toContain("edits-wait");
    expect(await fleet.onServedNode(READ_PARKED)).toBe("front:1 exited no");
  });

  test("starts the same container again, with the restart policy that the release recorded", async () => {
    const readId = "docker inspect -f '{{.Id}}' parked-app-1";
    const before = await fleet.onServedNode(readId);
    await fleet.merge(parkedFiles("present", 1));
    await rollOut("role:parked");
    expect(await fleet.onServedNode(READ_PARKED)).toBe("front:1 running unless-stopped");
    expect(await fleet.onServedNode(readId)).toBe(before);
  });
}

/** The oneshot of `seeded` has run once. */
function testOneshot(): void {
  test("does not run again, even when another service changes", async () => {
    await expectNothingToDo("n3", "seeded");
    await fleet.merge(seededFiles(2, "admin"));
    await rollOut("role:seeded");
    expect(await fleet.onServedNode("docker exec seeded-app-1 /usr/bin/printenv RELEASE")).toBe("2");
    expect(await fleet.onServedNode(READ_ACCOUNTS)).toBe("admin");
  });

  test("runs again when its definition changes", async () => {
    await fleet.merge(seededFiles(2, "editor"));
    await rollOut("role:seeded");
    expect(await fleet.onServedNode(READ_ACCOUNTS)).toBe("admin\neditor");
  });
}

/** The release restored the volume and the dump of `books`, and the stack has written since. */
function testFinishedRestore(): void {
  test("is in the log, and is neither continued nor repeated", async () => {
    const readContainer = "docker inspect -f '{{.Id}} {{.State.Status}} {{.State.StartedAt}}' books-db-1";
    const before = await fleet.onDataNode(readContainer);
    expect(before).toContain(" running ");
    expect(JSON.stringify(await fleet.json("history", "--most", "1000"))).toContain(BOOKS_RESTORE_REASON);

    await expectNothingToDo("n2", "books");
    expect(await fleet.onDataNode(readContainer)).toBe(before);
    expect(await fleet.onDataNode(READ_DATA)).toBe("later\nlater\nlater");
  });
}

/** The release left roles with simple templates that are held, waiting, claimed and failed. Many runs have passed since. */
function testTemplatedRoles(): void {
  test("keep their hold, their wait and their claim", async () => {
    expect(await fleet.everywhere("cat /srv/poster")).toEqual(["1 n1 {{", "1 n2 {{", "1 n3 {{"]);
    expect(await fleet.everywhere("cat /srv/queued")).toEqual(["2 n1 {{", "1 n2 {{", "1 n3 {{"]);
    expect(await fleet.everywhere("cat /srv/manual")).toEqual(["1 n1 {{", "by hand", "1 n3 {{"]);
  });

  test("run the failed command again only when a person retries it", async () => {
    const countRuns = "cat /srv/schema.runs 2>/dev/null | wc -l";
    expect(await fleet.everywhere(countRuns)).toEqual(["1", "0", "0"]);

    await fleet.everywhere("touch /srv/schema.ready");
    await fleet.succeeds("rollout", "retry", "role:schema");
    await fleet.repository.rollcall("reconcile");
    expect(await fleet.everywhere(countRuns)).toEqual(["2", "0", "0"]);
  });

  test("render their next release as before", async () => {
    await fleet.merge(letterFiles(3));
    await fleet.repository.rollcall("reconcile");
    const { stdout } = await fleet.nodes[0].exec("cat /srv/letter/inline /srv/letter/source");
    expect(stdout.split("\n")).toEqual([
      "release 3 for n1 in staging",
      "tls=true ratio=1.50",
      // biome-ignore lint/suspicious/noTemplateCurlyInString: It is shell syntax.
      "{{ literal }} {% if %} {# no comment #} ${#list}",
      "name=n1\r",
      "class=server\r",
      "",
    ]);
  });
}

function testStoredFleet(version: ReleaseVersion): void {
  const { generation, facts } = readSavedFacts(RELEASE_COMMITS[version]);
  useRestoredFleet(version);

  test("shows the same board and history, without contacting a node", async () => {
    expect(await readFacts((...words) => fleet.json(...words))).toMatchObject(facts);
    expect((await fleet.json("board")).damaged).toEqual([]);
    expect(fleet.forwarded.contacted).toEqual([]);
  });

  if (STORED_FORMATS[version] >= 4)
    test("is still frozen, until it is unfrozen", async () => {
      const { stdout, stderr } = await fleet.repository.rollcall("apply", "n2", "--role", "edited");
      expect(stdout + stderr).toContain("an incident");
      expect((await fleet.everywhere("cat /srv/edited"))[1]).toBe("by hand");
      await fleet.succeeds("unfreeze");
    });

  test("is not changed by reconcile or audit", async () => {
    const before = await Promise.all(fleet.nodes.map((node) => snapshot(node)));
    const processes = await fleet.everywhere("systemctl show -p MainPID app api");
    for (const command of ["reconcile", "audit", "reconcile"]) {
      const { code, stdout } = await fleet.repository.rollcall(command);
      expect(code, stdout).toBe(1);
    }
    for (const [index, node] of fleet.nodes.entries()) {
      const changes = compareSnapshots(before[index], await snapshot(node));
      expect(changes.filter((line) => !EXPECTED_CHANGES.some((pattern) => pattern.test(line)))).toEqual([]);
    }
    expect(await fleet.everywhere("systemctl show -p MainPID app api")).toEqual(processes);
    expect(cellsOf(await fleet.json("board"))).toEqual(facts.cells);
  });

  test("returns the drained node to service once it is healthy", async () => {
    expect(await fleet.everywhere("ls /srv/out 2>/dev/null || true")).toEqual(["", "", "/srv/out"]);
    await fleet.everywhere("rm -f /srv/sick");
    await fleet.succeeds("rollout", "retry", "role:drained");
    await fleet.repository.rollcall("reconcile");
    expect(await fleet.everywhere("ls /srv/out 2>/dev/null || true")).toEqual(["", "", ""]);
  });

  if (version !== "0.2.0") {
    test("continues the derived generation", async () => {
      // Restoring the fleet adds one commit.
      expect((await fleet.json("generation", "show")).generation).toBe(generation + 1);
    });

    test("repairs a node with the version that it had before the waiting change", async () => {
      await fleet.nodes[1].exec("printf 'by hand' >/srv/waiting");
      await fleet.repository.rollcall("apply", "n2", "--role", "waiting");
      expect(await fleet.everywhere("cat /srv/waiting")).toEqual(["2", "1", "1"]);
    });

    test("finishes the round that waited for promotion, without repeating it in staging", async () => {
      expect(await fleet.everywhere("wc -l </srv/rounds")).toEqual(["2", "1", "1"]);
      await fleet.succeeds("rollout", "promote", "parcel:rounds");
      await fleet.repository.rollcall("reconcile");
      expect(await fleet.everywhere("wc -l </srv/rounds")).toEqual(["2", "2", "2"]);
    });
  }

  if (STORED_FORMATS[version] >= 4) {
    test("finds the stack, the certificate, the self-check and the vendored role as declared", async () => {
      const { reports } = await fleet.json("check", "n3", "--role", "store", "--role", "sshd");
      // The only item is about the drop-in with which this test postpones the timer.
      expect(reports).toMatchObject([
        { host: "n3", items: [{ action_to_apply: { params: { reasons: ["overridden"] } } }] },
      ]);
      expect(facts.certificates).toHaveLength(1);
      expect((await readFacts((...words) => fleet.json(...words))).certificates).toEqual(facts.certificates);
      expect((await fleet.json("vendor", "list")).vendored).toMatchObject([{ name: "sshd", status: "unchanged" }]);
    });

    test("recreates only the changed service of the stack, and orders no certificate", async () => {
      const untouched = "docker inspect -f '{{.Id}} {{.State.StartedAt}}' store-db-1; ls /etc/letsencrypt/archive/*";
      const before = await fleet.onServedNode(untouched);
      await fleet.merge(storeFiles("welcome"));
      await fleet.repository.rollcall("reconcile");
      await fleet.succeeds("rollout", "promote", "role:store");
      await fleet.repository.rollcall("reconcile");
      expect(await fleet.onServedNode("docker exec store-app-1 /usr/bin/printenv GREETING")).toBe("welcome");
      expect(await fleet.onServedNode(untouched)).toBe(before);
    });
  }

  test("continues the change that waited for promotion, and not the paused one", async () => {
    await fleet.succeeds("rollout", "promote", "role:waiting");
    await fleet.repository.rollcall("reconcile");
    expect(await fleet.everywhere("cat /srv/waiting /srv/paused")).toEqual(["22", "21", "21"]);
  });

  test("rolls the upgrade back from the backups on the nodes", async () => {
    await fleet.succeeds("rollback", "parcel:api-2", "--reason", "too slow");
    await fleet.repository.rollcall("reconcile");
    expect(await fleet.everywhere("busybox wget -qO- http://127.0.0.1:8000/")).toEqual(Array(3).fill("1.0.0 hello"));
  });

  test("removes what the release created when a role is unassigned from a node", async () => {
    await fleet.succeeds("node", "set", "n1", "roles-=base");
    fleet.repository.commit();
    await fleet.repository.rollcall("reconcile");

    // The release could not tell the role's own files from those of its package or command, so rollcall asks.
    await fleet.succeeds("node", "leftover", "n1", "base", "--remove");
    await fleet.succeeds("node", "leftover", "n1", "base", "line:/srv/shared.conf ^level=", "--keep");
    fleet.repository.commit();
    await fleet.repository.rollcall("reconcile");
    const left = await fleet.nodes[0].exec(`cd /srv; cat shared.conf; getent passwd shop
ls -d base/release/bin base/checkout base/current base/sites/a /etc/cron.d/rollcall-tick /etc/sysctl.d/zz-* /etc/apt/sources.list.d/vendor.sources`);
    expect(left.stdout).toBe("first\nlevel=debug\n");
  });

  test("stores its observed state in the current format", () => {
    const stored = fleet.repository.git("grep", "-hoE", '"v": ?[0-9]+', "observed", "observed-live");
    expect(new Set(stored.match(/\d+/g))).toEqual(new Set(["8"]));
  });

  if (STORED_FORMATS[version] >= 5) describe("its rollbacks", testStoredRollbacks);
  if (STORED_FORMATS[version] >= 6) {
    describe("its built stack", testBuiltStack);
    describe("its role that went back two releases", testStoredReleases);
  }
  // These come before the tests of its data, which restore `books` again.
  if (isAtLeast(version, "0.9.0")) {
    describe("its stopped stack", testStoppedStack);
    describe("its oneshot", testOneshot);
    describe("its finished restore", testFinishedRestore);
  }
  if (STORED_FORMATS[version] >= 7) describe("its data", testStoredData);
  if (isAtLeast(version, "0.8.0")) {
    describe("its referenced stack", testReferencedStack);
    describe("the files that it set aside", testReplacedFiles);
  }
  if (isAtLeast(version, "0.10.0")) describe("its roles with templates", testTemplatedRoles);
}

/** Each release has a file of its own, so that they run at the same time. */
/** Upgrades rollcall, fixes the failed roles, and migrates the fleet's files. */
export function testMigration(version: ReleaseVersion): void {
  describe(`a fleet of ${version} that migrates its files`, () => {
    useRestoredFleet(version);
    const LOGS = "cat /srv/letter/log /srv/schema.runs 2>/dev/null; systemctl show -p InvocationID letter";
    const FILES =
      "find /srv /etc/systemd/system -type f -not -path '/srv/metrics/*' -not -path '*/data/*' -printf '%p %i %T@ %m\\n' | sort";
    const CONTAINERS =
      "docker ps -aq 2>/dev/null | xargs -r docker inspect -f '{{.Name}} {{.Id}} {{.State.StartedAt}}' | sort";
    const readNodes = () => fleet.everywhere(`${LOGS}; ${FILES}; ${CONTAINERS}`);

    test("is refused while a role has failed, and runs no failed command again", async () => {
      await fleet.succeeds("unfreeze");
      await fleet.repository.rollcall("reconcile");
      const { code, stdout, stderr } = await fleet.repository.rollcall("migrate");

      expect([code, stdout + stderr]).toEqual([2, expect.stringMatching(/role:schema.* failed/)]);
      expect(fleet.repository.read("roster/fleet.yaml")).toContain("version: 2");
      expect(await fleet.everywhere("cat /srv/schema.runs 2>/dev/null | wc -l")).toEqual(["1", "0", "0"]);
    });

    test("then writes no file, restarts nothing and runs no command, and keeps holds, waits and claims", async () => {
      await fleet.everywhere("touch /srv/schema.ready; rm -f /srv/sick");
      await fleet.succeeds("restore", "role:archive", "n2", "--empty", "--reason", "a replica");
      await fleet.merge(convertedFiles(3));
      for (const unit of ["role:schema", "role:drained"]) await fleet.succeeds("rollout", "retry", unit);
      await fleet.repository.rollcall("reconcile");
      for (const unit of ["role:schema", "role:drained", "role:converted"])
        await fleet.repository.rollcall("rollout", "promote", unit);
      await fleet.repository.rollcall("reconcile");
      const readStandings = async () => (await fleet.json("board")).units.map(({ unit, standing }) => [unit, standing]);
      const standings = await readStandings();
      const before = await readNodes();

      const { notes, error } = await fleet.json("migrate");
      expect({ notes, error }).toEqual({
        notes: expect.arrayContaining([expect.stringMatching(/^role:queued waits/)]),
      });
      await fleet.merge();
      const { code, stdout } = await fleet.repository.rollcall("reconcile");

      expect(code, stdout).not.toBe(2);
      expect(fleet.repository.read("roster/fleet.yaml")).toContain("version: 3");
      expect(await readNodes()).toEqual(before);
      expect(await readStandings()).toEqual(standings);
    });

    test("can still promote, and roll back to a release from before the migration", async () => {
      await rollOut("role:queued");
      expect(await fleet.everywhere("cat /srv/queued")).toEqual(["2 n1 {{", "2 n2 {{", "2 n3 {{"]);

      await fleet.succeeds("rollback", "role:queued", "--reason", "the second release is wrong");
      expect(await fleet.everywhere("cat /srv/queued")).toEqual(["1 n1 {{", "1 n2 {{", "1 n3 {{"]);
    });
  });
}

export function testRelease(version: ReleaseVersion): void {
  describe(`a fleet last managed by ${version}, using all its features`, () => testStoredFleet(version));
}
