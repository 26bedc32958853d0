// Compares the readings that serve all stacks at once with those of a single one.
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { expect, it, onTestFinished } from "vitest";
import ALL_STORAGE from "../../../src/shell/compose/data/read-all-storage.sh";
import STORAGE from "../../../src/shell/compose/data/read-storage.sh";
import ASK from "../../../src/shell/compose/project/ask-compose.sh";
import SUMS from "../../../src/shell/compose/project/sum-stacks.sh";

function runShell(script: string): string[] {
  const cwd = mkdtempSync(`${tmpdir()}/rollcall-readings-`);
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const whole = `${STORAGE}\n${ALL_STORAGE}\n${ASK}\n${SUMS}\nrc_state=$PWD rc_st_engine=running\n${script}`;
  return execFileSync("sh", ["-c", whole], { cwd, encoding: "utf8" }).trim().split("\n");
}

it("all storage is read as each is by itself", () => {
  const lines =
    runShell(`mkdir -p a 'b c/x' d/x e/pgsql_tmp_rollcall f; touch 'b c/x/1' e/pgsql_tmp_rollcall/1 f/.1 g; ln -s f h
rc_ct() {
  [ "$2" != ls ] || { printf 'v2\\nv3\\n'; return; }
  shift 4
  for name; do case $name in v2) echo "v2 local 0 $PWD/f" ;; v3) echo "v3 local 2 $PWD/a" ;; *) return 1 ;; esac; done
}
echo 'storage app %2Fdata - v3' >stack-shop
set -- "$PWD"/[a-h]* "$PWD/i" v1 v2
rc_st_print_storage 'shop new' "$@"
for source in "$@" v3; do echo "storage $(rc_st_storage "$source") $source"; done`);

  const together = lines.splice(0, lines.length / 2);
  expect(together).toEqual(lines);
  expect(lines.map((line) => line.split(" ")[1]).join(" ")).toBe(
    "empty filled empty empty filled other filled missing missing filled other",
  );
});

it("the checksums of all stacks are those of each, also beside a stack without a record", () => {
  const [sources, list, ...together] = runShell(`echo 1 >one; echo 2 >'t wo'
printf 'source %s\\n' "$PWD/t wo" "$PWD/one" >stack-shop
sha256sum "$PWD/one" | tr -s ' ' >stack-shop.shipped
mktemp() { command mktemp -d "$rc_state/XXXXXX"; }
rc_st_select shop; rc_st_files=' -f a.yaml -f b.yaml'
rc_st_sum_sources
echo "$PWD/one" | sha256sum | cut -c 1-64
rc_st_sum_stacks 'new compose.yaml' 'shop a.yaml b.yaml'
echo "$rc_st_sums"`);

  expect(together).toEqual(expect.arrayContaining([`${sources}  shop.sources`, `${list}  shop.list`]));
});

it("a run asks Compose for its version again only after the program was replaced", () => {
  const lines = runShell(`mkdir -p runs/r bin; PATH=$PWD/bin:$PATH rc_run=r
rc_ct() { return 1; }
for version in 2.9.0 2.40.0; do
  printf 'echo >>calls; echo %s' "$version" >bin/docker-compose; chmod +x bin/docker-compose
  for step in 1 2; do (rc_st_find_compose; echo "$rc_st_program $rc_st_version $(wc -l <calls)"); done
done`);

  expect(lines.map((line) => line.replace("docker-compose ", ""))).toEqual([
    "2.9.0 1",
    "2.9.0 1",
    "2.40.0 2",
    "2.40.0 2",
  ]);
});
