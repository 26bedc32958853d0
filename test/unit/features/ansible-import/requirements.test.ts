import { expect, it } from "vitest";
import { loadDesired } from "../../../../src/desired/load-desired.ts";
import { readVendorFile } from "../../../../src/desired/vendor/vendor-file.ts";
import { vendoredStatus } from "../../../../src/desired/vendor/vendored-content.ts";
import { renderPlaybookImport } from "../../../../src/features/ansible-import/report/imported-playbooks.ts";
import { PLAIN } from "../../../../src/output/text/colour.ts";
import { imported } from "./imported.ts";

const REQUIREMENTS = {
  "requirements.yml": `roles:
  - { name: app, src: "https://git.example.org/ansible-app", scm: git, version: 1.10 }
  - git+https://git.example.org/ntp.git,v2,time
  - { src: "git@git.example.org:ops/dns.git" }
  - { name: geerlingguy.nginx, version: 3.2.0 }
  - { name: private, src: "git+https://me:s3cret@git.example.org/private.git" }
  - { name: packed, src: "https://github.com/example/packed/archive/main.tar.gz" }
collections: [community.general]
`,
  "roles/requirements.yml": "- { include: more.yml }\n",
  "more.yml": "- { src: https://github.com/example/extra }\n- { include: more.yml }\n",
};

it("records the git sources of requirements.yml, and lists the others", () => {
  const result = imported(["mysql_db: { name: shop }"], REQUIREMENTS, [], true);
  const { entries } = readVendorFile(result.files);
  expect(
    entries.map((entry) => [entry.name, entry.record.source, entry.record.ref, vendoredStatus(entry, result.files)]),
  ).toEqual([
    ["host-roles/app/files/app", "https://git.example.org/ansible-app", "1.10", "unchanged"],
    ["host-roles/dns/files/dns", "git@git.example.org:ops/dns.git", undefined, "not-fetched"],
    ["host-roles/extra/files/extra", "https://github.com/example/extra", undefined, "not-fetched"],
    ["host-roles/time/files/time", "https://git.example.org/ntp.git", "v2", "not-fetched"],
  ]);
  expect(loadDesired(result.files).diagnostics.filter(({ file }) => file === "roster/vendor.yaml")).toEqual([]);
  const text = renderPlaybookImport(result, [], PLAIN);
  expect(text).toMatch(
    /not recorded:\n.*:5: geerlingguy.nginx 3.2.0.*\n.*private.*\n.*packed.*\n.*community.general: a collection/,
  );
  expect(text + result.text).not.toContain("s3cret");
  expect(result.repeated().writes).toEqual([]);
});

it("finds requirements beside a playbook and in the directories above it", () => {
  const project = {
    "ansible/plays/main.yml": "- { hosts: web, become: yes, tasks: [{ apt: { name: curl } }] }",
    "ansible/plays/roles/requirements.yml": "- git+https://git.example.org/dns.git\n",
    "ansible/requirements.yml": "- { include: more.yml }\n",
    "ansible/more.yml": "- git+https://git.example.org/ntp.git\n",
  };
  const { files } = imported([], project, [], false, "ansible/plays/main.yml");
  expect(readVendorFile(files).entries.map(({ name }) => name)).toEqual([
    "host-roles/dns/files/dns",
    "host-roles/ntp/files/ntp",
  ]);
});

it("does not bridge a role above 64 MiB", () => {
  const { outcomes } = imported(
    ["mysql_db: { name: shop }", "script: big"],
    { "roles/app/files/big": "\0".repeat(65 * 2 ** 20) },
    [],
    true,
  );
  expect(outcomes).toMatchObject([
    { status: "left-over", reason: "site.yml:1: the Ansible role has more than 64 MiB" },
  ]);
});
