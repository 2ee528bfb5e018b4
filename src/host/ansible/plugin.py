"""The plug-ins through which Conn3x exchanges data with ansible-playbook.

Ansible loads this file twice, as a vars plug-in and as the callback for standard output. The input arrives as JSON on
standard input, so that it is in no file, argument or environment. The events leave as JSON lines on descriptor 3.

Each run has two playbooks. The first one only gathers the facts of other hosts. Its start lets the callback define the
variables before Ansible loads the second one.
"""

import gc
import importlib.util
import json
import os
import sys

from ansible import constants
from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase
from ansible.plugins.callback import CallbackBase
from ansible.plugins.vars import BaseVarsPlugin
from ansible.release import __version__

DOCUMENTATION = """
name: conn3x
short_description: Connects Ansible to Conn3x
description: Receives the variables of a step, and reports the progress of its playbook.
"""

RUN_DIRECTORY = os.path.dirname(os.path.dirname(os.path.realpath(__file__)))

# The directory is not added to the module path, because it also has links to the project's directories.
spec = importlib.util.spec_from_file_location("conn3x_isolation", os.path.join(RUN_DIRECTORY, "isolation.py"))
isolation = importlib.util.module_from_spec(spec)
spec.loader.exec_module(isolation)


def get_input():
    """Returns the result of `toPluginInput` in run-playbook.ts. It is kept in `sys`, which both copies of this module share."""
    if not hasattr(sys, "conn3x_input"):
        data = json.load(sys.stdin)
        # Since ansible-core 2.19, a string is a template only if it is marked as trusted.
        if [int(part) for part in __version__.split(".")[:2]] < [2, 19]:
            from ansible.utils.unsafe_proxy import wrap_var

            data = wrap_var(data)
        sys.conn3x_input = data
    return sys.conn3x_input


class VarsModule(BaseVarsPlugin):
    """Supplies the host's variables next to a role's playbook, where they take precedence over those of any inventory."""

    def get_vars(self, loader, path, entities):
        if os.path.realpath(path) != RUN_DIRECTORY:
            return {}
        # A group can have the name of a host.
        names = [one.name for one in entities if hasattr(one, "address")]
        return dict(get_input()["hostVars"]) if get_input()["host"] in names else {}


def emit(**event):
    line = (json.dumps(event, default=str) + "\n").encode()
    try:
        while line:
            line = line[os.write(3, line) :]
    except OSError:
        # Conn3x has been killed, so no further task may start.
        os._exit(1)


def abort(message):
    """Ends the run, because Ansible only warns about an exception in a callback."""
    sys.stderr.write("ERROR! %s\n" % message)
    sys.exit(1)


def fail_prompts():
    """Fails a `pause` that waits for an answer. Without a terminal, Ansible would continue as if it had one."""
    run = ActionBase.run

    def run_action(action, *args, **named):
        task = action._task
        if type(action).__module__.endswith(".pause") and all(task.args.get(unit) is None for unit in ("seconds", "minutes")):
            raise AnsibleActionFail("The task waits for an answer, which Conn3x cannot give. Skip it with when or skip_tags.")
        return run(action, *args, **named)

    ActionBase.run = run_action


def list_other_callbacks(own):
    """Returns the enabled callbacks of the project. Ansible gives a callback no reference to them."""
    return [one for one in gc.get_objects() if issubclass(type(one), CallbackBase) and one is not own and not one.disabled]


def describe_project(plays, inventory):
    """Returns the `AnsibleProject` of run-playbook.ts. If the plays are None, they may match any host and use any role."""
    roles = [one for play in plays or [] for role in play.get_roles() for one in [role] + role.get_all_dependencies()]
    patterns = ["all"] if plays is None else ["all" if "{" in str(play.hosts) else play.hosts for play in plays]
    outputs = ["DEFAULT_LOG_PATH", "CACHE_PLUGIN_CONNECTION", "DEFAULT_VAULT_PASSWORD_FILE"]
    return {
        "roles": [one.get_role_path() for one in roles] if plays else list(filter(os.path.isdir, constants.DEFAULT_ROLES_PATH)),
        "inventories": inventory._sources,
        "privateFiles": [path for path in [getattr(constants, name, None) for name in outputs] if path],
        "hosts": list(inventory.hosts),
        "matchedHosts": list({host.name for pattern in patterns for host in inventory.get_hosts(pattern)}),
    }


