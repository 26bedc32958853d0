import { describe, expect, it } from "vitest";
import { contentText } from "../../../../../src/model/text-content.ts";
import { putFile, removeFile } from "../../../../../src/simulation/files/file-operations.ts";
import { simulatedImageId } from "../../../../../src/simulation/stacks/memory-engine.ts";
import { ShopFleet } from "../../../../invariants/data-days/shop-fleet.ts";

const flat = ({ text }) => text.replace(/\s+/g, " ");

async function started({ stack = {}, volumes = [], imageVolumes = [], neighbor = "nginx:1" }) {
  const fleet = Object.assign(new ShopFleet(), { storage: "no storage", stack });
  fleet.add("n1", true);
  const { desk } = fleet;
  const { engine } = desk.nodes.get("n1");
  engine.anonymousVolumes = [{ stack: "shop", service: "app", volumes: imageVolumes }];

  const merge = (tag: number, keys = {}, name = "app") => {
    const checked = { restart: "always", healthcheck: { test: "ready" } };
    const services = {
      [name]: { ...checked, image: `app:${tag}`, volumes, ...keys },
      other: { ...checked, image: neighbor },
    };
    fleet.merge();
    desk.files = {
      ...desk.files,
      "host-roles/shop/files/shop/compose.yaml": JSON.stringify({ services, volumes: { data: {} } }),
    };
  };
  const release = (...change) => {
    merge(...change);
    return desk.reconcile();
  };
  const container = () => engine.containers.findLast(({ service }) => service !== "other");
  const tag = () => [1, 2].find((candidate) => simulatedImageId(`app:${candidate}`) === container().imageId);
  const crash = () => engine.crashing.set(simulatedImageId("app:2"), { afterMs: 0, says: "no such column" });

  const first = await release(1);
  expect(first.exit, first.text).toBe(0);
  return { fleet, desk, engine, merge, release, container, tag, crash };
}

const volumes = ["data:/data"];

// The numbers are the tags that run afterwards.
describe.each([
  ["with rollback_data", { volumes, stack: { rollback_data: true } }, { failed: 1, rolledBack: 2, repaired: 2 }],
  ["under holds_data", { volumes, stack: { holds_data: ["app"] } }, { failed: 2, rolledBack: 2, repaired: 2 }],
  ["whose image has a volume at /tmp", { imageVolumes: ["/tmp"] }, { failed: 1, rolledBack: 1, repaired: 1 }],
  ["beside Redis", { neighbor: "redis:8" }, { failed: 1, rolledBack: 1, repaired: 1 }],
  [
    "that holds_data leaves out",
    { volumes, neighbor: "postgres:17", stack: { holds_data: ["other"] } },
    { failed: 1, rolledBack: 1, repaired: 1 },
  ],
])("an application %s", (_, shape, { failed, rolledBack, repaired }) => {
  it(`has image ${failed} after image 2 has failed`, async () => {
    const { release, tag, crash } = await started(shape);
    crash();
    expect([(await release(2)).exit, tag()]).toEqual([1, failed]);
  });

  it(`has image ${rolledBack} after a plain rollback of image 2`, async () => {
    const { desk, release, tag } = await started(shape);
    await release(2);
    const { text } = await desk.rollBack("role:shop");
    expect(tag(), text).toBe(rolledBack);
  });

  it(`has image ${repaired} if image 2 was started by hand, and fails once it is declared`, async () => {
    const { release, container, tag, crash } = await started(shape);
    container().imageId = simulatedImageId("app:2");
    crash();
    const { exit, text } = await release(2);
    expect([exit, tag()], text).toEqual([1, repaired]);
  });

  it(`has image ${repaired} after an upgrade by hand and a repair, and image ${rolledBack} after a merged setting`, async () => {
    const { desk, release, container, tag } = await started(shape);
    container().imageId = simulatedImageId("app:2");
    expect(flat(await desk.audit()).includes("to keep that image")).toBe(repaired === 2);
    await desk.reconcile(true);
    await desk.apply();
    expect(tag()).toBe(repaired);

    const merged = flat(await release(1, { environment: ["A=1"] }));
    expect(tag(), merged).toBe(rolledBack);
    expect([(await release(2)).exit, tag()]).toEqual([0, 2]);
  });

  it("has an image that was started by hand named by the dry run of a rollback, unless it is stateless", async () => {
    const { desk, release, container } = await started(shape);
    await release(1, { environment: ["A=1"] });
    container().imageId = simulatedImageId("app:2");
    const text = flat(await desk.rollBack("role:shop", { dryRun: true }));
    expect(/may have converted (its|the) data/.test(text), text).toBe(repaired === 2);
  });
});

