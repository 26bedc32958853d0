import { expect, it } from "vitest";
import { EXIT_FUNCTIONS } from "../../../src/shell/services/judge-exits.ts";
import LIST_SERVICES from "../../../src/shell/services/list-services.sh";
import WATCH_SERVICES from "../../../src/shell/services/watch-services.sh";
import { Machine } from "../../support/embedded/machine/machine.ts";

it("an embedded node waits long enough to see a service crash", async () => {
  const machine = new Machine({ name: "web" }, 0);
  await machine.boot("ops");
  machine.node.crashing.set("app.service", { afterMs: 1500, says: "" });
  const { stdout } = await machine.run(`${LIST_SERVICES}
${WATCH_SERVICES}
${EXIT_FUNCTIONS}
printf '[Service]\\nExecStart=/bin/app\\n' >/etc/systemd/system/app.service
systemctl daemon-reload
systemctl start app.service
rc_manager=systemctl rc_relations=ConsistsOf rc_ran_before='' rc_watched='app.service own 0'
rc_is_patient=0 rc_least_centiseconds=500
rc_list_services() { rc_list=''; rc_list_units 0 app.service; }
rc_begin_watch
rc_stay_up 200 0
systemctl is-active app.service`);
  expect(stdout).toBe("failed\n");
});
