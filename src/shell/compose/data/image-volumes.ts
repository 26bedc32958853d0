import type { Probe } from "../../../model/node/probe.ts";
import { defineProbe } from "../../../simulation/assumptions.ts";
import type { MemoryNode } from "../../../simulation/memory-node.ts";
import { defineOperation } from "../../operations/contract.ts";
import { quote } from "../../text.ts";

const PRINT_VOLUMES = `timeout -k 5 20 docker image inspect -f '{{range $path, $_ := index .Config "Volumes"}}{{$path}} {{end}}'`;

/** The key is an image. The answer has the volumes that it declares, and is empty if it has none or is not on the node. */
export const IMAGE_VOLUMES: Probe = defineProbe({
  name: "image-volumes",
  // Asking a stopped Docker would start it through its socket.
  script: `for rc_my_image; do
systemctl -q is-active docker.service || ! systemctl -q is-active docker.socket || continue
rc_line=$(${PRINT_VOLUMES} "$rc_my_image")
[ -z "$rc_line" ] || rc_answer "$rc_my_image" "$rc_line"
done 2>/dev/null`,
  simulate: (node, image) => (node.engine.tags.has(image) ? simulatedVolumes(node, image) : []),
});

/** Postpones a first start if a pulled image declares a volume. The next reading finds that image, and the role waits for its data. */
export const refuseImageVolumes = defineOperation<{ readonly image: string }>("refuse-image-volumes", {
  shell: ({ image }) =>
    `rc_my_volumes=$(${PRINT_VOLUMES} ${quote(image)}) &&
{ [ -z "$rc_my_volumes" ] || rc_fail fetch-later ${quote(describeVolume(image))}; }`,
  simulate: (node, { image }) =>
    simulatedVolumes(node, image).length === 0 ? null : { code: "fetch-later", detail: describeVolume(image) },
  inverse: () => [],
});

function describeVolume(image: string): string {
  return `${image} declares a volume that may have a backup, but the repository gives no list`;
}

function simulatedVolumes({ values }: MemoryNode, image: string): readonly string[] {
  return values.get(`volumes ${image}`)?.split(" ") ?? [];
}
