import type { OwnedResource } from "../../model/node/owned-resource.ts";

const ACTIVATOR = /^(\/etc\/systemd\/system\/([^/@]+))\.(socket|timer|path)$/;

/**
 * Adds the services that only a socket, timer or path unit has started, if rollcall has added both unit files. They would
 * outlive their files. `asEntry` returns null for a service that is listed or declared.
 */
export function withActivatedServices<Entry extends { readonly owned: OwnedResource }>(
  released: readonly Entry[],
  asEntry: (service: OwnedResource) => Entry | null,
): readonly Entry[] {
  const entries = [...released];
  for (const activator of released) {
    const [, stem, name] = ACTIVATOR.exec(activator.owned.removal?.path ?? "") ?? [];
    if (stem === undefined) continue;
    const file = released.find(({ owned }) => owned.removal?.path === `${stem}.service`);
    if (file?.owned.origin !== "added") continue;

    const removal = { name: `${name}.service`, state: "stopped" };
    const id = `systemd_unit:${removal.name}`;
    const service = asEntry({ role: file.owned.role, type: "systemd_unit", id, removal, origin: "added" });
    if (service === null || entries.some(({ owned }) => owned.id === id)) continue;

    // Removals run in reverse order, so it stops after its activator, and before either file goes.
    const at = Math.max(entries.indexOf(file), entries.indexOf(activator)) + 1;
    entries.splice(at, 0, { ...service, isUnlisted: true, answeredAs: file.owned.id });
  }
  return entries;
}
