// Measures the wall time of importing a server with ten Compose projects.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { FleetRepository, fleetFile } from "../fleet/command-line.ts";
import { sh } from "../slow/compose/support/docker-node.ts";
import { startServersInUse } from "../slow/server-in-use/server-in-use.ts";
import { BENCH_TIMEOUT_MS, median, RUNS } from "./measured-fleet.ts";

const PROJECTS = `for number in $(seq 10); do
mkdir -p /srv/app$number/conf; cd /srv/app$number
for name in a b c; do echo "setting = $name" >conf/$name.conf; echo "PASSWORD_$name=password-$number-$name" >>.env; done
printf 'TZ=UTC\\nTOKEN=token-%s\\n' $number >app.env
cat >compose.yaml <<'END'
x-app: &app { image: "app:1.0", restart: always, network_mode: none, env_file: app.env, volumes: ["./conf:/conf:ro"] }
services: { web: *app, worker: *app, scheduler: *app }
END
docker compose up -d
done`;

test("time of importing ten projects", { timeout: BENCH_TIMEOUT_MS }, async () => {
  const fleet = await startServersInUse({ id: "bench-import", parts: ["docker"] });
  const keys = mkdtempSync(join(tmpdir(), "rollcall-keys-"));
  const [node] = fleet.nodes;
  const seconds: number[] = [];
  try {
    await sh(node, PROJECTS);
    for (let run = 0; run < RUNS; run++) {
      const repository = new FleetRepository(fleet);
      repository.write({ "roster/fleet.yaml": fleetFile() });
      await repository.rollcall("secret", "keygen", "--output", `${keys}/${run}`);
      const start = performance.now();
      const words = ["node", "import", node.address, "--port", `${node.port}`, "--scan", "--stacks"];
      const { stdout } = await repository.start("/dev/null", ...words).ended;
      seconds.push((performance.now() - start) / 1000);
      repository.remove();
      expect(stdout.match(/: imported as /g), stdout).toHaveLength(10);
    }
  } finally {
    rmSync(keys, { recursive: true });
    await fleet.stop();
  }
  console.log(`| Import of ten projects | ${median(seconds).toFixed(1)} s |`);
});
