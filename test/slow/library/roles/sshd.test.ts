// The tests depend on their order.

import { expect, it } from "vitest";
import { AdoptedServer, loadEdited } from "../adopted-server.ts";

const server = new AdoptedServer("lib-sshd", ["accounts", "ssh"]);
server.roles = ["sshd"];
const FILE = "/etc/ssh/sshd_config.d/00-rollcall.conf";
const LISTENING = "ss -Hltn | awk '{ print $4 }' | sort | xargs";
const METHODS = "ssh -o BatchMode=yes -o StrictHostKeyChecking=no asks@127.0.0.1 2>&1 | grep -o '(publickey.*)'";

it("a password that is a second factor is not turned off", async () => {
  const other = "/etc/ssh/sshd_config.d/admin.conf";
  await server.sh(
    `printf 'PasswordAuthentication yes\\nMatch User admin\\nAuthenticationMethods publickey,password\\n' >${other}`,
  );
  await server.followsRefusal("a password as a second factor");
  expect(server.vars).toEqual({ sshd_settings: { PasswordAuthentication: "yes" } });
  await server.sh(`rm ${other}`);
  server.vars = {};
});

it("a stricter rule for root, and an account that has only a password, are carried over", async () => {
  await server.sh(`install -D -m 644 /etc/ssh/fleet_authorized_keys /home/ops/.ssh/authorized_keys
sed -i 's/^Include .*/PermitRootLogin no/' /etc/ssh/sshd_config
echo 'HostKey /etc/ssh/ssh_host_ed25519_key' >/etc/ssh/sshd_config.d/fleet.conf`);
  await server.followsRefusal("does not read sshd_config.d");
  await server.followsRefusal("restricts logins of root");
  await server.followsRefusal("a password and no key: asks.");
  await server.applies();
  expect(await server.sh(`sshd -T | grep permitrootlogin; ${METHODS}`)).toBe(
    "permitrootlogin no\n(publickey,password)",
  );
});

it.each([
  [{ AllowGroups: "docker" }, "AllowGroups would lock out ops"],
  [{ AllowUsers: ["admin", "deploy@*"] }, "AllowUsers would lock out ops"],
  [{ DenyUsers: "o?s" }, "DenyUsers would lock out ops"],
  [{ DenyGroups: "games ops" }, "DenyGroups would lock out ops"],
])("%j is refused", (settings, message) => server.followsRefusal(message, { sshd_settings: settings }));

it("lists that admit rollcall's account apply, also if another file has that entry", async () => {
  const other = "/etc/ssh/sshd_config.d/groups.conf";
  await server.sh(`echo AllowGroups ops >${other}`);
  await server.applies({ sshd_settings: { AllowUsers: "admin op*@*", AllowGroups: "docker", DenyUsers: "ops@::2" } });
  await server.followsRefusal("AllowUsers would lock out ops", { sshd_settings: { AllowUsers: "admin" } });
  await server.sh(`rm ${other}`);
  await server.applies({ sshd_settings: {} });
});

it("logins of root are not turned off while rollcall uses them", async () => {
  await server.sh("install -D -m 644 /etc/ssh/fleet_authorized_keys /root/.ssh/authorized_keys");
  server.user = "root";
  await server.followsRefusal("would lock out root", { sshd_settings: { PermitRootLogin: false } });
  server.user = "ops";
  await server.applies();
});

it("PAM is turned off only when the keys of accounts without a password keep working", async () => {
  await server.sh(`ssh-keygen -q -t ed25519 -N '' -f /root/key
install -D -m 644 /root/key.pub /home/admin/.ssh/authorized_keys; usermod -L uploads`);
  await server.followsRefusal("never had a password", { sshd_settings: { UsePAM: false } });
  await server.applies();
  const login = "ssh -i /root/key -o BatchMode=yes -o StrictHostKeyChecking=no admin@127.0.0.1 whoami";
  expect(await server.sh(`sshd -T | grep usepam; ${login}; grep -c '^uploads:![$]' /etc/shadow`)).toBe(
    "usepam no\nadmin\n1",
  );
});

it("the socket follows ListenAddress, and returns to its own port without it", async () => {
  const before = await server.sh(LISTENING);
  await server.applies({ sshd_settings: { ListenAddress: ["0.0.0.0", "127.0.0.1:2200", "::1"] } });
  expect(await server.sh(LISTENING)).toBe("0.0.0.0:22 127.0.0.1:2200 [::1]:22");
  await server.applies({ sshd_settings: {} });
  expect(await server.sh(LISTENING)).toBe(before);
});

it.each(["a later", "the first"])("the socket returns to its addresses when %s apply is rolled back", async (which) => {
  const decided = { PermitRootLogin: "no", PasswordAuthentication: "no" };
  if (which === "the first")
    await server.forget(
      "/etc/ssh/sshd_config.d/00-rollcall.conf /etc/systemd/system/ssh.socket.d/rollcall.conf /usr/local/bin/sshd-settings",
    );
  const before = await server.sh(LISTENING);
  const { text } = await server.apply({
    sshd_settings: { ListenAddress: ["0.0.0.0", "127.0.0.1:2200"], AllowUsers: "ops@192.0.2.1", ...decided },
  });
  expect(text, text).toMatch(/rolled-back.*new connections to the node fail/);
  expect(await server.sh(LISTENING)).toBe(before);
  await server.applies({ sshd_settings: decided });
});

it("after a boot with the socket, the node is reachable and as declared", async () => {
  await server.node.kill();
  await server.node.start();
  expect(await server.rollcall("check")).toMatchObject({ code: 0 });
});

it("an sshd that still accepts passwords is repaired", () =>
  server.repairs(
    loadEdited(FILE, "/^Password/s/no/yes/", `systemctl restart ssh; ${METHODS}`),
    "has not read",
    METHODS,
  ));

it("without the socket, a missing port is repaired, and a port from another file is named", async () => {
  await server.sh("systemctl -q disable --now ssh.socket ssh; systemctl -q enable --now ssh");
  await server.applies({ sshd_settings: { Port: [22, 2222] } });
  await server.repairs(loadEdited(FILE, "/2222/d", "systemctl restart ssh"), "listens on *:22, not", LISTENING);
  const other = "/etc/ssh/sshd_config.d/old.conf";
  await server.namesCause(
    `echo Port 2200 >${other}; systemctl restart ssh`,
    "old.conf:1 adds Port 2200",
    `rm ${other}`,
  );
  expect(await server.sh(LISTENING)).not.toContain("2200");
});

it("a repair restarts an sshd that has used up its start limit", async () => {
  await server.sh(`mkdir -p /etc/systemd/system/ssh.service.d
printf '[Unit]\\nStartLimitIntervalSec=1h\\nStartLimitBurst=1\\n' >/etc/systemd/system/ssh.service.d/limit.conf
systemctl daemon-reload; systemctl reset-failed ssh`);
  await server.repairs(loadEdited(FILE, "/2222/d", "systemctl restart ssh"), "listens on *:22, not", LISTENING);
});
