"""Records the files and environment variables that a run reads. Ansible's workers are processes, so they share a file."""

import json
import os
import time

from ansible.parsing.dataloader import DataLoader
from ansible.plugins.action import ActionBase
from ansible.plugins.loader import lookup_loader


def record_inputs(path, known):
    """Starts the recording in the file `path`, and returns a function that lists the paths and the "$NAME"s so far."""
    seen, start = set(), time.time()

    def add(names):
        for name in set(names) - seen:
            seen.add(name)
            with open(path, "a") as file:
                file.write(json.dumps(name if name.startswith("$") else os.path.realpath(name)) + "\n")

    def wrap(owner, name, select, is_generated=False):
        method = getattr(owner, name)

        def call(this, *args, **named):
            result = method(this, *args, **named)
            names = [str(one) for one in select(this, result, *args, *named.values()) if one]
            # The run's own products, such as an archive, would differ between checkouts.
            add(one for one in names if is_generated or not (os.path.isfile(one) and os.path.getmtime(one) >= start))
            return result

        setattr(owner, name, call)

    def find_synchronized(action, *_):
        task = action._task
        if not task.action.endswith("synchronize") or task.args.get("mode") == "pull":
            return []
        bases = [action._loader.get_basedir()] + ([os.path.join(task._role._role_path, "files")] if task._role else [])
        return [os.path.join(base, str(task.args.get("src"))) for base in bases]

    def list_inputs():
        with open(path, "a+") as file:
            file.seek(0)
            return sorted({json.loads(line) for line in file})

    add(known)
    wrap(DataLoader, "load_from_file", lambda loader, _, name, *rest: [loader.path_dwim(name)])
    wrap(DataLoader, "path_dwim_relative_stack", lambda _, found, *rest: [found])
    wrap(ActionBase, "run", find_synchronized)
    wrap(lookup_loader.get("env", class_only=True), "run", lambda _, found, terms, *rest: ["$" + str(one).split()[0] for one in terms])
    find_passwords = lambda lookup, _, terms, *rest: [lookup._loader.path_dwim(one.split(" ")[0]) for one in terms]
    wrap(lookup_loader.get("password", class_only=True), "run", find_passwords, is_generated=True)
    return list_inputs
