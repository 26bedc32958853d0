"""Runs a packed Ansible role on this machine. The caller defines CALLBACK and REQUEST before this text.

The first line of output is a status, and each further line is `KIND<tab>TASK`.
"""

import base64
import contextlib
import fcntl
import hashlib
import io
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile

STATE = REQUEST["directory"]
MODE = REQUEST["mode"]
# These modes leave nothing on the node, and report a problem as their answer.
IS_READING = MODE in ("check", "preview")
# A trial comes before any change, so it has a listing of its own.
LISTING = f"{STATE}/trial" if MODE == "trial" else f"{STATE}/role"
PREFIX = "rollcall-ansible-"
# Package modules refresh these even in check mode, so a check gets a temporary layer over them.
CACHES = ["/var/cache/apt", "/var/lib/apt", "/var/cache/dnf", "/var/cache/libdnf5", "/var/cache/yum"]
COLLECTIONS = "/root/.ansible/collections:/usr/share/ansible/collections"
LOCALHOST = {"localhost", "127.0.0.1", "::1"}
MAX_REPORT_BYTES = 350
PLAYBOOK = "rollcall.json"
# By default Ansible looks for a task's result every millisecond, which costs a tenth of a check's processor time.
CONFIGURATION = "[defaults]\ninternal_poll_interval = 0.01\n"
# A template can print the time of its file, which therefore must not change between runs.
FILE_TIME = 946684800
STOP_ADVICE = "make its condition false on this node, or list it under skip or allow.on_node"


class Stop(Exception):
    def __init__(self, status, detail=""):
        self.status, self.detail = status, detail


def read(path, otherwise=None):
    try:
        with open(path, "rb") as file:
            return file.read()
    except FileNotFoundError:
        return otherwise


def write(path, content, mode=0o600):
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, mode), "wb") as file:
        file.write(content if isinstance(content, bytes) else json.dumps(content).encode())


def store(name, value):
    write(f"{STATE}/{name}.new", value)
    os.replace(f"{STATE}/{name}.new", f"{STATE}/{name}")


def remove(path):
    if os.path.lexists(path):
        os.remove(path)


def temporary_directory(parent):
    """Other accounts may pass through it, because tasks with `become_user` keep their files there."""
    for name in os.listdir(parent):
        owner = re.fullmatch(PREFIX + r"(\d+)-\w+", name)
        path = f"{parent}/{name}"
        if owner and not os.path.exists(f"/proc/{owner[1]}") and os.lstat(path).st_uid == 0:
            shutil.rmtree(path, ignore_errors=True)
    path = tempfile.mkdtemp(prefix=f"{PREFIX}{os.getpid()}-", dir=parent)
    os.chmod(path, 0o711)
    return path


def work_directory():
    """The path is the same in every run, because templates can print it. A lock makes runs of one role take turns."""
    if not os.path.isdir(STATE):
        return temporary_directory("/run")
    fcntl.flock(os.open(STATE, os.O_RDONLY), fcntl.LOCK_EX)
    path = f"/run/{PREFIX}role-{os.path.basename(STATE)}"
    shutil.rmtree(path, ignore_errors=True)
    os.mkdir(path, 0o711)
    return path


def path_of(name, home):
    return f"{home}/play/{name[2:]}" if name.startswith("./") else f"{home}/play/roles/{name}"


def read_shipped(name, path):
    """A preview carries its files, whereas a change has copied them to the node."""
    return base64.b64decode(REQUEST["shipped"][name]) if MODE == "preview" else read(path, b"")


