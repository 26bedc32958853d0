import { nodeFile, profileFile } from "../layout.ts";
import { diagnosticAtEntry, type ValidationRule } from "./rule.ts";

/** Checks that the name declared in each file matches the file name, which other files use to refer to it. */
export const checkNamesMatchFiles: ValidationRule = ({ nodes, profiles, roles, parcels }) => [
  ...nodes
    .filter(({ stem, value }) => value.name !== stem)
    .map((entry) =>
      diagnosticAtEntry(entry, ["name"], {
        code: "node-name",
        message: `name is ${entry.value.name}, but the file is named ${entry.stem}`,
        hint: `Write name: ${entry.stem}, or rename the file to ${nodeFile(entry.value.name)}.`,
      }),
    ),
  ...profiles
    .filter(({ stem, value }) => value.profile !== stem)
    .map((entry) =>
      diagnosticAtEntry(entry, ["profile"], {
        code: "profile-name",
        message: `profile is ${entry.value.profile}, but the file is named ${entry.stem}`,
        hint: `Write profile: ${entry.stem}, or rename the file to ${profileFile(entry.value.profile)}.`,
      }),
    ),
  ...roles
    .filter(({ stem, value }) => value.role !== stem)
    .map((entry) =>
      diagnosticAtEntry(entry, ["role"], {
        code: "role-name",
        message: `role is ${entry.value.role}, but the file is named ${entry.stem}`,
        hint: `Write role: ${entry.stem}, or rename the file to host-roles/${entry.value.role}.yaml.`,
      }),
    ),
  ...parcels
    .filter(({ stem, value }) => value.id !== stem)
    .map((entry) =>
      diagnosticAtEntry(entry, ["id"], {
        code: "parcel-id",
        message: `the parcel is called ${entry.value.id}, but its directory is called ${entry.stem}`,
        hint: `Write id: ${entry.stem}, or rename the directory.`,
      }),
    ),
];
