import { afterAll, beforeAll, expect, it } from "vitest";
import { FleetRepository, fleetFile } from "../../fleet/command-line.ts";
import { type ComposeFleet, startComposeFleet } from "./support/compose-fleet.ts";
import { sh, useCompose } from "./support/docker-node.ts";
import { logIn, REGISTRY } from "./support/registry.ts";

const ONE_LINE = [
  "postgres://h/db?x=1&y=2",
  "a$b",
  "$$",
  "`id`",
  "it's",
  "a\\",
  '"q"',
  " a #b ",
  "",
  "é\t",
  "'\\$\\\\$n\\n",
];
const SECRET = "s'e$c`r\\et";
const QUADLET = "/etc/containers/systemd/api.container";

let fleet: ComposeFleet;
let repository: FleetRepository;
let version = 0;

const onNode = (script: string): Promise<string> => sh(fleet.nodes[0], script);

async function rollOut(resources: readonly object[]) {
  version += 1;
  repository.writeFleet({ host: JSON.stringify({ role: "host", version, description: "Containers.", resources }) });
  repository.write({ "roster/fleet.yaml": fleetFile(version).replace(" 10s", " 20s") });
  repository.commit();
  return repository.rollcall("reconcile");
}

beforeAll(async () => {
  fleet = await startComposeFleet("plain-containers", 1);
  repository = new FleetRepository(fleet, { T: SECRET });
  await Promise.all([logIn(fleet.nodes[0]), ...["1", "2"].map((tag) => fleet.registry.pushApp(tag))]);
});
afterAll(async () => {
  repository?.remove();
  await fleet?.stop();
});

it("Compose 2 and 5, Docker and Podman give a container exactly the values of an env file in their format", async () => {
  const named = (values: readonly string[]) => Object.fromEntries(values.map((value, index) => [`V${index}`, value]));
  const [raw, compose] = [named(ONE_LINE), named([...ONE_LINE, "a\r\nb\n"])];
  const interpolated = Object.keys(compose).map((name) => `${name}=\${${name}}`);
  const service = { image: `${REGISTRY}/app:1`, network_mode: "none" };
  const services = {
    file: { ...service, env_file: ".env" },
    text: { ...service, environment: [...interpolated, "S=$S"] },
  };
  const S = { secret_ref: "env:T" };
  const result = await rollOut([
    { type: "env", path: "/srv/.env", format: "compose", vars: { ...compose, S } },
    { type: "env", path: "/srv/raw", format: "raw", vars: { ...raw, S } },
    { type: "file", path: "/srv/compose.yaml", content: JSON.stringify({ services }) },
  ]);
  expect(result, result.stdout + result.stderr).toMatchObject({ code: 0 });

  const expectValues = async (command: string, vars: object): Promise<void> => {
    const environment = (await onNode(`cd /srv; ${command} cat /proc/self/environ`)).split("\0");
    const expected = Object.entries({ ...vars, S: SECRET }).map((entry) => entry.join("="));
    expect(environment, command).toEqual(expect.arrayContaining(expected));
  };
  for (const engine of ["docker", "podman"])
    await expectValues(`${engine} run --network none --env-file raw ${service.image}`, raw);
  for (const name of ["file", "text"]) await expectValues(`docker compose run -T ${name}`, compose);
  await useCompose(fleet.nodes[0], "5.5.1");
  for (const name of ["file", "text"]) await expectValues(`docker compose run -T ${name}`, compose);
});

const quadlet = (tag: string, more = "") => [
  {
    type: "file",
    path: QUADLET,
    content: `[Container]\nImage=${REGISTRY}/app:${tag}\nNetwork=host\nPodmanArgs=--authfile=/root/.docker/config.json\n${more}`,
  },
  { type: "systemd_unit", name: "api.service", state: "started" },
];
const page = (): Promise<string> => onNode("curl -s --retry 5 --retry-connrefused 127.0.0.1:8000");

it("a quadlet is installed, changed and rolled back without a command that reloads systemd", async () => {
  for (const tag of ["1", "2"]) {
    const result = await rollOut(quadlet(tag));
    expect(result, result.stdout + result.stderr).toMatchObject({ code: 0 });
    expect(await page()).toContain(`version=${tag}`);
  }
  expect((await rollOut(quadlet("1", "Typo=1\n"))).stdout).toContain("rolled-back");
  expect(await page()).toContain("version=2");
});

it("a quadlet whose old version still runs fails the audit, and apply starts the declared one", async () => {
  await rollOut(quadlet("2"));
  await onNode(
    `sed -i s/app:2/app:1/ ${QUADLET}; systemctl daemon-reload; systemctl restart api; sed -i s/app:1/app:2/ ${QUADLET}`,
  );
  expect(await repository.rollcall("audit")).toMatchObject({
    code: 1,
    stdout: expect.stringContaining("source-not-loaded"),
  });
  expect(await repository.rollcall("apply", "n1")).toMatchObject({ code: 0 });
  expect(await page()).toContain("version=2");
});

it("a stack that has only a job runs it once for each image, and passes the audit", async () => {
  const migrate = {
    image: `${REGISTRY}/app:\${TAG}`,
    network_mode: "none",
    volumes: ["/var/tmp:/out"],
    entrypoint: ["sh", "-c", "echo $TAG >>/out/migrated"],
  };
  repository.write({ "host-roles/host/files/schema/compose.yaml": JSON.stringify({ services: { migrate } }) });
  await onNode(`docker pull -q ${REGISTRY}/app:1; docker pull -q ${REGISTRY}/app:2`);
  for (const TAG of ["1", "1", "2"]) {
    const stack = { type: "compose", name: "schema", source: "schema", jobs: ["migrate"], env: { TAG } };
    const result = await rollOut([...quadlet("2"), stack]);
    expect(result, result.stdout + result.stderr).toMatchObject({ code: 0 });
  }
  expect(await repository.rollcall("audit")).toMatchObject({ code: 0 });
  expect((await onNode("cat /var/tmp/migrated")).trim()).toBe("1\n2");
});