def unpack(listing, home):
    """Writes the role's files, and returns the settings."""
    parts = {}
    for line in listing.split(b"\n")[:-1]:
        name, _, text = line.partition(b"|")
        parts.setdefault(name.decode(), []).append(text[1:])
    files = {name: b"\n".join(lines) for name, lines in parts.items()}
    settings = json.loads(files.pop("settings"))
    for name, checksum in settings.get("large_files", {}).items():
        files[name] = read_shipped(checksum, f"{STATE}/{checksum}")
        if hashlib.sha256(files[name]).hexdigest() != checksum:
            raise Stop("role-changed")
    for name, text in settings.get("secret_files", {}).items():
        files[name] = (text["__ansible_unsafe"] if isinstance(text, dict) else text).encode()
    for name, text in REQUEST["replaced_files"].items():
        files[name] = text.encode()
    if "playbook_path" in settings:
        os.makedirs(f"{home}/project/{settings['playbook_path']}")
        os.symlink(f"project/{settings['playbook_path']}", f"{home}/play")
    for name, content in files.items():
        path = path_of(name, home)
        write(path, content, 0o755 if content.startswith(b"#!") else 0o644)
        os.utime(path, (FILE_TIME, FILE_TIME))
    return settings


def write_inventory(settings, home):
    variables = dict(settings.get("vars", {}))
    hosts = settings.get("hosts", [])
    own = next((host["name"] for host in hosts if host["node"] == REQUEST["node"]), REQUEST["node"])
    own = variables.pop("inventory_hostname", own)
    groups = variables.pop("groups", None)
    if "ansible_managed" in variables:
        # The template module prefers the setting to a variable of this name.
        managed = str(variables["ansible_managed"]).replace("\n", "\n  ")
        write(f"{home}/ansible.cfg", f"{CONFIGURATION}ansible_managed = {managed}\n".encode())
    if groups is None:
        groups = {}
        for host in hosts:
            for group in host["groups"]:
                groups.setdefault(group, []).append(host["name"])
    known = {name: {} for name in groups.pop("all", [])}
    known.update({host["name"]: host["vars"] for host in hosts})
    # Once an inventory lists the controller, Ansible would reach it over SSH.
    for name in LOCALHOST & {*known, *(name for members in groups.values() for name in members)}:
        known.setdefault(name, {}).update(ansible_connection="local", ansible_python_interpreter=sys.executable)
    # Facts are gathered on this node, so its entry takes none from the roster.
    known[own] = {
        "ansible_host": REQUEST["address"],
        **variables,
        "ansible_connection": "local",
        "ansible_python_interpreter": "/usr/bin/python3" if os.path.exists("/usr/bin/python3") else sys.executable,
    }
    children = {group: {"hosts": dict.fromkeys(members)} for group, members in groups.items()}
    write(f"{home}/inventory.json", {"all": {"hosts": known, "children": children}})
    return own


def environment(home, shared):
    return {
        "PATH": os.environ["PATH"],
        "HOME": os.path.expanduser("~root"),
        "USER": "root",
        "LOGNAME": "root",
        "LC_ALL": "C.UTF-8",
        "PYTHONDONTWRITEBYTECODE": "1",
        "ANSIBLE_CONFIG": f"{home}/ansible.cfg",
        "ANSIBLE_HOME": f"{home}/ansible",
        "ANSIBLE_LOCAL_TEMP": f"{home}/tmp",
        "ANSIBLE_REMOTE_TEMP": shared,
        "ANSIBLE_SYSTEM_TMPDIRS": shared,
        "ANSIBLE_COLLECTIONS_PATH": COLLECTIONS,
        "ANSIBLE_ROLES_PATH": f"{home}/play/roles",
        "ANSIBLE_CALLBACK_PLUGINS": f"{home}/callbacks",
        "ANSIBLE_STDOUT_CALLBACK": "rollcall",
        "ANSIBLE_INVENTORY_ENABLED": "yaml",
        "ANSIBLE_INVENTORY_UNPARSED_FAILED": "1",
        "ANSIBLE_TRANSFORM_INVALID_GROUP_CHARS": "ignore",
        "ANSIBLE_PIPELINING": "1",
        "ANSIBLE_NO_TARGET_SYSLOG": "1",
        "ANSIBLE_NOCOLOR": "1",
        # Since 2.19, a condition that is not a boolean is an error. The role must behave alike on every node.
        "ANSIBLE_ALLOW_BROKEN_CONDITIONALS": "1",
        "ANSIBLE_DEPRECATION_WARNINGS": "0",
    }


