import { expect, it } from "vitest";
import { loadDesired } from "../../../src/desired/load-desired.ts";
import { node, textFiles } from "../../support/desired/text-files.ts";

function load(keys: object) {
  const resources = [{ type: "backup", repository: "/mnt/usb", password: { secret_ref: "env:KEY" }, ...keys }];
  const { state, diagnostics } = loadDesired(
    textFiles({
      "roster/fleet.yaml": "version: 3\ngeneration: 1\nsecrets: { env: [KEY] }\n",
      "roster/nodes/n1.yaml": node("n1"),
      "host-roles/host.yaml": JSON.stringify({ role: "host", version: 1, description: "Backups.", resources }),
    }),
  );
  const problems = diagnostics.filter(({ code }) => code === "invalid-value" || code === "lost-at-boot");
  return {
    specs: state?.roles.get("host").resources.map(({ spec }) => spec),
    text: problems.map(({ message, hint }) => `${message} ${hint}`).join("\n"),
  };
}

it.each([
  [{ retention: "4w" }, { retention: "28d" }],
  [{ retention: "1y2w" }, { retention: "379d" }],
  [{ schedule: "daily" }, { schedule: "02:30" }],
  [{ schedule: "3:05" }, { schedule: "03:05" }],
])("%j means %j", (written, meant) => {
  expect(load(written)).toEqual({ specs: [...load(meant).specs], text: "" });
});

it.each([
  ...["s3:s3.example.org/bucket", "b2:bucket", "b2:bucket:a/b", "gs:bucket:/", "azure:box", "swift:box:/a"],
  ...[
    "sftp:me@host:",
    "sftp://me@[::1]:2222//srv",
    "rest:https://host/",
    "rclone:remote:",
    "/tmpdisk",
    "local:/mnt/usb",
  ],
])("%s is a repository", (repository) => {
  expect(load({ repository }).text).toBe("");
});

it.each([
  [{ retention: "1m15d" }, "m means minutes"],
  [{ repository: "https://host/bucket" }, "restic has no backend https"],
  [{ repository: "b2:bucket/path" }, "b2:BUCKET:PATH"],
  [{ repository: "sftp:me@host/path" }, "sftp:USER@HOST:PATH"],
  [{ repository: "sftp:host:~/backups" }, "without ~"],
  [{ repository: "rest:host:8000" }, "rest:https://"],
  [{ repository: "rclone:remote" }, "rclone:REMOTE:PATH"],
  [{ repository: "/tmp/restic" }, "the system deletes files"],
  [{ repository: "sftp:me@host:/var/tmp" }, "is in /var/tmp"],
  [{ repository: "local:backups" }, "absolute path"],
])("%j is reported, and a fleet that has merged it still loads", (keys, advice) => {
  expect(load(keys)).toEqual({ specs: expect.any(Array), text: expect.stringContaining(advice) });
});

it.each([
  ["6m", "180d for six months"],
  ["30", "30d, 8w or 1y"],
])("a retention of %s is refused with an example in days", (retention, advice) => {
  expect(load({ retention })).toEqual({ specs: undefined, text: expect.stringContaining(advice) });
});
