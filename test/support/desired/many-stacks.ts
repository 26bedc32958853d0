/** Names stacks so that their order is that of their numbers. */
export function stackNames(count: number): string[] {
  return Array.from({ length: count }, (_, index) => `s${String(index + 1).padStart(3, "0")}`);
}

/** Returns a role with one stack, which it references in `stacks/`. */
export function stackRole(name: string, roleKeys = "", stackKeys = ""): Record<string, string> {
  const stack = `{ type: compose, name: ${name}, source: /stacks/${name}, ship: [compose.yaml], holds_data: [], ${stackKeys} }`;
  return { [`host-roles/${name}.yaml`]: `role: ${name}\ndescription: A stack.\n${roleKeys}\nresources: [${stack}]\n` };
}

/** Returns a stack with one service and a volume. Its health check runs rarely, so that a stack at rest costs nothing. */
export function stackFile(name: string, tag: string | number, serviceKeys = ""): Record<string, string> {
  const text = `services:
  app:
    image: "registry.test:5000/app:${tag}"
    restart: unless-stopped
    volumes: ["data:/data"]
    healthcheck: { test: "wget -qO /dev/null 127.0.0.1:8000/cgi-bin/index.cgi", interval: 1h, start_period: 2m, start_interval: 1s }
    ${serviceKeys}
volumes: { data: {} }
`;
  return { [`stacks/${name}/compose.yaml`]: text };
}

export function manyStacks(names: readonly string[]): Record<string, string> {
  return Object.assign({}, ...names.flatMap((name) => [stackRole(name), stackFile(name, 1)]));
}