def missing_modules(names):
    if not names:
        return []
    from ansible.plugins import loader

    # Before 2.15, importing the loader initializes it.
    getattr(loader, "init_plugin_loader", lambda: None)()

    def exists(name):
        try:
            return any(
                kind.find_plugin_with_context(name).resolved for kind in (loader.module_loader, loader.action_loader)
            )
        except Exception:
            return False

    # The loader's warnings would push the status out of the report.
    with contextlib.redirect_stderr(io.StringIO()):
        return [name for name in names if not exists(name)]


def with_temporary_caches(command, home):
    """Without mount namespaces, as in some containers, the command runs as it is."""
    if not shutil.which("unshare") or subprocess.run(["unshare", "-m", "true"], capture_output=True).returncode:
        return command
    mounts = []
    for index, cache in enumerate(filter(os.path.isdir, CACHES)):
        upper, work = f"{home}/caches/{index}/upper", f"{home}/caches/{index}/work"
        os.makedirs(upper, exist_ok=True)
        os.makedirs(work, exist_ok=True)
        mounts.append(f"mount -n -t overlay -o lowerdir={cache},upperdir={upper},workdir={work} overlay {cache}")
    return ["unshare", "-m", "sh", "-c", "\n".join([*mounts, 'exec "$@"']), "sh", *command]


def is_result_of(result, task, home):
    return result.get("identity") == [os.path.realpath(path_of(task["file"], home)), str(task["line"]), task["name"]]


def is_left_out_rightly(result, home):
    """Returns whether a real run would leave the task out too."""
    tasks = REQUEST["dependent_tasks"]
    return result["kind"] == "dependent" and not any(is_result_of(result, task, home) for task in tasks)


def read_results(home):
    """The callback records an ending before Ansible has tested its condition, and then whether the play continued."""
    results = []
    for result in map(json.loads, read(f"{home}/results", b"").splitlines()):
        if result["kind"] != "continued":
            results.append(result)
        elif results[-1]["kind"] == "ended":
            results.pop()
    return results


def changes(results):
    """Check mode skips a handler that runs a command, although a real run would call it."""
    lines = []
    for result in results:
        is_called = result["is_handler"] and result["kind"] == "skipped"
        is_of_role = os.path.basename(result["identity"][0]) != PLAYBOOK
        if is_of_role and (result["kind"] == "changed" or is_called):
            lines.append(f"{'handler' if result['is_handler'] else 'task'}\t{result['task']}")
    return list(dict.fromkeys(lines))


def is_finding(result, home):
    # A handler runs only after a change, which is a finding already.
    if result["is_handler"]:
        return result["kind"] in ("failed", "unapproved")
    return result["kind"] != "started" and not is_left_out_rightly(result, home)


