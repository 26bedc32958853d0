import { expect, it } from "vitest";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { imported } from "./imported.ts";

const UNGUARDED = "command: /opt/migrate";

it("a file above the playbook that a bridged role reads is not called unused", () => {
  const more = { "plays/site.yml": "- { hosts: web, become: yes, roles: [app] }", "people/bo.txt": "Bo\n" };
  const task = `copy: { dest: /etc/owner, content: "{{ lookup('file', '../people/bo.txt') }}" }`;
  const { files } = imported([UNGUARDED, task], more, [], true, "plays/site.yml");

  expect(files.paths).toContain("host-roles/app/files/beside-playbook/people/bo.txt");
  expect(loadDesired(files).diagnostics.filter(({ code }) => code === "unused-file")).toEqual([]);
});
