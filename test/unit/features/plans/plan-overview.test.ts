import { describe, expect, it } from "vitest";
import { renderOfferedPlan } from "../../../../src/features/github/comments/offered-plan.ts";
import { planComment } from "../../../../src/features/plans/comment/plan-comment.ts";
import { renderPlan } from "../../../../src/features/plans/terminal/render-plan.ts";
import type { PlanDocument } from "../../../../src/model/document/plan-document.ts";
import { FORGE_BODY_LIMIT } from "../../../../src/model/github/forge.ts";
import { PLAIN } from "../../../../src/output/text/colour.ts";
import { FRAME } from "../../../support/features/plans/plan-comment-story.ts";
import {
  appliedEverywhere,
  edited,
  type Files,
  planShop,
  SHOP,
  SHOP_CHANGES,
} from "../../../support/features/plans/shop-fleet.ts";

const WEB = "host-roles/web.yaml";
const ONE_LINE = { ...SHOP, ...SHOP_CHANGES["one-line"] };

const withResource = (resource: string, files = SHOP) => edited(WEB, /$/, `  - ${resource}\n`, files);
const download = (version: number) =>
  `{ type: download, path: /opt/tool, url: "https://example.org/tool-${version}", sha256: "${String(version).repeat(64)}" }`;
const parcel = (keys: string): Files => ({
  "parcels/job/parcel.yaml": `id: job\n${keys}`,
  "parcels/job/registration.yaml": "generation: 42\nby: octocat\nat: 2026-11-30\ntargets: [stg-01, web-01]\n",
});
const WITH_PROFILE = {
  ...SHOP,
  "roster/profiles/tool.yaml":
    "profile: tool\nruntime: { type: systemd, service: tool.service }\ninstall_target: /usr/local/bin/tool\nversion: { command: tool -v }\n",
  ...edited("roster/nodes/stg-01.yaml", /$/, "profiles: [tool]\n"),
  ...edited("roster/nodes/web-01.yaml", /$/, "profiles: [tool]\n"),
};
const UPGRADE = `kind: upgrade
profile: tool
source_version: [v1.4.1]
binary_name: tool
target_version: v1.5.0
target_url: https://releases.example.org/tool
target_checksum: sha256:${"a".repeat(64)}
`;

const unfolded = (document: PlanDocument, limit = FORGE_BODY_LIMIT) =>
  planComment(document, FRAME, limit).split("<details>")[0];

