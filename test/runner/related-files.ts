import { suiteOf } from "./costs.ts";

/** These suites mirror src/. The others have a directory for each subject. */
const MIRRORS = ["unit", "integration"];

/** The subjects that have another name in src/. */
const SUBJECTS = new Map([
  ["backup", "data"],
  ["backups", "data"],
  ["releases", "rollback"],
  ["revert", "rollback"],
  ["rollouts", "rollout"],
  ["ansible-import", "ansible"],
  ["machine-import", "server-in-use"],
]);

/** The judge in plan/record/ is tested through the runs that ask it. */
const JUDGE = { source: "src/plan/record/", tests: ["unit/features/rollback/", "invariants/record-days/"] };

/** Returns the test files for a changed path of the repository. It goes by the names of directories, not by imports. */
export function relatedFiles(path: string, files: readonly string[]): string[] {
  const directories = path
    .replace(/^(src|test)\//, "")
    .split("/")
    .slice(0, -1);
  if (path.endsWith(".test.ts")) return files.filter((file) => `test/${file}` === path);
  if (path.startsWith("test/")) return nearestFiles("", directories, files);

  const mirrored = MIRRORS.flatMap((suite) => nearestFiles(`${suite}/`, directories, files));
  const bySubject = directories.map((name) => filesAbout(SUBJECTS.get(name) ?? name, files));
  const ofJudge = files.filter(
    (file) => path.startsWith(JUDGE.source) && JUDGE.tests.some((start) => file.startsWith(start)),
  );
  return [...mirrored, ...ofJudge, ...(bySubject.findLast((found) => found.length > 0) ?? [])];
}

/** Returns the files below the deepest of the nested directories that has any. */
function nearestFiles(root: string, directories: readonly string[], files: readonly string[]): string[] {
  if (directories.length === 0) return [];

  const found = files.filter((file) => file.startsWith(`${root}${directories.join("/")}/`));
  return found.length > 0 ? found : nearestFiles(root, directories.slice(0, -1), files);
}

function filesAbout(subject: string, files: readonly string[]): string[] {
  return files.filter((file) => !MIRRORS.includes(suiteOf(file)) && file.split("/")[1] === subject);
}
