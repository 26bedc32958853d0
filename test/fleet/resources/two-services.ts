/** One resource as written in a manifest. */
export type Written = Readonly<Record<string, string | boolean | readonly string[] | Readonly<Record<string, string>>>>;

const service = (name: string): string => `[Service]
EnvironmentFile=/etc/${name}/env
ExecStart=/bin/sleep infinity
[Install]
WantedBy=multi-user.target
`;

/** Returns the twelve resources of a typical service. */
export function serviceResources(name: string): readonly Written[] {
  return [
    { type: "directory", path: `/etc/${name}`, mode: "0750" },
    { type: "directory", path: `/etc/${name}/conf.d` },
    { type: "directory", path: `/var/lib/${name}`, owner: "ops", group: "ops", mode: "0750" },
    ...["main", "log", "net"].map((file) => ({
      type: "file",
      path: `/etc/${name}/conf.d/${file}.conf`,
      content: `${file} = 1\n`,
    })),
    { type: "file", path: `/etc/${name}/ports`, content: "1\n2\n", mode: "0640", group: "ops" },
    { type: "file", path: `/usr/local/bin/${name}-tool`, content: "#!/bin/sh\n", mode: "0755" },
    { type: "file", path: `/etc/logrotate.d/${name}`, content: "weekly\n" },
    { type: "env", path: `/etc/${name}/env`, vars: { A: "1" } },
    { type: "file", path: `/etc/systemd/system/${name}.service`, content: service(name) },
    {
      type: "systemd_unit",
      name: `${name}.service`,
      state: "started",
      enabled: true,
      unit_file: `/etc/systemd/system/${name}.service`,
      restart_on: [`file:/etc/${name}/ports`],
    },
  ];
}

export function serviceRole(name: string): string {
  const resources = serviceResources(name).map((one) => `  - ${JSON.stringify(one)}\n`);
  return `role: ${name}\nversion: 1\ndescription: A service.\nresources:\n${resources.join("")}`;
}