def play(settings, host, home, is_check):
    """Runs the role once, and returns what the callback recorded about each task."""
    due = [] if is_check else read(f"{STATE}/handlers", b"").decode().splitlines()
    content = {
        "hosts": "all",
        "become": True,
        "roles": [{**settings.get("params", {}), "role": settings["role"]}],
    }
    if MODE == "trial":
        # Before the first run many tasks fail in check mode, which would hide a later stop.
        content["ignore_errors"] = True
    if due:
        # Ansible forgets notifications when a play fails, and the repeated tasks no longer notify.
        names = [json.loads(line) for line in dict.fromkeys(due)]
        content["post_tasks"] = [{"debug": {"msg": ""}, "changed_when": True, "notify": names}]
    directory = os.path.realpath(f"{home}/play")
    write(f"{directory}/{PLAYBOOK}", [content])
    write(f"{home}/limit", host.encode())
    write(f"{home}/results", b"")
    env = {
        **os.environ,
        "ROLLCALL_RESULTS": f"{home}/results",
        "ROLLCALL_PLAY": f"{directory}/",
        "ROLLCALL_HANDLERS": "" if is_check else f"{STATE}/handlers",
        "ROLLCALL_STRICT": "1" if is_check and not settings.get("allow", {}).get("tasks") else "",
        "ANSIBLE_ERROR_ON_MISSING_HANDLER": "0" if due else "1",
    }
    command = [sys.argv[1], "-i", f"{home}/inventory.json", "-l", f"@{home}/limit", f"{directory}/{PLAYBOOK}"]
    with open(f"{home}/errors", "wb") as stderr:
        child = subprocess.Popen(
            with_temporary_caches([*command, "--check"], home) if is_check else command,
            env=env,
            cwd=directory,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.DEVNULL,
            stderr=stderr,
            start_new_session=True,
        )
    try:
        status = child.wait(settings["timeout_seconds"])
    except BaseException as error:
        os.killpg(child.pid, signal.SIGKILL)
        child.wait()
        if not isinstance(error, subprocess.TimeoutExpired):
            raise
        status = None
    results = read_results(home)
    if not is_check:
        store("changed", "".join(f"{line}\n" for line in changes(results)).encode())
    last = results[-1]["task"] if results else "the start of the role"
    if status is None:
        raise Stop("timed-out", f"after {settings['timeout_seconds']} seconds, in {last}")
    for one in results:
        if one["kind"] == "stopped":
            raise Stop("needs-other-machine", one["task"] + ("" if IS_READING else f"; {STOP_ADVICE}"))
    errors = read(f"{home}/errors").decode(errors="replace")
    # Ansible only warns if a callback fails, and a result that was not recorded would count as verified.
    if is_check and status == 0 and (not results or re.search("Callback dispatch|Failure using method", errors)):
        raise Stop("ansible-broken")
    results = [one for one in results if is_finding(one, home)]
    if status != 0 and not any(one["kind"] in ("failed", "unapproved") for one in results):
        # What follows the first line of an error quotes the role's files or its variables.
        message = re.search(r"^\[?ERROR[!\]]:? *(.*)", errors, re.M)
        results.append({"kind": "failed", "task": last, "message": message[1] if message else f"exit status {status}"})
    return results if is_check or status != 0 else []


def findings(results):
    return [list(pair) for pair in dict.fromkeys((one["kind"], one["task"]) for one in results)]


def secrets_in(value):
    if isinstance(value, dict):
        marked = value.get("__ansible_unsafe")
        return [marked] if marked else secrets_in(list(value.values()))
    return [secret for item in value for secret in secrets_in(item)] if isinstance(value, list) else []


def describe_failure(result, settings):
    # The task's label has its place. Ansible would add a temporary path, and quote the lines there.
    message = result["message"].partition("The error appears to be in")[0]
    for secret in sorted(secrets_in(settings), key=len, reverse=True):
        for form in (secret, json.dumps(secret)[1:-1], repr(secret)[1:-1], *secret.splitlines()):
            message = message.replace(form, "<secret>") if form.strip() else message
    # The message is cut between words, so that the controller can still recognize a secret in it.
    return f"{result['task']}: {' '.join(message.split()[:60])}"


def apply(settings, host, home, checksum):
    if missing_modules(REQUEST["optional_modules"]):
        # Only Ansible knows whether this node includes the files that need them, so check mode finds out first.
        for result in play(settings, host, home, True):
            unresolved = re.search(r"couldn't resolve module/action '([^']+)'", result.get("message", ""))
            if unresolved:
                raise Stop("collection-missing", unresolved[1])
    remove(f"{STATE}/applied")
    failures = [one for one in play(settings, host, home, False) if one["kind"] == "failed"]
    if failures:
        raise Stop("failed", describe_failure(failures[-1], settings))
    remove(f"{STATE}/handlers")
    # What check mode reports right after a run cannot be drift, and so marks the tasks that it cannot verify.
    store("applied", {"sha256": checksum, "unverifiable": findings(play(settings, host, home, True))})
    for name in os.listdir(STATE):
        if re.fullmatch("[0-9a-f]{64}", name) and name not in settings.get("large_files", {}).values():
            remove(f"{STATE}/{name}")