def name_task(task):
    """Returns "ROLE : TASK". Ansible names a role by its path if the playbook does."""
    role, separator, name = task.get_name().partition(" : ")
    return (os.path.basename(role) if separator and os.path.isabs(role) else role) + separator + name


def unpack(result):
    """Returns the task and the values of a result. Ansible has already removed the values that no_log hides."""
    return (result.task, result.result) if hasattr(result, "task") else (result._task, result._result)


def describe(values):
    failed = [one for one in values.get("results", []) if hasattr(one, "get") and one.get("failed")]
    parts = [values.get(key) for key in ("censored", "msg", "stdout", "stderr", "module_stderr")]
    return "\n".join([str(part).strip() for part in parts if part] + [describe(one) for one in failed])


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "stdout"
    CALLBACK_NAME = "conn3x"

    manager = None
    # The number of plays that have matched the host. It is None until the second playbook starts.
    matching_plays = None

    def v2_playbook_on_start(self, playbook):
        try:
            if self.manager is None:
                self.manager = playbook.get_plays()[0].get_variable_manager()
                self.start_gathering(get_input())
            else:
                self.start_playbook(playbook.get_plays(), get_input())
        except Exception as error:
            abort("Conn3x failed to prepare the run with ansible-core %s: %r" % (__version__, error))

    def start_gathering(self, data):
        inventory, host, pattern = self.manager._inventory, data["host"], data["extraVars"]["conn3x"]["fact_hosts"]
        # The project's notifications and reports are about its own playbook.
        self.others = list_other_callbacks(self)
        for other in self.others:
            other.disabled = True
        self.manager.extra_vars.update(data["extraVars"])
        if host is None:
            # The second playbook may fail to load without the step's variables.
            emit(event="project", project=describe_project(None, inventory))
            return
        # A limit also matches a group, and it may be a pattern.
        if [one.name for one in inventory.get_hosts("all")] != [host]:
            emit(event="excluded", reason="missing")
            sys.exit(1)
        fail_prompts()
        isolation.restrict_facts(self.manager)
        isolation.pin_local_interpreter(self.manager)
        if "loginEnv" in data:
            isolation.supply_login_environment(**data["loginEnv"])
        others = [one.name for one in inventory.get_hosts(pattern, ignore_limits=True)]
        if not others and pattern != "!all":
            abort('The pattern "%s" of gather_facts_from matches no host of the inventory.' % pattern)
        inventory._subset = [name for name in others if name != host] or ["!all"]

    def start_playbook(self, plays, data):
        inventory, host = self.manager._inventory, data["host"]
        if host is None:
            emit(event="project", project=describe_project(plays, inventory))
            sys.exit(0)
        for other in self.others:
            other.disabled = False
        inventory._subset = [host]
        isolation.set_login(self.manager, inventory.get_host(host), data)
        self.matching_plays = 0

    def v2_playbook_on_play_start(self, play):
        if self.matching_plays is not None:
            self.matching_plays += 1

    def v2_playbook_on_no_hosts_matched(self):
        if self.matching_plays is not None:
            self.matching_plays -= 1

    def v2_playbook_on_stats(self, stats):
        if self.matching_plays == 0:
            emit(event="excluded", reason="unmatched")

    def v2_playbook_on_vars_prompt(
        self, varname, private=True, prompt=None, encrypt=None, confirm=False, salt_size=None, salt=None, default=None, unsafe=None
    ):
        if default is None:
            abort('The playbook prompts for the variable "%s". Set it in vars or secret_vars.' % varname)

    def v2_playbook_on_task_start(self, task, is_conditional):
        emit(event="task", task=name_task(task))

    def v2_playbook_on_handler_task_start(self, task):
        emit(event="task", task=name_task(task))

    def v2_runner_on_ok(self, result):
        if result.is_changed():
            emit(event="changed", task=name_task(unpack(result)[0]))

    def v2_runner_on_failed(self, result, ignore_errors=False):
        self.v2_runner_on_ok(result)
        if not ignore_errors:
            self.report_failure(result)

    def v2_runner_on_unreachable(self, result):
        if not unpack(result)[0].ignore_unreachable:
            self.report_failure(result)

    def report_failure(self, result):
        task, values = unpack(result)
        if self.matching_plays is None:
            host = result.host if hasattr(result, "host") else result._host
            emit(event="failed", task="Gather the facts of %s" % host, message=describe(values))
        else:
            emit(event="failed", task=name_task(task), file=task.get_path(), message=describe(values))
