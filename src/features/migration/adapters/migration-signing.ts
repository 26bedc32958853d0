import { commitText } from "../../../adapters/git/git-objects.ts";
import { SignedBranches, type SigningRules, type StateSigning } from "../../../adapters/observed/signed-branches.ts";
import { readFleetIdFromFile } from "../../../desired/fleet-id.ts";
import { FLEET_FILE } from "../../../desired/layout.ts";
import { stateSigners } from "../../../desired/state-signers.ts";
import { RefusedError } from "../../../kit/expected-error.ts";
import type { DesiredFiles } from "../../../ports/desired-files.ts";

/**
 * Returns a signer whose signatures are valid both under main's rules and under those in the migrated `files`. Throws
 * if this machine's key does not satisfy both.
 */
export async function migrationSigner(
  directory: string,
  signing: StateSigning,
  files: DesiredFiles,
): Promise<SignedBranches> {
  const current = await signing.rules();
  const merged = {
    ...current,
    signers: stateSigners(files) ?? current.signers,
    nextFleet: readFleetIdFromFile(files.read(FLEET_FILE)),
  };

  for (const rules of [current, merged]) {
    const objection = await signerWith(directory, signing, rules).objection();
    if (objection !== null) throw new RefusedError(objection);
  }
  return signerWith(directory, signing, merged);
}

/**
 * Returns the fleet ID for which an earlier migration signed `tip`. If its file changes were lost, the same ID must be
 * reused.
 */
export async function signedFleetId(
  directory: string,
  signing: StateSigning,
  files: DesiredFiles,
  tip: string | null,
): Promise<string | null> {
  const fleet = tip && /^Fleet: ([0-9a-f]{32})$/m.exec(String(await commitText(directory, tip)))?.[1];
  if (!tip || !fleet) return null;
  const current = await signing.rules();
  const rules = { ...current, fleet, signers: stateSigners(files) ?? current.signers };
  return (await signerWith(directory, signing, rules).counts(tip)) ? fleet : null;
}

function signerWith(directory: string, signing: StateSigning, rules: SigningRules): SignedBranches {
  return new SignedBranches(directory, { ...signing, rules: async () => rules });
}