def is_covered(result, home):
    """Returns whether a `verify` reads what check mode could not. The controller runs and judges that command."""
    tasks = REQUEST["covered_tasks"]
    return any(is_result_of(result, task, home) and result["kind"] in task["kinds"] for task in tasks)


def check(settings, host, home, unverifiable):
    results = play(settings, host, home, True)
    # A new `verify` can make a task dependent without a run, and another run would end at the same task.
    drift = [one for one in findings(results) if one not in unverifiable and one[0] not in ("dependent", "ended")]
    unchecked = findings(one for one in results if not is_covered(one, home))
    status, listed = ("drift", drift) if drift else ("claimed", unchecked) if unchecked else ("verified", [])
    lines = [f"{status} {len(listed)}"]
    for kind, task in listed:
        line = f"{kind}\t{task}"
        if len("\n".join([*lines, line]).encode()) > MAX_REPORT_BYTES:
            break
        lines.append(line)
    print("\n".join(lines))


def preview(settings, host, home):
    results = play(settings, host, home, True)
    unknown = [f"{kind}\t{task}" for kind, task in findings(results) if kind != "changed"]
    failures = [f"failure\t{describe_failure(one, settings)}" for one in results if one["kind"] == "failed"]
    lines = [*changes(read_results(home)), *unknown, *failures]
    print("\n".join([f"previewed {len(lines)}", *lines]))


def main(home, variables):
    is_check = MODE == "check"
    os.environ.clear()
    os.environ.update(variables)
    write(f"{home}/ansible.cfg", CONFIGURATION.encode())
    listing = read_shipped("listing", LISTING)
    if MODE == "trial":
        remove(LISTING)
    checksum = hashlib.sha256(listing).hexdigest()
    applied = json.loads(read(f"{STATE}/applied", b"{}"))
    is_current = checksum == REQUEST["sha256"] and (not is_check or applied.get("sha256") == checksum)
    missing = missing_modules(REQUEST["required_modules"]) if not is_check or not is_current else []
    if missing:
        raise Stop("collection-missing", ", ".join(missing[:5]))
    # A check runs only what a run has applied, and so never the role of an unmerged change.
    if not is_current:
        raise Stop("unfinished" if checksum == REQUEST["sha256"] else "role-changed")
    settings = unpack(listing, home)
    host = write_inventory(settings, home)
    write(f"{home}/callbacks/rollcall.py", CALLBACK.encode())
    if is_check:
        check(settings, host, home, applied["unverifiable"])
    elif MODE == "preview":
        preview(settings, host, home)
    elif MODE == "trial":
        play(settings, host, home, True)
    else:
        apply(settings, host, home, checksum)


def run():
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda *_: sys.exit(124))
    # Variables stay in memory. Scripts and large archives need a disk that allows programs.
    directories = [work_directory()]
    try:
        if not IS_READING:
            directories.append(temporary_directory("/var/tmp"))
        home, shared = f"{directories[0]}/private", f"{directories[-1]}/shared"
        os.mkdir(home, 0o700)
        os.mkdir(shared)
        os.chmod(shared, 0o1733)
        main(home, environment(home, shared))
        return 0
    except Stop as stop:
        print(f"{stop.status} {stop.detail}".strip())
        return 0 if IS_READING else 1
    finally:
        for directory in directories:
            shutil.rmtree(directory, ignore_errors=True)


sys.exit(run())
