// The shell that reads certbot's files runs here in a temporary directory, which stands for /etc/letsencrypt.
import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import LINEAGE from "../../../src/resources/certificate/lineage.sh";
import MAKE_DIRECTORY from "../../../src/resources/certificate/make-directory.sh";
import ORDER from "../../../src/resources/certificate/order.sh";
import TIMER from "../../../src/resources/certificate/timer.sh";
import { temporaryDirectory } from "../../support/desired/git-fleet.ts";

const INTACT = `mkdir -p live/shop archive/shop renewal accounts/ca.test/dir/a accounts/ca.test/dir/b
touch accounts/ca.test/dir/a/private_key.json accounts/ca.test/dir/b/private_key.json
for part in cert chain fullchain privkey; do
  echo x >archive/shop/$part.pem; ln -s ../../archive/shop/$part.pem live/shop/
  echo "$part = $PWD/live/shop/$part.pem" >>renewal/shop.conf
done
add() { printf '%s\\n' "$@" >>renewal/shop.conf; }
add '[renewalparams]' 'account = b' 'server = https://ca.test/dir'`;

function linesAfter(edit: string, command: string): readonly string[] {
  const cwd = temporaryDirectory();
  const functions = `${LINEAGE}\n${ORDER}`.replaceAll("/etc/letsencrypt", cwd);
  const script = [INTACT, edit, functions, "rc_my_cert_paths shop", command].join("\n");
  return execFileSync("sh", ["-c", script], { cwd, encoding: "utf8", stdio: "pipe" }).trim().split("\n");
}

it.each([
  ["intact", ":"],
  ["intact", `add "post_hook = '''one" two "three'''"`],
  ["none", "rm live/shop/* archive/shop/* renewal/*"],
  ["damaged", "rm live/shop/* renewal/*"],
  ["damaged", "sed -i '/^cert =/d' renewal/shop.conf"],
  ["damaged", "sed -i 's|/live/|/elsewhere/|' renewal/shop.conf"],
  ["damaged", "add 'account = a'"],
  ["damaged", "add 'no entry'"],
])("a lineage is %s after: %s", (condition, edit) => {
  expect(linesAfter(edit, "rc_my_cert_condition")).toEqual([condition]);
});

it.each([
  [false, ":"],
  [true, "rm -r accounts/ca.test/dir/b"],
])("a missing account is reported (%s) after: %s", (isMissing, edit) => {
  expect(linesAfter(edit, "rc_my_cert_settings renewal/shop.conf").includes("no-account")).toBe(isMissing);
});

const HOOKS = "'pre_hook = before' 'post_hook = after'";
const USUAL = ["--account=b", "--key-type=ecdsa"];

it.each([
  [
    `add 'reuse_key = True' 'rsa_key_size = 4096' 'renew_hook = "echo a, b"'`,
    [...USUAL, "--reuse-key", "--rsa-key-size=4096", "--deploy-hook=echo a, b"],
  ],
  [`add 'authenticator = webroot' ${HOOKS}`, [...USUAL, "--pre-hook=before", "--post-hook=after"]],
  [`add 'authenticator = standalone' ${HOOKS} 'reuse_key = False'`, USUAL],
  ["rm -r accounts/ca.test/dir/b", ["--account=a", "--key-type=ecdsa"]],
  ["echo 'account = a' >cli.ini", ["--key-type=ecdsa"]],
  ["add 'required_profile = shortlived'", [...USUAL, "--required-profile=shortlived"]],
  ["rm renewal/shop.conf", ["--account=a"]],
])("an order repeats what the node has after: %s", (edit, options) => {
  expect(linesAfter(edit, "rc_my_wanted='server https://ca.test/dir'; rc_my_cert_inherited_options")).toEqual(options);
});

it.each([
  ["2026-12-02", false],
  ["2026-12-12", true],
])("on %s, a certificate for the year 2026 is overdue: %s", (day, isOverdue) => {
  const programs = `date() { echo ${Date.parse(day) / 1000}; }
openssl() { echo 'notBefore=Jan  1 00:00:00 2026 GMT'; echo 'notAfter=Jan  1 00:00:00 2027 GMT'; }`;
  expect(linesAfter(programs, "rc_my_cert_read live/shop").includes("overdue")).toBe(isOverdue);
});

it("only the new directories of a webroot are labeled, from the top", () => {
  const label = `${MAKE_DIRECTORY}\nrc_label() { ls -d "$1"; }`;
  expect(linesAfter(label, "rc_my_cert_make_directory ./live/www/acme")).toEqual(["./live/www", "./live/www/acme"]);
});

it.each([
  ["apt.timer", "snap.timer", ""],
  ["none", "snap.timer", ""],
  ["apt.service", "none", "enable --now -- snap.timer"],
  ["none", "none", "enable --now -- apt.timer"],
  ["*.timer", "none", "unit-masked"],
])("with %s masked and %s running, starting a renewal timer gives %j", (masked, running, result) => {
  const systemd = `${TIMER}
certbot() { :; }; rc_my_manager() { :; }; rc_my_systemctl() { echo "$*"; }; rc_fail() { echo "$1"; }
rc_my_ask() {
  case $* in show*${masked}) echo LoadState=masked ;; show*) echo LoadState=loaded ;; *) [ "$4" = ${running} ] ;; esac
}`;
  expect(linesAfter(systemd, "rc_my_cert_start_timer apt.timer snap.timer")).toEqual([result]);
});
