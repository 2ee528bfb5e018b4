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
from ansible.executor.task_queue_manager import TaskQueueManager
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


def load_module(name):
    """Loads a module of the run's directory. That is not added to the module path, because it has links into the project."""
    spec = importlib.util.spec_from_file_location("conn3x_" + name, os.path.join(RUN_DIRECTORY, name + ".py"))
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


isolation, inputs = load_module("isolation"), load_module("inputs")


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
        return dict(get_input()["hostVars"]) if any(name in get_input()["hosts"] for name in names) else {}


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


def list_objects(kind):
    """Finds the objects to which Ansible gives a callback no reference."""
    return [one for one in gc.get_objects() if issubclass(type(one), kind)]


def match_hosts(plays, inventory):
    """Returns the names of the hosts that the plays match, or may match because their patterns are templates."""
    patterns = ["all"] if plays is None else ["all" if "{" in str(play.hosts) else play.hosts for play in plays]
    return {host.name for pattern in patterns for host in inventory.get_hosts(pattern, ignore_limits=True, ignore_restrictions=True)}


def limit_hosts(inventory, is_included):
    get_hosts = inventory.get_hosts

    def get_included_hosts(pattern="all", ignore_limits=False, *rest, **named):
        return [one for one in get_hosts(pattern, ignore_limits, *rest, **named) if ignore_limits or is_included(one.name)]

    inventory.get_hosts = get_included_hosts


def describe_project(plays, inventory):
    """Returns the `AnsibleProject` of playbook-events.ts. If the plays are None, they may match any host and use any role."""
    roles = [one for play in plays or [] for role in play.get_roles() for one in [role] + role.get_all_dependencies()]
    outputs = ["DEFAULT_LOG_PATH", "CACHE_PLUGIN_CONNECTION", "DEFAULT_VAULT_PASSWORD_FILE"]
    return {
        "roles": [one.get_role_path() for one in roles] if plays else list(filter(os.path.isdir, constants.DEFAULT_ROLES_PATH)),
        "inventories": inventory._sources,
        "privateFiles": [path for path in [getattr(constants, name, None) for name in outputs] if path],
        "hosts": list(inventory.hosts),
        "matchedHosts": list(match_hosts(plays, inventory)),
    }


def name_task(task):
    """Returns "ROLE : TASK". Ansible names a role by its path if the playbook does."""
    role, separator, name = task.get_name().partition(" : ")
    return (os.path.basename(role) if separator and os.path.isabs(role) else role) + separator + name


def unpack(result):
    """Returns the host, the task and the values of a result. Ansible has already removed the values that no_log hides."""
    return (result.host, result.task, result.result) if hasattr(result, "task") else (result._host, result._task, result._result)


def describe(values):
    failed = [one for one in values.get("results", []) if hasattr(one, "get") and one.get("failed")]
    parts = [values.get(key) for key in ("censored", "msg", "stdout", "stderr", "module_stderr")]
    return "\n".join([str(part).strip() for part in parts if part] + [describe(one) for one in failed])


