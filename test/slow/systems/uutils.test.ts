import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { catalogueContract } from "../../fleet/resources/catalogue-contract.ts";
import type { RoleFleet } from "../../fleet/role-fleet.ts";
import { sshd, startSystem } from "./system.ts";

let host: RoleFleet;

describe("Debian 13 with uutils, sudo-rs and ssh.socket", () => {
  beforeAll(async () => {
    host = await startSystem("uutils", "ubuntu_like");
  });
  afterAll(() => host?.fleet.stop());

  catalogueContract(() => host);

  it("sshd survives a reload, and lockouts are rolled back", async () => {
    await host.applies([
      { ...sshd("MaxAuthTries 5\n"), reloads: ["ssh.service"] },
      { type: "systemd_unit", name: "ssh.service", state: "started" },
    ]);
    await host.fails([sshd("AllowUsers ana\n")], "n1 rolled-back");
    const { repository } = host.fleet;
    repository.write({ "roster/fleet.yaml": repository.read("roster/fleet.yaml").replace("60s", "5s") });
    await host.fails(
      [{ type: "file", path: "/etc/sudoers-rs", content: "root ALL=(ALL) ALL\n", mode: "0440" }],
      "n1 rolled-back",
    );
    expect(await host.node.ssh("sudo -n true")).toMatchObject({ code: 0 });
  });

  it("a signed repository needs its key", async () => {
    const keys = await host.sh(`set -e; export GNUPGHOME=$(mktemp -d); cp -r /srv/apt /srv/signed; cd /srv/signed
for name in vendor other; do gpg -q --batch --passphrase '' --quick-gen-key $name ed25519; gpg -a --export $name; echo @; done
printf 'Date: %s\\nSHA256:\\n %s %s Packages\\n' "$(date -Ru)" $(sha256sum <Packages | cut -c-64) $(wc -c <Packages) | gpg -u vendor --clearsign >InRelease
gpgconf --kill all`);
    const [right, wrong] = keys.split("@");
    const repository = { type: "package_repository", name: "signed", url: "file:/srv/signed", suites: ["./"] };
    await host.fails([{ ...repository, key: wrong }], /rolled-back.*not signed/);
    await host.applies([{ ...repository, key: right }]);
    expect(await host.sh("apt-cache policy demo-tool")).toContain("/srv/signed");
  });

  it("ufw rules that close port 22 are loaded and rolled back", async () => {
    await host.sh(`set -e; sed -i 's/^IPV6=.*/IPV6=no/; s/^IPT_SYSCTL=/#&/' /etc/default/ufw
ufw logging off; ufw default reject; ufw allow 22/tcp; ufw --force enable`);
    await host.fails(
      [{ type: "line", path: "/etc/ufw/user.rules", match: "--dport 22 ", state: "absent" }],
      "n1 rolled-back",
    );
    expect(await host.node.ssh("sudo -n ufw status")).toMatchObject({ stdout: expect.stringContaining("22/tcp") });
  });
});
