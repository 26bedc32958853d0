import { SERVICE_NAME } from "../compose-spec.ts";
import type { ComposeDocument } from "./compose-file.ts";
import { composeMap, type FileProblem, isComposeMap } from "./compose-value.ts";

// A key that is not listed is refused, because a plan could not say whether it gives a container access to the node.
const TOP_LEVEL_KEYS = new Set("version name include services networks volumes configs secrets".split(" "));
const SERVICE_KEYS = new Set(
  `annotations attach blkio_config build cap_add cap_drop cgroup cgroup_parent command configs container_name cpu_count cpu_percent
  cpu_period cpu_quota cpu_rt_period cpu_rt_runtime cpu_shares cpus cpuset depends_on deploy develop device_cgroup_rules devices
  dns dns_opt dns_search domainname entrypoint env_file environment expose extends external_links extra_hosts gpus group_add
  healthcheck hostname image init ipc isolation label_file labels links logging mac_address mem_limit mem_reservation
  mem_swappiness memswap_limit network_mode networks oom_kill_disable oom_score_adj pid pids_limit platform ports post_start
  pre_stop privileged profiles pull_policy pull_refresh_after read_only restart runtime scale secrets security_opt shm_size
  stdin_open stop_grace_period stop_signal storage_opt sysctls tmpfs tty ulimits use_api_socket user userns_mode uts volumes
  volumes_from working_dir`.split(/\s+/),
);

const REFUSED_KEYS: ReadonlyMap<string, Omit<FileProblem, "code">> = new Map([
  ["provider", { message: "a provider runs a program on the node", hint: "Declare that program as a systemd_unit." }],
  [
    "pre_start",
    { message: "pre_start is not supported", hint: "Make each step a service, and list it under the stack's jobs." },
  ],
  ["models", { message: "models are not supported", hint: "Run the model server as an ordinary service." }],
]);

/** Reports the keys of a document that rollcall does not know or does not support. */
export function checkComposeKeys({ value, report }: ComposeDocument): void {
  const check = (path: readonly string[], key: string, known: ReadonlySet<string>, hint: string): void => {
    if (known.has(key) || key.startsWith("x-")) return;
    const refusal = REFUSED_KEYS.get(key) ?? { message: `${key} is not a key that rollcall knows here`, hint };
    report([...path, key], { code: "compose-unsupported", ...refusal });
  };
  for (const key of Object.keys(value))
    check([], key, TOP_LEVEL_KEYS, "Put services under services:, and start the name of your own key with x-.");

  for (const [name, service] of Object.entries(composeMap(value.services))) {
    const path = ["services", name];
    if (!SERVICE_NAME.test(name) || !(isComposeMap(service) || service === null)) {
      const hint = "A service is a map, and its name consists of letters, digits, ., - and _.";
      report(path, { code: "compose-invalid", message: `${JSON.stringify(name)} is not a service`, hint });
    }
    for (const key of Object.keys(composeMap(service)))
      check(path, key, SERVICE_KEYS, "Check its spelling, or remove it.");
  }
}
