"""Keeps the login of a step, and the programs that run on the controller, independent of inventories and hosts.

Ansible has no interface for this, so these functions wrap its private ones. `plugin.py` calls them before the first task.
"""

import contextlib
import os
import subprocess
import sys

from ansible import constants
from ansible.errors import AnsibleError
from ansible.plugins.action import ActionBase
from ansible.plugins.loader import become_loader, connection_loader, shell_loader


def restrict_facts(manager):
    """Keeps the settings of Ansible's own plug-ins and programs independent of facts."""
    loaders = {"connection": connection_loader, "become": become_loader, "shell": shell_loader}
    get_vars, loaded = manager.get_vars, set()

    def restrict_settings():
        list_definitions = constants.config.get_configuration_definitions
        groups = [list_definitions()] + [options for kind in loaders for options in list_definitions(kind).values()]
        names = {entry["name"] for options in groups for option in options.values() for entry in option.get("vars", [])}
        names.update(["ansible_rsync_path", "inventory_hostname"], constants.RESTRICTED_RESULT_KEYS)
        constants.RESTRICTED_RESULT_KEYS = tuple(names)

    def get_task_vars(*args, **named):
        found = get_vars(*args, **named)
        # The settings of a collection's plug-in are unknown until it is loaded.
        for kind, keyword in [("connection", "connection"), ("become", "become_method")]:
            name = str(found.get("ansible_" + keyword) or getattr(named.get("task"), keyword, None))
            if (kind, name) not in loaded and "{" not in name:
                loaded.add((kind, name))
                with contextlib.suppress(AnsibleError):
                    loaders[kind].get(name, class_only=True)
                restrict_settings()
                found = get_vars(*args, **named)
        # Ansible exempts the names that start like those of the host keys.
        if "ssh_host_key_checking" in found.get("ansible_facts", {}):
            found.pop("ansible_ssh_host_key_checking", None)
        return found

    for loader in loaders.values():
        list(loader.all(class_only=True))
    restrict_settings()
    manager.get_vars = get_task_vars


def pin_local_interpreter(manager):
    """Uses Ansible's own Python for the tasks that run on the controller on behalf of a remote host."""
    configure = ActionBase._configure_module

    def is_local(name):
        host = manager._inventory.get_host(name)
        return host is not None and str(manager.get_vars(host=host).get("ansible_connection")).endswith("local")

    def pin(found):
        facts = dict(found.get("ansible_facts", {}), discovered_interpreter_python=sys.executable)
        return dict(found, ansible_facts=facts)

    def configure_module(action, module_name, module_args, task_vars):
        delegate = action._task.delegate_to
        if action._connection.transport == "local" and not is_local(delegate or task_vars["inventory_hostname"]):
            task_vars = pin(task_vars)
            if delegate:
                task_vars["ansible_delegated_vars"] = {delegate: pin(task_vars["ansible_delegated_vars"][delegate])}
        return configure(action, module_name, module_args, task_vars)

    ActionBase._configure_module = configure_module


def supply_login_environments(hosts):
    """Adds a login's environment variables to the processes that have its argument, so that no other process inherits them."""
    start = subprocess.Popen.__init__
    environments = {one["loginEnv"]["argument"]: one["loginEnv"]["variables"] for one in hosts.values() if "loginEnv" in one}

    def start_process(process, args, *rest, **named):
        for argument in map(os.fsdecode, args if isinstance(args, list) else []):
            if argument in environments:
                named["env"] = dict(named.get("env") or os.environ, **environments[argument])
        start(process, args, *rest, **named)

    subprocess.Popen.__init__ = start_process


def set_logins(manager, hosts):
    """Replaces the inventory's logins, and adds the extra variables that differ between the hosts.

    As in Ansible, the variables of a play or task take precedence over a login.
    """
    get_vars, logins = manager.get_vars, {}
    for host, data in hosts.items():
        defined = get_vars(host=manager._inventory.get_host(host))
        login = dict({name: value for name, value in data["replacedVars"].items() if name in defined}, **data["loginVars"])
        logins[host] = [(name, defined.get(name), value) for name, value in login.items()]

    def get_vars_with_login(*args, **named):
        found, task = get_vars(*args, **named), named.get("task")
        host = found.get("inventory_hostname")
        if host in hosts:
            found.update({name: value for name, defined, value in logins[host] if found.get(name) == defined})
            found.update(hosts[host]["vars"])
            # rsync would otherwise start ssh without the key and the jump hosts of the login.
            if task and task.action.endswith("synchronize") and task.delegate_to in (None, "localhost"):
                task.args.setdefault("use_ssh_args", True)
        return found

    manager.get_vars = get_vars_with_login
