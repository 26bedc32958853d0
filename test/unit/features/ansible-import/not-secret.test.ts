import { describe, expect, it } from "vitest";
import { renderPlaybookImport } from "../../../../src/features/ansible-import/report/imported-playbooks.ts";
import { imported, taskReading } from "./imported.ts";
import { FALSE_SECRETS, REAL_SECRETS } from "./secret-cases.ts";

const UNGUARDED = "{ name: Migrate, command: /opt/migrate }";
const PLAIN = new Proxy({}, { get: () => (text) => text });

const run = (task, files, bridge, notSecret = []) =>
  imported([UNGUARDED, task], files, [], bridge, "site.yml", { notSecret });

/** Returns the arguments of `--not-secret` that the report prints. */
function printedPlaces(result) {
  return [...renderPlaybookImport(result, ["x"], PLAIN).matchAll(/--not-secret ([\w/.:-]+)/g)].map(
    ([, place]) => place,
  );
}

describe.each([false, true])("with bridge: %s", (bridge) => {
  it.each(FALSE_SECRETS)("$text in $task is copied, and no secret is asked for", ({ text, task, files }) => {
    const result = run(task, files, bridge);
    expect(result.text).toContain(text);
    expect(result.secrets).toEqual([]);
    expect(result.outcomes).toMatchObject([{ obstacles: [] }]);
  });

  it.each(REAL_SECRETS)(
    "$text in $task is withheld until its printed places are settled (%#)",
    ({ text, task, files }) => {
      const result = run(task, files, bridge);
      expect(result.text + JSON.stringify([result.outcomes, result.tasks, result.notes])).not.toContain(text);

      const settled = run(task, files, bridge, printedPlaces(result));
      expect(settled.text).toContain(text);
      expect([settled.secrets, settled.outcomes[0].obstacles, settled.notes]).toEqual([[], [], []]);
    },
  );

  it.each([
    ["roles/app/defaults/main.yml", "a:\n  password: hunter2\nb_password: hunter2\n", 2, ["b_password"]],
    ["group_vars/web.yml", "a:\n  password: hunter2\nb_password: hunter2\n", 3, ["web-a_password"]],
    ["hosts", "[web]\na b_password=hunter2\n[web:vars]\na={'password': 'hunter3'}\n", 2, ["web-a_password"]],
  ])("a settled line of %s leaves the secret on another line", (file, text, line, names) => {
    const task = "copy: { content: '{{ a.password }} {{ b_password }}', dest: /x }";
    const result = run(task, { [file]: text }, bridge, [`${file}:${line}`]);
    expect(result.secrets.map(({ name }) => name)).toEqual(names);
  });

  it("a settled file leaves the same value in another file, and an encrypted value in itself", () => {
    const files = {
      "roles/app/defaults/main.yml": "db_password: hunter2\ntoken: !vault |\n  $ANSIBLE_VAULT;1.1;AES256\n  6162\n",
      "host_vars/a.yml": "db_password: hunter2\n",
    };
    const task = "copy: { content: '{{ db_password }} {{ token }}', dest: /x }";
    const { secrets, text } = run(task, files, bridge, ["roles/app/defaults/main.yml"]);
    expect(secrets.toSorted((one, other) => one.name.localeCompare(other.name))).toMatchObject([
      { name: "a-db_password", notSecret: ["host_vars/a.yml:1"] },
      { name: "token", notSecret: [] },
    ]);
    expect(text).not.toContain("ANSIBLE_VAULT");
  });

  it("the first line of a key file with several lines does not settle the others", () => {
    const files = { "roles/app/files/htpasswd": "demo:demo\nana:hunter2\n" };
    expect(run(taskReading("files/htpasswd"), files, bridge, ["roles/app/files/htpasswd:1"]).text).not.toContain(
      "hunter2",
    );
  });
});

it("every suspected line of a role is listed at once, and the role is bridged only when all are settled", () => {
  const files = {
    "site.yml": "- hosts: web\n  become: yes\n  environment:\n    API_KEY: dummy\n  roles: [app]\n",
    "roles/app/tasks/more.yml":
      "- mysql_user: name=a password=dummy\n- uri:\n    url: x\n    password: >\n      dummy\n",
  };
  const places = ["roles/app/tasks/more.yml:1", "roles/app/tasks/more.yml:4", "site.yml:4"];
  const outcome = (settled) => run("include_tasks: more.yml", files, true, settled).outcomes[0];

  expect(outcome([]).obstacles.map(({ entry }) => entry)).toEqual(
    places.map((value) => ({ key: "--not-secret", value })),
  );
  expect(outcome(places.slice(1))).toMatchObject({ status: "left-over", obstacles: [{ line: 1 }] });
  expect(outcome(places)).toMatchObject({ status: "bridged-claimed" });
});

it("a place at which nothing is suspected is reported", () => {
  const { notes } = run("apt: name=curl", {}, true, ["roles/app/tasks/main.yml:2"]);
  expect(notes).toMatchObject([{ line: 2, reason: expect.stringContaining("suspected nothing") }]);
});
