import { expect, it } from "vitest";
import { skippedFileWarnings } from "../../support/desired/skipped-file-warnings.ts";

const file = (path: string, more: object = {}) => ({ type: "file", path, content: "x\n", ...more });

it.each([
  [
    file("/etc/sudoers.d/jo.doe"),
    "sudo will skip /etc/sudoers.d/jo.doe, because it reads only files whose names have no dot",
  ],
  [{ type: "line", path: "/etc/sudoers.d/jo.doe", line: "x" }, "sudo will skip"],
  [file("/etc/cron.d/backup", { content: "@daily root true" }), "ends with a newline"],
  [file("/etc/cron.daily/backup", { content: "#!/bin/sh\n" }), "that are executable"],
  [{ type: "link", path: "/etc/apache2/sites-enabled/shop", target: "../sites-available/shop" }, "end in .conf"],
  [file("/etc/systemd/system/app.service.d/override"), "systemd will skip"],
  [file("/usr/local/share/ca-certificates/office/ca.pem"), "end in .crt"],
  [file("/etc/systemd/network/wg0.netdev", { mode: "0600" }), "that its own account can read"],
  [file("/etc/systemd/ntp-units.d/chrony.conf"), "end in .list"],
  [file("/etc/netplan/50-lan.yml"), "end in .yaml"],
])("validate warns about %j", (resource, message) => {
  expect(skippedFileWarnings([resource])).toEqual([expect.stringContaining(message)]);
});

it.each([
  ["a file that must be absent", [{ type: "file", path: "/etc/sudoers.d/jo.doe", state: "absent" }]],
  ["a package's job that is turned off by its mode", [{ type: "file", path: "/etc/cron.daily/man-db", mode: "0644" }]],
  ["a package's job that is emptied", [file("/etc/cron.daily/man-db", { content: "" })]],
  ["a name that turns the file off", [file("/etc/nginx/conf.d/shop.conf.disabled"), file("/etc/sysctl.d/README.md")]],
  ["a list of time services", [file("/etc/systemd/ntp-units.d/chrony.list")]],
  ["a file in a subdirectory", [file("/etc/nginx/conf.d/parts/tls.inc")]],
  ["a mode that stays as it is", [file("/etc/cron.daily/backup", { content: "#!/bin/sh\n", preserve: ["mode"] })]],
  [
    "a file that another one includes",
    [file("/etc/nginx/conf.d/tls.inc"), file("/etc/nginx/conf.d/shop.conf", { content: "include conf.d/tls.inc;\n" })],
  ],
])("validate accepts %s", (_what, resources) => {
  expect(skippedFileWarnings(resources)).toEqual([]);
});