describe("a service that gets a new name", () => {
  it.each([[volumes], [[]]])("stays under holds_data if its new image fails, with the mounts %j", async (volumes) => {
    const { fleet, release, tag, crash } = await started({ volumes, stack: { holds_data: ["app"] } });
    crash();
    fleet.stack = { holds_data: ["web"] };
    expect([(await release(2, {}, "web")).exit, tag()]).toEqual([1, 2]);
  });

  it("keeps an image that was started by hand, and the refusal names its container", async () => {
    const { fleet, release, container, tag } = await started({ volumes, stack: { holds_data: ["app"] } });
    fleet.stack = { holds_data: ["web"] };
    container().imageId = simulatedImageId("app:2");
    expect([flat(await release(1, {}, "web")), tag()]).toEqual([expect.stringContaining("rm -sf app"), 2]);
    expect((await release(2, {}, "web")).exit).toBe(0);
  });

  it("gets no new image without a policy", async () => {
    const { release, tag } = await started({ neighbor: "postgres:17" });
    expect([flat(await release(2, {}, "web")), tag()]).toEqual([
      expect.stringContaining("holds_data: [web, other]"),
      1,
    ]);
  });
});

describe.each([
  ["with a volume", { volumes }, []],
  ["whose image has a volume", { imageVolumes: ["/data"] }, []],
  ["with a directory outside its stack", { volumes: ["/opt/uploads:/uploads"] }, []],
  ["beside PostgreSQL", { neighbor: "postgres:17" }, ["other"]],
])("an undeclared application %s", (_, shape, databases) => {
  const withApp = { holds_data: ["app", ...databases] };
  const withoutApp = { holds_data: databases };

  /** The previous release has reconciled image 2 during a freeze. */
  async function upgradedWithDueImage() {
    const shop = await started(shape);
    const { desk } = shop;
    await desk.freeze("an upgrade");
    await shop.release(2);

    const reconciled = JSON.parse(desk.refs.observed.files.get("fleet.json"));
    await desk.editObserved("fleet.json", JSON.stringify({ ...reconciled, v: 7 }));
    await desk.convertObserved();
    await desk.unfreeze();
    return shop;
  }

  it("gets no new image, and the plan and the run print the answers", async () => {
    const { desk, merge, tag } = await started(shape);
    desk.earlier = desk.files;
    merge(2);
    for (const answer of [await desk.plan(), await desk.clone().apply(), await desk.reconcile()]) {
      expect(answer.exit, answer.text).not.toBe(0);
      for (const list of [withApp, withoutApp])
        expect(flat(answer)).toContain(`holds_data: [${list.holds_data.join(", ")}]`);
      expect(flat(answer)).toContain("rollback_data: true");
    }
    expect(tag()).toBe(1);
    expect(contentText(desk.nodes.get("n1").files.get("/srv/shop/compose.yaml").content)).toContain("app:1");
  });

  it("is still compared with its verified release after a refused image", async () => {
    const { desk, release } = await started(shape);
    await release(2);
    const node = desk.nodes.get("n1");
    const path = "/srv/shop/compose.yaml";
    const verified = contentText(node.files.get(path).content);
    removeFile(node, path);

    await desk.audit();
    await desk.reconcile(true);
    expect(contentText(node.files.get(path).content)).toBe(verified);
  });

  it("gets other changes", async () => {
    const { release } = await started(shape);
    expect(await release(1, { environment: ["A=1"] })).toMatchObject({ exit: 0 });
  });

  it.each([
    [withApp, 2],
    [withoutApp, 1],
  ])("with the answer %j has image %i after a rollback to a release without one", async (stack, expected) => {
    const { fleet, desk, release, tag } = await started(shape);
    await release(2);
    fleet.stack = stack;
    expect([(await release(2)).exit, tag()]).toEqual([0, 2]);

    const { text } = await desk.rollBack("role:shop");
    expect(tag(), text).toBe(expected);
  });

  it("keeps an image that was started by hand", async () => {
    const { desk, release, container, tag } = await started(shape);
    container().imageId = simulatedImageId("app:2");
    await desk.apply();
    expect([flat(await release(1, { environment: ["A=1"] })), tag()]).toEqual([expect.stringContaining("rm -sf"), 2]);
  });

  it("gets an image that was merged before the upgrade, but not the next", async () => {
    const { desk, release, tag } = await upgradedWithDueImage();
    const { exit, text } = await desk.reconcile();
    expect([exit, tag()], text).toEqual([0, 2]);
    expect([flat(await release(3)), tag()]).toEqual([expect.stringContaining("may convert data, so give"), 2]);
  });

  it("keeps such an image if it fails", async () => {
    const { desk, crash, tag } = await upgradedWithDueImage();
    crash();
    expect([(await desk.reconcile()).exit, tag()]).toEqual([1, 2]);
  });

  it.each([
    [{}, 2],
    [withApp, 2],
    [withoutApp, 1],
  ])("with main's answer %j has image %i after a rollback between earlier releases", async (stack, expected) => {
    const { fleet, desk, merge, tag } = await upgradedWithDueImage();
    await desk.reconcile();
    fleet.stack = stack;
    merge(2);

    const { text } = await desk.rollBack("role:shop");
    expect([tag(), text.includes("--allow-irreversible")], text).toEqual([expected, expected === 2]);
  });
});