class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "stdout"
    CALLBACK_NAME = "conn3x"

    manager = None
    # The plays that have not started, by their IDs. It is None until the second playbook starts.
    plays = None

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
        inventory, pattern = self.manager._inventory, data["extraVars"]["conn3x"]["fact_hosts"]
        # The project's notifications and reports are about its own playbook.
        self.others = [one for one in list_objects(CallbackBase) if one is not self and not one.disabled]
        for other in self.others:
            other.disabled = True
        self.manager.extra_vars.update(data["extraVars"])
        if not data["hosts"]:
            # The second playbook may fail to load without the step's variables.
            emit(event="project", project=describe_project(None, inventory))
            return
        self.hosts = {name: one for name, one in data["hosts"].items() if name in inventory.hosts}
        self.list_inputs = inputs.record_inputs(os.path.join(RUN_DIRECTORY, "inputs"), inventory._sources)
        fail_prompts()
        isolation.restrict_facts(self.manager)
        isolation.pin_local_interpreter(self.manager)
        isolation.supply_login_environments(self.hosts)
        others = [one.name for one in inventory.get_hosts(pattern)]
        if not others and pattern != "!all":
            abort('The pattern "%s" of gather_facts_from matches no host of the inventory.' % pattern)
        inventory._subset = [name for name in others if name not in self.hosts or len(self.hosts) > 1] or ["!all"]
        if any(name in self.hosts for name in inventory._subset):
            isolation.set_logins(self.manager, self.hosts)

    def start_playbook(self, plays, data):
        inventory = self.manager._inventory
        if not data["hosts"]:
            emit(event="project", project=describe_project(plays, inventory))
            sys.exit(0)
        for other in self.others:
            other.disabled = False
        inventory._subset = None
        if data["isIndependent"] or (match_hosts(plays, inventory) & set(inventory.hosts)) - set(self.hosts):
            self.manager._options_vars["ansible_limit"] = ",".join(self.hosts)
            absent = set(inventory.hosts) - set(self.hosts)
            # Unlike --limit, a shared run keeps the plays for localhost and for the hosts of add_host, on which the others may rely.
            limit_hosts(inventory, lambda name: name in self.hosts if data["isIndependent"] else name not in absent)
        # The variables next to the playbook are known only now.
        isolation.set_logins(self.manager, self.hosts)
        self.plays, self.matched, self.waiting = {play._uuid: play for play in plays}, set(), set()

    def v2_playbook_on_play_start(self, play):
        """Ansible calls this for each batch of `serial`."""
        if self.plays is None:
            return
        inventory = self.manager._inventory
        batch = {host.name for host in inventory.get_hosts(play.hosts)}
        if self.plays.pop(play._uuid, None):
            self.waiting = match_hosts([play], inventory)
            self.matched |= self.waiting
        self.waiting -= batch

    def v2_playbook_on_stats(self, stats):
        inventory, (queue,) = self.manager._inventory, list_objects(TaskQueueManager)
        # With any_errors_fatal or max_fail_percentage, these include hosts on which no task has failed.
        stopped = set(queue._failed_hosts) | set(queue._unreachable_hosts)
        failed = {name for name in stopped if name in stats.failures or name in stats.dark}
        if self.plays is None:
            if not failed:
                return
            outcomes = dict.fromkeys(self.hosts, "stopped")
        else:
            if stopped or self.plays:
                stopped |= self.waiting | match_hosts(self.plays.values(), inventory)
            outcomes = {name: "unmatched" for name in self.hosts if name not in self.matched}
            outcomes.update({name: "stopped" for name in self.hosts if name in stopped})
        outcomes.update({name: "missing" for name in get_input()["hosts"] if name not in self.hosts})
        outcomes.update(dict.fromkeys(sorted(failed), "failed"))
        emit(event="end", outcomes=list(outcomes.items()), inputs=self.list_inputs())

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
        if not unpack(result)[1].loop:
            self.v2_runner_item_on_ok(result)
        self.report_effects(result)

    def v2_runner_item_on_ok(self, result):
        _, task, values = unpack(result)
        if task.action.split(".")[-1] == "debug":
            shown = {name: value for name, value in values.items() if not name.startswith("_ansible")}
            self._clean_results(shown, task.action)
            message = shown.get("msg", shown)
            self.report("debug", result, message if isinstance(message, str) else self._dump_results(shown))

    def v2_runner_on_failed(self, result, ignore_errors=False):
        self.report_effects(result)
        self.report("ignored failure" if ignore_errors else "failed", result, describe(unpack(result)[2]))

    def v2_runner_on_unreachable(self, result):
        self.v2_runner_on_failed(result, unpack(result)[1].ignore_unreachable)

    def report_effects(self, result):
        if result.is_changed():
            self.report("changed", result)
        for warning in unpack(result)[2].get("warnings", []):
            # Ansible gives this one for every host that has no ansible_python_interpreter.
            if "discovered Python interpreter" not in str(warning):
                self.report("warning", result, warning)

    def report(self, event, result, message=""):
        host, task, _ = unpack(result)
        if self.plays is None:
            emit(event=event, host=host.name, task="Gather the facts of %s" % host.name, message=message)
        else:
            emit(event=event, host=host.name, task=name_task(task), file=task.get_path(), message=message)
