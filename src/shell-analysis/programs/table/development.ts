/** The behaviour table for version control, build tools, interpreters and test runners. */
export const DEVELOPMENT_PROGRAMS = `
changes cmake ninja meson gcc g++ clang cc ld autoreconf
fact shellcheck yamllint jsonlint eslint pytest hadolint actionlint markdownlint flake8 pylint mypy tsc json_verify
fact phpunit jest vitest rspec

git:
  values -C -c --git-dir --work-tree
  git-diff diff
  lists status log show branch#1 remote#1 tag#1 ls-files blame version shortlog stash/list config#2 reflog whatchanged worktree/list
  lists -l --list -v -a branch/--show-current submodule/status
  fact remote/get-url --get rev-parse ls-remote merge-base show-ref cat-file fsck grep describe diff-index diff-files verify-commit
  fact verify-tag symbolic-ref rev-list check-ignore name-rev var config/get
  hangs add/-p rebase/-i
  changes

hg svn bzr:
  lists status st log info diff
  fact identify id
  changes

gh glab:
  fact auth/status
  lists */list */view */status
  changes

make gmake just task:
  values -C -f
  fact -n -q test check lint
  changes

mvn gradle gradlew ant sbt:
  fact test verify check validate
  changes

python python2 python3 perl ruby node nodejs php lua deno Rscript:
  script

java javac keytool:
  fact -version -list
  changes -import* -delete -genkey* -importcert
  weak

systemd-nspawn:
  changes

bash sh dash ash zsh ksh:
  shell

wp drush occ artisan:
  fact core/is-installed core/verify-checksums plugin/is-installed plugin/is-active db/check
  lists */list core/version option/get
  changes

gunicorn uvicorn uwsgi celery puma unicorn:
  values -A --app -b --broker -c -w
  fact --check-config inspect/ping status
  changes --daemon -D
  hangs
`;