it("a service that mounts only Docker's socket gets a new image without a policy", async () => {
  const { release, tag } = await started({ volumes: ["/var/run/docker.sock:/var/run/docker.sock"] });
  expect([(await release(2)).exit, tag()]).toEqual([0, 2]);
});

it.each([
  ["an executable file", { mode: "0755" }, true],
  ["a program with its version in its path", { mode: "0755", isVersioned: true }, true],
  ["a setting", { mode: "0644" }, false],
])(
  "the plan and the rollback of %s of a writer name the data if it is code",
  async (_, { mode, isVersioned }, warns) => {
    const fleet = new ShopFleet();
    fleet.add("n1", false);
    for (const content of ["1", "2"]) {
      const path = isVersioned ? `/etc/forge-${content}` : "/etc/forge";
      const forge = [
        { type: "directory", path: "/var/lib/forge", data: { written_by: ["forge.service"] } },
        { type: "file", path, mode, content, ...(!isVersioned && { restarts: ["forge.service"] }) },
        {
          type: "file",
          path: "/etc/systemd/system/forge.service",
          content: `[Service]\nExecStart=${mode === "0644" ? "/bin/forge " : ""}${path}\n`,
        },
        { type: "systemd_unit", name: "forge.service", state: "started" },
      ];
      Object.assign(fleet, { others: { forge } }).merge();
      const plan = flat(await fleet.desk.plan());
      expect(plan.split("would downgrade forge.service").length - 1, plan).toBe(warns && content === "2" ? 1 : 0);
      await fleet.desk.reconcile();
    }
    const answer = await fleet.desk.rollBack("role:forge");
    expect([answer.exit, flat(answer).includes("the data of directory:/var/lib/forge")], answer.text).toEqual([
      0,
      warns,
    ]);
  },
);

it("with rollback_data, the release after an upgrade by hand takes one backup first, and says that it is not closed", async () => {
  const { desk, release, container } = await started({ volumes, stack: { rollback_data: true } });
  container().imageId = simulatedImageId("app:2");
  const node = Object.assign(desk.nodes.get("n1"), { journal: [] });
  expect(flat(await release(3))).toContain("gets a backup first, but no closed start");

  const names = node.journal.map(({ operation }) => operation.name);
  expect(names.filter((name) => /backup|change-stack/.test(name))).toEqual(["run-backup-command", "change-stack"]);
});

it.each([
  ["an image beside PostgreSQL", "postgres:17", ["app:1", "app:2"], 2],
  ["a setting beside PostgreSQL", "postgres:17", ["always", "unless-stopped"], 1],
  ["an image beside Redis", "redis:8", ["app:1", "app:2"], 1],
])("main replaces a trial of %s only if that cannot have converted data", async (_, neighbor, edit, expected) => {
  const { desk, tag } = await started({ neighbor });
  const path = "host-roles/shop/files/shop/compose.yaml";
  const role = JSON.parse(desk.files["host-roles/shop.yaml"]);
  role.resources[0].holds_data = expected === 2 ? ["app", "other"] : ["other"];
  const trial = { [path]: desk.files[path].replace(...edit), "host-roles/shop.yaml": JSON.stringify(role) };
  await desk.applyUnmerged({ ...desk.files, ...trial });

  const { text } = await desk.reconcile();
  expect(tag(), text).toBe(expected);
});

