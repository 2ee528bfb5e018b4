"""The plug-ins through which Conn3x talks to ansible-playbook.

Ansible loads this file twice, as a vars plug-in and as the callback for standard output. The variables arrive as JSON on
standard input, so that they are in no file, argument or environment. The events leave as JSON lines on descriptor 3.
"""

import json
import os
import sys

from ansible.plugins.callback import CallbackBase
from ansible.plugins.vars import BaseVarsPlugin
from ansible.release import __version__

DOCUMENTATION = """
name: conn3x
short_description: Connects Ansible to Conn3x
description: Receives the variables of a step, and reports the progress of its role.
"""

RUN_DIRECTORY = os.path.dirname(os.path.dirname(os.path.realpath(__file__)))


def read_input():
    data = json.load(sys.stdin)
    # Since ansible-core 2.19, a string is a template only if it is marked as trusted.
    if [int(part) for part in __version__.split(".")[:2]] < [2, 19]:
        from ansible.utils.unsafe_proxy import wrap_var

        data["vars"] = {name: wrap_var(value) for name, value in data["vars"].items()}
    return data


class VarsModule(BaseVarsPlugin):
    """Supplies the host's variables next to the playbook, where they take precedence over those of any inventory."""

    data = None

    def get_vars(self, loader, path, entities):
        if os.path.realpath(path) != RUN_DIRECTORY:
            return {}
        if VarsModule.data is None:
            VarsModule.data = read_input()
        # A group can have the name of a host.
        names = [one.name for one in entities if hasattr(one, "address")]
        return dict(VarsModule.data["vars"]) if VarsModule.data["host"] in names else {}


def emit(**event):
    line = (json.dumps(event, default=str) + "\n").encode()
    try:
        while line:
            line = line[os.write(3, line) :]
    except OSError:
        # Conn3x has been killed, so no further task may start.
        os._exit(1)


def name_task(task):
    """Returns "ROLE : TASK". Ansible names a role by its path if the playbook does."""
    role, separator, name = task.get_name().partition(" : ")
    return (os.path.basename(role) if separator and os.path.isabs(role) else role) + separator + name


def unpack(result):
    """Returns the task and the values of a result. Ansible has already removed the values that no_log hides."""
    return (result.task, result.result) if hasattr(result, "task") else (result._task, result._result)


def describe(values):
    failed = [one for one in values.get("results", []) if hasattr(one, "get") and one.get("failed")]
    parts = [values.get(key) for key in ("censored", "msg", "stderr", "module_stderr")]
    return "\n".join([str(part).strip() for part in parts if part] + [describe(one) for one in failed])


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "stdout"
    CALLBACK_NAME = "conn3x"

    def v2_playbook_on_play_start(self, play):
        roles = [one for role in play.get_roles() for one in [role] + role.get_all_dependencies()]
        emit(event="roles", paths=[one.get_role_path() for one in roles])

    def v2_playbook_on_task_start(self, task, is_conditional):
        emit(event="task", task=name_task(task))

    def v2_playbook_on_handler_task_start(self, task):
        emit(event="task", task=name_task(task))

    def v2_runner_on_ok(self, result):
        if result.is_changed():
            emit(event="changed", task=name_task(unpack(result)[0]))

    def v2_runner_on_failed(self, result, ignore_errors=False):
        if not ignore_errors:
            self.v2_runner_on_unreachable(result)
        else:
            self.v2_runner_on_ok(result)

    def v2_runner_on_unreachable(self, result):
        task, values = unpack(result)
        emit(event="failed", task=name_task(task), file=task.get_path(), message=describe(values))
