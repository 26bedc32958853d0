// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Compose has the same syntax for its variables

/** The ways to write each key of a service, in YAML's flow style. */
const VALUES: Record<string, string[]> = {
  privileged: ["true", "false", "True", '"true"', "${YES}"],
  cap_add: ["[NET_ADMIN]", "[SYS_ADMIN, NET_RAW]", "[]"],
  pid: ["host", '"container:other"', '""'],
  ipc: ["host", "private"],
  security_opt: ['["seccomp=unconfined"]', '["no-new-privileges:true"]', '["label=user:a<b>&c"]'],
  devices: ["[/dev/sda]", '["/dev/sdb:/dev/sda:r"]'],
  ports: [
    '["80:80"]',
    '["127.0.0.1:80:80"]',
    "[8080]",
    "[0x50]",
    '["7000-7002:8000-8002/udp"]',
    "[]",
    "[{ target: 80, published: 81 }]",
  ],
  volumes: [
    '["/etc:/a:ro"]',
    '["/etc/:/a:ro,rw"]',
    '["./x:/a", "./y:/b"]',
    '["./y:/b", "./x:/a"]',
    '["~.ssh:/b"]',
    '["data:/a/"]',
    '["bound:/a:ro"]',
    "[{ type: bind, source: ./x, target: /a }]",
    "[{ type: bind, source: /var/../root, target: /b, read_only: true }]",
  ],
  secrets: ["[key]", "[{ source: key, target: other, mode: 440 }]", '[{ source: key, target: other, mode: "440" }]'],
  networks: ["[lan]", "[default]", "{ back: { aliases: [a] } }", "{ lan: !reset null }"],
  command: ["[one]", "[two]", "three", "[]"],
  entrypoint: ["[one]", "two"],
  dns: ["192.0.2.1", "192.0.2.2", "[192.0.2.3]"],
  tmpfs: ["/one", "/two", "[/three]"],
  extra_hosts: ['["a=192.0.2.1"]', "{ a: 192.0.2.2 }", "{ b: 192.0.2.3 }"],
  environment: [
    ...["2024-06-20", "1777", "01777", "1234567890123456789", "1234567890123456788", "1.10", "1e6", "1_0", "True", "~"]
      .flatMap((scalar) => [scalar, `"${scalar}"`])
      .map((scalar) => `{ A: ${scalar} }`),
    ...["[A=1]", "[A=2, B=1]", "[YES]", "{ A: !reset null }", '{ B: "${NONE:-$YES}" }'],
  ],
  labels: ["[a=1]", "{ a: 2 }", "{ a: !reset null }"],
  logging: [
    "{ driver: local }",
    "{ driver: syslog }",
    "{ options: { tag: a } }",
    "{ driver: local, options: { tag: b } }",
  ],
  ulimits: ["{ nofile: 100 }", "{ nofile: { soft: 1, hard: 2 } }", "{ nproc: 3 }"],
  healthcheck: ["{ test: [CMD, one] }", "{ test: two }", "{ retries: 2 }", "{ test: !reset null }"],
  deploy: [
    "{ labels: [a=1] }",
    "{ labels: { a: 2 } }",
    "{ resources: { reservations: { devices: [{ capabilities: [gpu] }] } } }",
  ],
  post_start: ["[{ command: one, privileged: true }]", "[{ command: two }]"],
  depends_on: ["[db]", "{ db: { condition: service_healthy } }"],
  user: ["one", "two"],
};

/** Where a key of the service `app` can come from. */
const PLACES = ["main", "override", "anchor", "extended", "sibling", "included"] as const;

export type Stack = Record<(typeof PLACES)[number], Record<string, string>>;

export const VARIABLES = { YES: "true" };

export function emptyStack(): Stack {
  return { main: {}, override: {}, anchor: {}, extended: {}, sibling: {}, included: {} };
}

export function filesOf(stack: Stack): Record<string, string> {
  const keys = (place: keyof Stack) =>
    Object.entries(stack[place])
      .map(([key, value]) => `\n    ${key}: ${value}`)
      .join("");
  const isIncluded = Object.keys(stack.included).length > 0;
  return {
    "compose.yaml": `${isIncluded ? "include: [more/included.yaml]" : ""}
services:
  db: { image: "db:1", restart: always }
  sibling:
    profiles: [never]
    extends: { file: more/extended.yaml, service: base }${keys("sibling")}
  app:
    profiles: !reset []
    image: app:1
    extends: sibling${keys("main")}
networks: { back: {}, lan: { driver: macvlan } }
volumes: { data: {}, bound: { driver: local, driver_opts: { type: none, o: bind, device: /etc } } }
secrets: { key: { file: /etc/shadow } }
`,
    "compose.override.yaml": `x-shared: &shared
    restart: always${keys("anchor")}
services:
  app:
    <<: *shared${keys("override")}
`,
    "more/extended.yaml": `services:\n  base:\n    image: base:1${keys("extended")}\n`,
    "more/included.yaml": `services:\n  app:\n    image: included:1${keys("included")}\n`,
  };
}

/** Returns stacks of which each differs from the one before in one key. Few keys are used, so that they meet. */
export function generateEdits(seed: number, edits: number): Stack[] {
  let state = seed;
  const pick = <T>(from: readonly T[]): T => {
    state = (Math.imul(state ^ (state >>> 15), 0x2c1b3c6d) + 0x9e3779b9) >>> 0;
    return from[(state >>> 8) % from.length];
  };
  const keys = [pick(Object.keys(VALUES)), pick(Object.keys(VALUES)), pick(["environment", "volumes", "ports"])];
  const edit = (stack: Stack): Stack => {
    const [place, key] = [pick(PLACES), pick(keys)];
    const [plain, own] = [pick(VALUES[key]), { ...stack[place] }];
    // Compose accepts an empty value only where it is merged with an earlier one, and for few keys.
    const empty = ["override", "anchor"].includes(place) || key === "command" ? ["null"] : [];
    own[key] = pick([plain, plain, plain, plain, `!override ${plain}`, "!reset null", "", ...empty]);
    if (own[key] === "") delete own[key];
    return { ...stack, [place]: own };
  };
  const stacks = [Array.from({ length: 5 }).reduce(edit, emptyStack())];
  while (stacks.length <= edits) stacks.push(edit(stacks[stacks.length - 1]));
  return stacks;
}
