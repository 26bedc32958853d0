"""An Ansible callback that records each task whose result is not a plain "ok"."""

import importlib
import json
import os
import signal

from ansible.playbook.handler import Handler
from ansible.plugins.callback import CallbackBase
from ansible.plugins.loader import connection_loader

PACKAGE_MODULES = {"apt", "dnf", "yum", "package"}
PACKAGE_ARGUMENTS = {"name", "pkg", "package", "deb", "upgrade", "autoremove"}
WRITING_MODULES = {"copy", "template", "file", "lineinfile", "blockinfile", "replace", "user", "service", "systemd"}
# These are the messages of the stand-ins for tasks that must not run.
SKIP, STOP = "rollcall: skip", "rollcall: stop"
ENDINGS = {"end_play", "end_host", "end_batch", "end_role"}
PLAYBOOK_PROCESS = os.getpid()
# The fields of a result that no_log leaves visible, before ansible-core 2.21 and since.
VISIBLE_FIELDS = [("ansible.executor.task_result", "_PRESERVE"), ("ansible._internal._task", "PRESERVE")]


def show_skip_reasons():
    """With no_log, Ansible also hides why it skipped a task. If these lists are ever gone, such a task is unverifiable."""
    for module_name, name in VISIBLE_FIELDS:
        try:
            module = importlib.import_module(module_name)
            fields = getattr(module, name)
        except (ImportError, AttributeError):
            continue
        setattr(module, name, type(fields)([*fields, "skip_reason"]))


def append(path, value):
    with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_APPEND, 0o600), "w") as file:
        file.write(json.dumps(value) + "\n")


def module_of(task):
    return str(task.action).rsplit(".", 1)[-1]


def name_of(task):
    """The name is taken as written, because a rendered one may contain a secret."""
    source = getattr(task, "_ds", None)
    written = source if isinstance(source, dict) else {}
    return " ".join(str(written.get("name") or "").split())


def identity_of(task):
    path, _, line = (task.get_path() or "").rpartition(":")
    return [os.path.realpath(path), line, name_of(task)]


def label_of(task):
    name = (name_of(task) or module_of(task))[:70]
    place = (task.get_path() or "").replace(os.environ["ROLLCALL_PLAY"], "").removeprefix("roles/")
    return f'"{name}" ({place[-90:]})'


def only_refreshes_packages(task):
    return module_of(task) in PACKAGE_MODULES and not PACKAGE_ARGUMENTS & set(task.args)


def ends_play(task):
    return module_of(task) == "meta" and task.args.get("_raw_params") in ENDINGS


def hides_changes(task, fields):
    if module_of(task) in WRITING_MODULES:
        return str(task.changed_when).strip("[']").lower() in ("false", "no")
    return "would have run" in str(fields.get("msg"))


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "stdout"
    CALLBACK_NAME = "rollcall"

    def __init__(self):
        super().__init__()
        # Results carry a copy of their task, whose keywords are already rendered.
        self.tasks = {}
        self.current = None
        self.refuse_connections()
        show_skip_reasons()

    def refuse_connections(self):
        """Validation cannot see a connection that a variable chooses, or a task that the role includes from the node."""
        load = connection_loader.get_with_context

        def load_only_local(name, *arguments, **options):
            if str(name).rsplit(".", 1)[-1] != "local" and not options.get("class_only"):
                self.end_play("stopped", self.current)
            return load(name, *arguments, **options)

        connection_loader.get_with_context = load_only_local

    def end_play(self, kind, task):
        """Neither `rescue` nor `ignore_errors` can catch this. The caller may be a worker, which Ansible has forked."""
        try:
            self.record(kind, task)
        finally:
            os.kill(PLAYBOOK_PROCESS, signal.SIGKILL)
            os._exit(1)

    def record(self, kind, task, message=""):
        task = self.tasks.get(task._uuid, task)
        result = {"kind": kind, "task": label_of(task), "identity": identity_of(task), "message": message}
        append(os.environ["ROLLCALL_RESULTS"], {**result, "is_handler": isinstance(task, Handler)})

    def v2_playbook_on_task_start(self, task, is_conditional=False):
        self.tasks[task._uuid] = self.current = task
        self.record("started", task)
        # Ansible reports a result for this module only if it skips the task.
        if module_of(task) == "meta":
            self.record("ended" if ends_play(task) else "dependent", task)
        # Validation finds these in the role's own files, but not in a file that the role includes from the node.
        if os.environ["ROLLCALL_STRICT"] and task.check_mode is False:
            self.end_play("unapproved", task)

    v2_playbook_on_handler_task_start = v2_playbook_on_task_start

    def note_notifications(self, result):
        notified = result._task_fields.get("notify") or []
        for name in [notified] if isinstance(notified, str) else notified:
            if os.environ["ROLLCALL_HANDLERS"] and result._result.get("changed") and "{{" not in name:
                append(os.environ["ROLLCALL_HANDLERS"], str(name))

    def v2_runner_on_ok(self, result):
        task = self.tasks.get(result._task._uuid, result._task)
        self.note_notifications(result)
        if result._result.get("changed"):
            if not only_refreshes_packages(task):
                self.record("changed", task)
        elif hides_changes(task, result._result):
            self.record("hidden", task)

    def v2_runner_item_on_ok(self, result):
        self.note_notifications(result)

    def v2_runner_on_skipped(self, result):
        task = self.tasks.get(result._task._uuid, result._task)
        if ends_play(task):
            self.record("continued", task)
        # The items of a loop are reported one by one.
        if task.loop is None and task.loop_with is None:
            self.v2_runner_item_on_skipped(result)
        elif not result._result.get("results"):
            self.record("dependent", task)

    def v2_runner_item_on_skipped(self, result):
        task = self.tasks.get(result._task._uuid, result._task)
        if task.args.get("msg") in (SKIP, STOP):
            return
        if "ansible_check_mode" in str(task.when):
            self.record("excluded", task)
        elif "skip_reason" not in result._result:
            self.record("skipped", task)
        else:
            # The runner knows which tasks depend on a result that check mode lacks, and drops the others.
            self.record("dependent", task)

    def v2_runner_on_failed(self, result, ignore_errors=False):
        task = self.tasks.get(result._task._uuid, result._task)
        fields = result._result
        if module_of(task) == "fail" and any(one.get("msg") == STOP for one in [fields, *fields.get("results", [])]):
            self.end_play("stopped", task)
        if ignore_errors and "ansible_check_mode" not in str(task.ignore_errors):
            return
        fields = next((item for item in fields.get("results", []) if item.get("failed")), fields)
        details = [fields.get("censored") or fields.get("msg"), str(fields.get("stderr") or "").strip().split("\n")[-1]]
        self.record("failed", task, ": ".join(str(part) for part in details if part))

    v2_runner_on_unreachable = v2_runner_on_failed
