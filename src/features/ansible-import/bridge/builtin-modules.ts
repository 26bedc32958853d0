import { lookupsIn } from "../../../resources/ansible-role/analyze-role.ts";
import type { PlayStep } from "../playbooks/steps.ts";

/** The modules and actions of ansible-core 2.14. */
const BUILTIN_MODULES: ReadonlySet<string> = new Set(
  `include add_host apt apt_key apt_repository assemble assert async_status async_wrapper blockinfile command copy
  cron debconf debug dnf dpkg_selections expect fail fetch file find gather_facts get_url getent git group
  group_by hostname import_playbook import_role import_tasks include_role include_tasks include_vars iptables
  known_hosts lineinfile meta package package_facts pause ping pip raw reboot replace rpm_key script service
  service_facts set_fact set_stats setup shell slurp stat subversion systemd systemd_service sysvinit tempfile
  template unarchive uri user validate_argument_spec wait_for wait_for_connection yum yum_repository systemd_service block`.split(
    /\s+/,
  ),
);

/** The lookups of ansible-core 2.14, and `*` for a computed name. */
const BUILTIN_LOOKUPS: ReadonlySet<string> = new Set(
  `* config csvfile dict env file fileglob first_found indexed_items ini inventory_hostnames items lines list nested
  password pipe random_choice sequence subelements template together unvault url varnames vars`.split(/\s+/),
);

const COLLECTION_FILTER =
  /\b(json_query|ipaddr|ipv4|ipv6|ipwrap|ipmath|ipsubnet|hwaddr|nthhost)\s*(\(|\||\}\})|\b(community|ansible\.(posix|utils|netcommon))\./;

/** Returns whether tasks need the package `ansible`, which adds the community collections to `ansible-core`. */
export function needsCollections(steps: readonly PlayStep[], expressions: string): boolean {
  return (
    steps.some(({ task, isForOtherSystems }) => !isForOtherSystems && !BUILTIN_MODULES.has(task.module)) ||
    lookupsIn(expressions).some((name) => !BUILTIN_LOOKUPS.has(name)) ||
    COLLECTION_FILTER.test(expressions)
  );
}
