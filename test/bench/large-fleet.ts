/** The files of a fleet of any size, by path: each node has three roles and the base role, each role thirteen resources. */
export function largeFleet(nodes: number, roles: number): ReadonlyMap<string, string> {
  const names = Array.from({ length: roles }, (_, index) => `role-${String(index).padStart(4, "0")}`);
  const files = new Map([["roster/fleet.yaml", FLEET]]);
  for (const name of ["host", ...names]) files.set(`host-roles/${name}.yaml`, roleText(name));
  for (let index = 0; index < nodes; index++) {
    const name = `node-${String(index).padStart(6, "0")}`;
    const its = [0, 1, 2].map((step) => names[(index * 3 + step) % roles]);
    files.set(`roster/nodes/${name}.yaml`, nodeText(name, index, its));
  }
  return files;
}

const FLEET = "version: 3\ncounters: written\ngeneration: 1\ndefaults: { user: deploy }\nrollout: { parallel: 50 }\n";

function nodeText(name: string, index: number, roles: readonly (string | undefined)[]): string {
  const address = `10.${(index >> 16) & 255}.${(index >> 8) & 255}.${index & 255}`;
  return `# One of many.
name: ${name}
class: headless-server
os: linux
address: ${address}
roles: [${roles.join(", ")}]
labels: { region: ${index % 2 === 0 ? "eu" : "us"}, tier: front }
`;
}

function roleText(role: string): string {
  const file = (index: number) => `  - type: file
    path: /etc/${role}/part-${index}.conf
    content: |
      # ${role}, part ${index}
      [part]
      size = ${index}
      name = "${role}"
    mode: "0640"
`;
  return `role: ${role}
version: 1
description: |
  What ${role} is for, in a line or two, so that a
  reader knows it.
resources:
  # Many roles need this one.
  - type: package
    name: curl
    version: present
  - { type: package, name: ${role}, version: present }
  - type: directory
    path: /etc/${role}
    mode: "0755"
${Array.from({ length: 9 }, (_, index) => file(index)).join("\n")}
  - type: systemd_unit
    name: ${role}.service
    state: started
    enabled: true
    restart_on: ["file:/etc/${role}/part-0.conf"]
`;
}
