import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { installNodejs } from "../../fleet/install-nodejs.ts";
import { withRepository } from "../../fleet/parcels/apt-repository.ts";
import { isDeep } from "../../tiers.ts";
import { FailingHost, SITE, shop } from "./failing-host.ts";

let host: FailingHost;
const served = () => host.sh(`curl -fsS ${SITE}`);
const STORED = { PASSWORD: { secret_ref: "age:password" } };
const GIVEN = { PASSWORD: { secret_ref: "env:PASSWORD" } };

async function release(code: number, role: object): Promise<string> {
  host.merge({ shop: role });
  return host.run(code, "reconcile");
}

beforeAll(async () => {
  host = await FailingHost.withServices("failing-services");
  await host.setSecret("password", "stored-password-1");
  await release(0, shop("good", { vars: STORED }));
});
afterAll(() => host?.stop());

test("a service that crashes at start is rolled back after a few crashes, and its cause is shown and saved", async () => {
  await host.setSecret("password", "stored-password-2");
  const result = await release(1, shop("crash", { vars: STORED }));
  expect(result).toContain("KeyError: 'SESSION_KEY is not set, and the password is ***'");
  expect(await served()).toBe("good");
  // The whole timeout would allow about fifty starts.
  expect(await host.starts("crash")).toBeLessThan(10);
  const logs = await host.followLogs(result);
  expect(logs).toMatch(/shop.service \| Traceback .*in load_more .*KeyError: 'SESSION_KEY/);
  expect(result + logs).not.toContain("stored-password");
  expect(await host.sh("stat -c %a /var/lib/rollcall/failures/1 /var/lib/rollcall/failures/1/* | uniq")).toBe(
    "700\n600",
  );
});

if (isDeep) {
  describe("a service that is still starting", () => {
    test("may crash twice", async () => {
      await release(0, shop("stumbles"));
      await host.run(0, "audit");
    });

    test("may take 45 seconds", () => release(0, shop("slow")));

    test("may keep crashing within a health_timeout that is set", async () => {
      await release(0, shop("struggles", { rollout: { health_timeout: "60s" } }));
      expect(await host.starts("struggles")).toBe(8);
    });

    const database = (version: number) => ({
      resources: [
        {
          type: "file",
          id: "db",
          path: "/etc/systemd/system/db.service",
          content: `# ${version}\n[Service]\nRuntimeDirectory=db\nExecStart=/bin/sh -c 'sleep 12; touch /run/db/ready; exec sleep infinity'\n`,
        },
        { type: "systemd_unit", name: "db.service", state: "started", restart_on: ["db"] },
      ],
    });

    test("may exit until the database of an earlier role answers", async () => {
      host.merge({ db: database(1), shop: shop("needs-db", { rollout: { after: ["role:db"] } }) });
      await host.run(0, "reconcile");
      host.merge({ db: database(2), shop: shop("needs-db-2", { rollout: { after: ["role:db"] } }) });
      await host.run(0, "reconcile");
      expect(await host.starts("needs-db-2")).toBeGreaterThan(3);
      await host.run(0, "audit");
    });

    test("may do so although it reports its readiness to systemd", async () => {
      await host.sh(
        "echo 'test -e /run/db/ready && systemd-notify --ready && exec python3 /srv/shop.py' >/srv/notify.sh",
      );
      const unit = "Type=notify\nNotifyAccess=all\nRestart=always\nRestartSec=1";
      const options = { program: "/bin/sh /srv/notify.sh", unit, rollout: { after: ["role:db"] } };
      host.merge({ db: database(3), shop: shop("notifies", options) });
      await host.run(0, "reconcile");
      expect(await served()).toBe("notifies");
    });
  });

  describe("a failure", () => {
    beforeAll(() => release(0, shop("good", { vars: STORED })));

    test("by a clean exit ends the wait too", async () => {
      const program = "/bin/echo usage: shop [options]";
      await release(1, shop("good", { program, unit: "Restart=on-failure", rollout: { health_timeout: "30m" } }));
      expect(await served()).toBe("good");
    });

    test("saves the file to which the service logs", async () => {
      const result = await release(1, shop("crash", { unit: "StandardError=append:%L/%N.log" }));
      expect(await host.followLogs(result)).toContain("/var/log/shop.log | KeyError: 'SESSION_KEY is not set");
    });

    test("of a required unit is quoted", async () => {
      const prepare = "[Service]\\nType=oneshot\\nExecStart=/bin/ls /srv/no-volume\\n";
      await host.sh(`printf '${prepare}' >/etc/systemd/system/prepare.service`);
      const result = await release(
        1,
        shop("good", { unit: "[Unit]\nRequires=prepare.service\nAfter=prepare.service" }),
      );
      expect(result).toMatch(/without prepare.service, which has failed.*no-volume/);
      expect(await served()).toBe("good");
      await host.sh("systemctl reset-failed prepare");
    });

    test("that fills the disk is rolled back, and no earlier failure passes for it", async () => {
      const state = "/var/lib/rollcall";
      await host.sh(
        `cp -a ${state} /srv/state && mount -t tmpfs -o size=32m,mode=700 none ${state} && cp -a /srv/state/. ${state}`,
      );
      await host.sh(`echo '[ -e ${state}/big ] || cat /dev/zero >${state}/big; exit 1' >/srv/fill.sh`);
      await release(1, shop("good", { program: "/bin/sh /srv/fill.sh" }));
      expect(await served()).toBe("good");
      expect(await host.run(1, "logs", "role:shop", "--failed")).toContain("a full disk saves none");
      await host.sh(`rm -r ${state}/big /srv/state && cp -a ${state} /srv/state && umount ${state}`);
      await host.sh(`rm -r ${state} && mv /srv/state ${state}`);
    });

    test("ends the wait as soon as systemd gives up, whatever the timeout", async () => {
      const result = await release(1, shop("crash", { unit: "Restart=no", rollout: { health_timeout: "30m" } }));
      expect(result).toContain("KeyError: 'SESSION_KEY is not set");
      expect(await served()).toBe("good");
    });

    test("of Node.js quotes the error, and not the last frames", async () => {
      installNodejs(host.node);
      await host.sh(`echo 'require("payments")' >/srv/shop.js`);
      const result = await release(1, shop("good", { program: "/usr/local/bin/node /srv/shop.js" }));
      expect(result).toContain("ends with: Error: Cannot find module 'payments'");
    });

    test("of a health check, a validator or a command saves all of its output", async () => {
      const failing = "MODE=crash python3 /srv/shop.py";
      const base = shop("good", { vars: STORED }) as { resources: object[] };
      const roles = [
        { ...base, health: [failing], rollout: { health_timeout: "1s" } },
        {
          ...base,
          resources: [...base.resources, { type: "file", path: "/etc/x", content: "x", validate: `${failing} %s` }],
        },
        {
          ...base,
          resources: [...base.resources, { type: "command", id: "migrate", run: failing, creates: "/srv/x" }],
        },
      ];
      for (const role of roles) {
        const result = await release(1, role);
        expect(result).toContain("KeyError: 'SESSION_KEY is not set");
        expect(await host.followLogs(result)).toMatch(/\| Traceback .*in load_more .*KeyError: 'SESSION_KEY/);
      }
    });

    test("of a package's script saves apt's output", async () => {
      const script = "printf '#!/bin/sh\\\\nMODE=crash python3 /srv/shop.py\\\\n' >DEBIAN/postinst";
      await withRepository(host.node, `release own plugin 1 '' "${script}"; use_suites own`);
      const base = shop("good", { vars: STORED }) as { resources: object[] };
      const result = await release(1, { ...base, resources: [{ type: "package", name: "plugin" }, ...base.resources] });
      expect(await host.followLogs(result)).toMatch(/\| Traceback .*KeyError: 'SESSION_KEY/);
    });

    test("leaves the last five on the node", async () => {
      expect((await host.sh("ls /var/lib/rollcall/failures")).split("\n")).toHaveLength(5);
    });

    test("with an endless log is rolled back, and saves a fixed amount", async () => {
      await host.sh(`echo 'yes "$(printf %40000d 1)" & sleep 0.5; exit 1' >/srv/noisy.sh`);
      await release(1, shop("good", { program: "/bin/sh /srv/noisy.sh" }));
      expect(await served()).toBe("good");
      expect(Number(await host.sh("du -sk /var/lib/rollcall/failures | cut -f1"))).toBeLessThan(1000);
    });

    test("is rolled back although no log can be saved", async () => {
      await host.sh("mount -t tmpfs -o size=4k none /var/lib/rollcall/failures");
      await release(1, shop("crash", { vars: STORED }));
      expect(await served()).toBe("good");
      await host.sh("umount /var/lib/rollcall/failures");
    });

    test("is shown after the role has dropped a stored secret", async () => {
      await release(0, shop("good"));
      expect(await release(1, shop("crash"))).toContain("KeyError: 'SESSION_KEY is not set");
    });

    test("during the rotation of a given secret is withheld, and its command shows it with a warning", async () => {
      await release(0, shop("good", { vars: GIVEN }));
      host.environment.PASSWORD = "second-password";
      const result = await release(1, shop("crash", { vars: GIVEN }));
      expect(result).toMatch(/output withheld.*its output: rollcall logs role:shop n1 --failed/);
      const logs = await host.followLogs(result);
      expect(logs).toContain("earlier values of these secrets cannot be masked: env:PASSWORD");
      expect(logs).toContain("KeyError: 'SESSION_KEY is not set, and the password is ***'");
    });
  });

  test("a password that two roles share changes in both, without a wait in between", async () => {
    const db = {
      resources: [{ type: "file", path: "/etc/db.password", content: { secret_ref: "env:PASSWORD" }, mode: "0600" }],
    };
    host.merge({ db, shop: shop("good", { vars: GIVEN, rollout: { after: ["role:db"], health_timeout: "30m" } }) });
    await host.run(0, "reconcile");
    host.environment.PASSWORD = "third-password";
    expect(await host.run(0, "reconcile")).toContain("applied together with role:shop");
    expect(await served()).toBe("good");
  });

  describe("a failure in another role", () => {
    test("seconds after a reload is found without a health check", async () => {
      const script = 'trap "grep -q good /etc/worker.conf || { sleep 3; echo Worker failed to boot; exit 3; }" HUP';
      await host.sh(`echo '${script}; while :; do sleep 0.2; done' >/srv/worker.sh`);
      const content = "[Service]\nExecStart=/bin/sh /srv/worker.sh\nExecReload=/bin/kill -HUP $MAINPID\n";
      const worker = (setting: string) => ({
        rollout: { health_wait: "10s" },
        resources: [
          { type: "file", path: "/etc/systemd/system/worker.service", content },
          { type: "file", path: "/etc/worker.conf", content: setting, reloads: ["worker.service"] },
          { type: "systemd_unit", name: "worker.service", state: "started" },
        ],
      });
      host.merge({ worker: worker("good") });
      await host.run(0, "reconcile");
      host.merge({ worker: worker("wrong") });
      expect(await host.run(1, "reconcile")).toMatch(/rolled-back.*Worker failed to boot/);
      expect(await host.sh("systemctl is-active worker; cat /etc/worker.conf")).toBe("active\ngood");
      host.merge({ worker: worker("good") });
    });

    test("of an init script's daemon is found, although the script stays active", async () => {
      const start = '. /etc/default/legacy; sh -c "$DAEMON" &';
      await host.sh(`printf '%s\\n' '#!/bin/sh' 'case $1 in start) ${start} ;; stop) pkill -f "sleep 7777" ;; esac; :' \\
        >/etc/init.d/legacy; chmod +x /etc/init.d/legacy; systemctl daemon-reload`);
      const legacy = (DAEMON: string, rollout = {}) => ({
        rollout,
        resources: [
          { type: "env", path: "/etc/default/legacy", vars: { DAEMON }, restarts: ["legacy.service"] },
          { type: "systemd_unit", name: "legacy.service", state: "started" },
        ],
      });
      // A script that has no daemon is no failure.
      for (const daemon of ["true", ":", "exec sleep 7777"]) {
        host.merge({ legacy: legacy(daemon) });
        expect((await host.run(0, "reconcile")).includes("give its role a health check")).toBe(
          daemon.includes("sleep"),
        );
      }
      for (const delay of [0, 2]) {
        host.merge({ legacy: legacy(`sleep ${delay}; echo no such pool`, { health_wait: "8s" }) });
        const result = await host.run(1, "reconcile");
        expect(result).toMatch(/rolled-back.*legacy.service did not stay up: it is still active, but its daemon/);
        expect(await host.sh("systemctl show --value -p SubState legacy")).toBe("running");
        expect(await host.followLogs(result)).toContain("no such pool");
      }
      host.merge({ legacy: legacy("exec sleep 7777") });
    });

    test("takes back the boot links of a new init script, which a good change keeps", async () => {
      const header =
        "### BEGIN INIT INFO\n# Provides: ticker\n# Required-Start:\n# Required-Stop:\n# Default-Start: 2 3 4 5\n# Default-Stop: 0 1 6\n### END INIT INFO";
      const ticker = (edition: number, enabled: boolean, health: string[] = []) => ({
        health,
        rollout: { health_timeout: "1s" },
        resources: [
          { type: "file", path: "/etc/init.d/ticker", mode: "0755", content: `#!/bin/sh\n${header}\n# ${edition}\n` },
          { type: "systemd_unit", name: "ticker.service", state: "started", enabled },
        ],
      });
      const links = () => host.sh("find /etc/rc3.d -name '*ticker' -printf %f");
      host.merge({ ticker: ticker(1, true, ["test -e /nowhere"]) });
      expect(await host.run(1, "reconcile")).toContain("rolled-back");
      expect(await links()).not.toMatch(/^S/);
      for (const [edition, enabled] of [true, true, false].entries()) {
        host.merge({ ticker: ticker(edition, enabled) });
        await host.run(0, "reconcile");
        expect(await links()).toMatch(enabled ? /^S/ : /^K/);
      }
    });
  });
}