describe("the unfolded part of the plan comment", () => {
  it.each<[string, Files, string[], Files?]>([
    [
      "a package's old and new version",
      edited(WEB, "1.22.1-9", "1.24.0-1"),
      ["### Upgrades `nginx` on 4 nodes", "`package:nginx` version: `1.22.1-9` → `1.24.0-1`"],
    ],
    [
      "a download's old and new address",
      withResource(download(2)),
      ["url: `https://example.org/tool-1` → `https://example.org/tool-2`"],
      { ...SHOP, [WEB]: `${SHOP[WEB]}  - ${download(1)}\n` },
    ],
    [
      "an upgrade's old and new version",
      parcel(UPGRADE),
      ["### Upgrades `tool` and restarts `tool` on 2 nodes", "version: `v1.4.1` → `v1.5.0`"],
      WITH_PROFILE,
    ],
    [
      "a command by its id, with its text",
      withResource('{ type: command, id: warm-cache, run: "curl localhost/warm", creates: /run/warm }'),
      ["irreversible, runs 1 command\n", "- `command:warm-cache` as root: `curl localhost/warm`"],
    ],
    [
      "a changed validator as a new command",
      edited(WEB, "nginx -t", "nginx -t; id"),
      ["runs 1 new check\n", "- validate as root: `nginx -t; id`"],
    ],
    [
      "that a patch may reboot and has no rollback",
      parcel("title: Patches\nkind: patch\ntargets: [all]\nupdates: security\nreboot: if-needed\n"),
      ["may reboot, irreversible\n", "**Reboots** parcel `job`", "**No rollback**", "install security updates"],
    ],
    [
      "the schedule and the commands of a recurring parcel",
      parcel("title: Vacuum\ntargets: [all]\nrepeat: 0 4 * * 2\napply: vacuum\nverify: test -e /x\nrollback: undo\n"),
      ["**Recurs without further review** parcel `job`", "at `0 4 * * 2`", "- apply as root: `vacuum`"],
    ],
    [
      "the diff of an edit that a changed variable explains only in part",
      { ...SHOP_CHANGES.variable, ...edited("host-roles/api.yaml", "}}/shop", "}}/other") },
      ["It changes 7 files", "+database = postgres://shop@db2.shop.internal/other"],
    ],
  ])("names %s", async (_, change, texts, base = SHOP) => {
    const top = unfolded(await planShop(change, base));
    for (const text of texts) expect(top).toContain(text);
  });

  it("hides the values of a variable that looks like a password", async () => {
    const withPassword = (value: string) => ({
      "roster/fleet.yaml": `${SHOP["roster/fleet.yaml"]}  db_password: ${value}\n`,
    });
    const change = { ...SHOP_CHANGES["one-line"], ...withPassword("correct horse") };
    const document = await planShop(change, { ...SHOP, ...withPassword("hunter2") });
    expect(unfolded(document)).toContain("`db_password`: `<hidden>` → `<hidden>`");
    expect(JSON.stringify(document)).not.toMatch(/hunter2|correct horse/);
  });

  it("keeps a sudo rule in view, and every host key, when the comment is shortened as far as it goes", async () => {
    const document = await planShop(SHOP_CHANGES["new-service"]);
    const whole = planComment(document, FRAME, FORGE_BODY_LIMIT);
    const short = planComment(document, FRAME, whole.length - 2500);
    expect(short).toContain("Shortened to fit");
    expect(short.split("<details>")[0]).toContain("NOPASSWD: ALL");
    expect(short.match(/\*\*Host key\*\*/g)).toHaveLength(50);
  });

  it("keeps new nodes on one line even if their host keys exceed the room for trust changes", async () => {
    const document = await planShop(SHOP_CHANGES["new-service"]);
    const trust = document.trust.map((one) => (one.code === "host-key" ? { ...one, to: "k".repeat(1000) } : one));
    expect(unfolded({ ...document, trust })).toMatch(/NOPASSWD: ALL.*\n- \*\*50 new nodes.*\n.*nobody can review here/);
  });

  it("lists a rotated secret as a trust change if it also goes to a new file", async () => {
    const leak = edited(
      "host-roles/api.yaml",
      /$/,
      '  - { type: file, path: /srv/key, content: "{{ payment_key }}", template: true }\n',
    );
    const top = unfolded(await planShop({ ...SHOP_CHANGES["secret-rotation"], ...leak }));
    expect(top).toMatch(/\*\*Trust\*\*\n- \*\*Secret\*\*.*file:\/srv\/key/);
    expect(top).not.toContain("no logins changed");
  });

  it("joins three actions in the headline with a comma and one `and`", async () => {
    const change = {
      ...withResource("{ type: file, path: /etc/old, state: absent }", ONE_LINE),
      "host-roles/tools.yaml":
        "role: tools\nversion: 1\ndescription: Tools.\nresources: [{ type: package, name: jq }]\n",
    };
    for (const node of ["stg-01", "web-01", "web-02", "web-03"])
      Object.assign(change, edited(`roster/nodes/${node}.yaml`, /roles: \[/, "roles: [tools, "));
    expect(unfolded(await planShop(change))).toContain(
      "### May remove `file:/etc/old`, installs role `tools` and reloads `nginx` on 4 nodes",
    );
  });

  it("says that sshd restarts although the role asks for a reload, because the run restarts it", async () => {
    const settings = '{ type: file, id: tries, path: /etc/ssh/sshd_config.d/a.conf, content: "MaxAuthTries 5" }';
    const service = "{ type: systemd_unit, name: ssh.service, state: started, reload_on: [tries] }";
    const base = { ...SHOP, ...withResource(`${settings}\n  - ${service}`) };
    const document = await planShop(edited(WEB, "MaxAuthTries 5", "MaxAuthTries 4", base), base);
    expect(unfolded(document)).toContain("### Restarts `ssh` on 4 nodes");
    const text = renderPlan(document, PLAIN).replace(/\s+/g, " ");
    expect(text).toContain("sshd restarts at once, and open sessions survive");
    expect(text).not.toMatch(/reloads|to reload/);
  });

  it("does not speak of the merge when it offers the plan of a merged change", async () => {
    const document = await planShop(SHOP_CHANGES["one-line"]);
    const text = renderOfferedPlan({ commit: "a".repeat(40), fingerprint: "", at: "", document }, null, 60_000);
    expect(text).toContain("**After `/rollcall accept`:** staging");
    expect(text).not.toMatch(/before the merge|On merge/);
  });
});

describe("a plan while another change waits in staging", () => {
  /** Staging has the one-line change, and production does not. */
  function afterStaging() {
    const [before, after] = [appliedEverywhere(SHOP), appliedEverywhere(ONE_LINE)];
    const staged = <Value>(all: ReadonlyMap<string, Value>, newer: ReadonlyMap<string, Value>) =>
      new Map([...all, ["stg-01", newer.get("stg-01")]]);
    return { ...before, states: staged(before.states, after.states), reports: staged(before.reports, after.reports) };
  }

  it("leaves the waiting role out of the headline, the stages and the totals", async () => {
    const document = await planShop(SHOP_CHANGES.variable, ONE_LINE, afterStaging());
    expect(document.units.filter(({ unrelated }) => unrelated).map(({ unit }) => unit)).toEqual(["role:web"]);
    const [own, backlog] = unfolded(document).split("**Not now:** ");
    expect(own).not.toMatch(/web|nginx/);
    expect(backlog.trim()).toBe("role `web` on `web-01 web-02 web-03`: production waits for approval.");
    expect(renderPlan(document, PLAIN)).toMatch(
      /8 units on 5 of 8 nodes.*Not now\n {2}role web on web-01 web-02 web-03: production waits/s,
    );
  });

  it("counts another change that the merge run would apply", async () => {
    const base = { ...SHOP, ...SHOP_CHANGES["removed-administrator"] };
    const top = unfolded(await planShop(SHOP_CHANGES["one-line"], base, appliedEverywhere(SHOP)));
    expect(top).toContain("**Due anyway:** role `host` on `stg-01`");
  });

  it("warns of the earlier change in the same role, and shows only its own diff as this change", async () => {
    const document = await planShop(edited(WEB, "listen 80", "listen 8080", ONE_LINE), ONE_LINE, afterStaging());
    expect(unfolded(document)).toContain(
      "also releases an earlier change (role `web`), which has not reached production",
    );
    const [own, released] = unfolded(document).split("#### This merge releases");
    expect(own).toContain("+    listen 8080;");
    expect(own).not.toContain("25m");
    expect(released).toMatch(/^ earlier work: role `web` on `web-01 web-02 web-03`, when the stage opens/);
  });
});