async function startedWriter() {
  const forge = [
    { type: "directory", path: "/var/lib/forge", data: { written_by: ["forge.service"] } },
    { type: "file", path: "/etc/forge", mode: "0755", content: "merged", restarts: ["forge.service"] },
    { type: "file", path: "/etc/forge.ini", content: "setting", restarts: ["forge.service"] },
    { type: "file", path: "/etc/systemd/system/forge.service", content: "[Service]\nExecStart=/etc/forge\n" },
    { type: "systemd_unit", name: "forge.service", state: "started" },
  ];
  const fleet = Object.assign(new ShopFleet(), { others: { forge } });
  fleet.add("n1", false);
  fleet.merge();
  await fleet.desk.reconcile();
  return fleet.desk;
}

it("main replaces a writer's unmerged program, and names its data", async () => {
  const desk = await startedWriter();
  const path = "host-roles/forge.yaml";
  await desk.applyUnmerged({ ...desk.files, [path]: desk.files[path].replace("merged", "hotfix") });
  expect(flat(await desk.reconcile())).toContain("converted the data of directory:/var/lib/forge");
});

it.each([
  ["a program that was upgraded by hand", "/etc/forge", "newer", true],
  ["a program that was deleted", "/etc/forge", null, false],
  ["a program with another mode", "/etc/forge", "merged", false],
  ["an edited setting", "/etc/forge.ini", "edited", false],
])("heal leaves %s of a writer to apply only if that may downgrade it", async (_, path, text, isLeft) => {
  const desk = await startedWriter();
  const node = desk.nodes.get("n1");
  if (text === null) removeFile(node, path);
  else putFile(node, path, text);

  const namesData = (answer) => flat(answer).includes("may have converted the data of directory:/var/lib/forge");
  expect(namesData(await desk.audit())).toBe(isLeft);
  await desk.reconcile(true);
  expect((await desk.check()).exit).toBe(isLeft ? 1 : 0);

  expect([namesData(await desk.apply({ dryRun: true })), namesData(await desk.apply())]).toEqual([isLeft, isLeft]);
  expect((await desk.check()).exit).toBe(0);
});

it.each([
  ["present", false],
  ["1.0", true],
])("a writer that gets a package with the version %s may be downgraded: %s", async (version, warns) => {
  const fleet = new ShopFleet();
  fleet.add("n1", false);
  const forge = (content: string) => [
    { type: "directory", path: "/var/lib/forge", data: { written_by: ["forge.service"] } },
    {
      type: "file",
      path: "/etc/systemd/system/forge.service",
      content: `[Service]\nExecStart=/bin/sleep ${content}\n`,
    },
    { type: "systemd_unit", name: "forge.service", state: "started" },
  ];
  Object.assign(fleet, { others: { forge: forge("1") } }).merge();
  await fleet.desk.reconcile();

  Object.assign(fleet, { others: { forge: [{ type: "package", name: "curl", version }, ...forge("2")] } }).merge();
  expect(flat(await fleet.desk.plan()).includes("would downgrade forge.service")).toBe(warns);
});

it("a drained node returns to service after the refusal of a change that removes a job", async () => {
  const fleet = Object.assign(new ShopFleet(), {
    storage: "a named volume",
    keys: { drain: { out: "out", in: "in" } },
  });
  const { desk } = fleet;
  for (const name of ["n1", "n2"]) fleet.add(name, true);
  const release = (image: string, jobs: object) => {
    fleet.stack = { jobs: Object.keys(jobs) };
    fleet.merge();
    const compose = { services: { app: { image, restart: "always", volumes }, ...jobs }, volumes: { data: {} } };
    desk.files = { ...desk.files, "host-roles/shop/files/shop/compose.yaml": JSON.stringify(compose) };
    return desk.reconcile();
  };
  const first = await release("app:1", { migrate: { image: "app:1", restart: "no" } });
  expect(first.exit, first.text).toBe(0);

  const node = Object.assign(desk.nodes.get("n1"), { journal: [] });
  const refused = await release("app:2", {});
  const commands = node.journal.flatMap(({ operation }) => operation.run?.match(/\n(in|out)$/)?.[1] ?? []);
  expect(flat(refused)).toContain("data-undeclared");
  expect(commands, refused.text).toEqual(["out", "in"]);
});
