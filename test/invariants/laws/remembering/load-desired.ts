import * as real from "../../../../src/desired/load-desired.ts";
import type { DesiredFiles } from "../../../../src/ports/desired-files.ts";

export {
  assembleDesiredState,
  renderRole,
  validateDraft,
  validateWithoutRendering,
} from "../../../../src/desired/load-desired.ts";

const known = new WeakMap<DesiredFiles, real.LoadedDesired>();

export function loadDesired(files: DesiredFiles): real.LoadedDesired {
  const loaded = known.get(files) ?? real.loadDesired(files);
  known.set(files, loaded);
  return loaded;
}
