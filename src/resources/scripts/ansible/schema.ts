/** @module Settings of `conn3x_ansible`. */

import {
  bool,
  credentialFlag,
  credentialsKey,
  dynamic,
  ignoreSecretChanges,
  isPlainObject,
  migrationScope,
  type Plain,
  type Show,
  stepTriggers,
  string,
  stringList,
  stringMap,
} from "../../framework/index.ts";
import { checkNotEmpty } from "../command/settings.ts";

/** The variables that the `ssh` settings determine. */
const loginVariable =
  /^ansible_(?:connection|host|port|user|password|private_key\w*|(?:ssh|scp|sftp)_(?!pipelining)\w+|(?:become|sudo|su|doas)(?:_user|_method|_pass|_password)?)$/;

function checkVariables(variables: Plain, show: Show): string | undefined {
  if (!isPlainObject(variables)) return "must be an object, such as { port = 9100 }";
  const invalid = Object.keys(variables).find((name) => !/^[A-Za-z_]\w*$/.test(name));
  if (invalid !== undefined)
    return `has an invalid variable name${show(` "${invalid}"`)}. A name must consist of letters, digits and underscores, and must not start with a digit`;
  const login = Object.keys(variables).find((name) => loginVariable.test(name));
  return (
    login && `must not set ${login}, because Ansible uses the login of the step. Use the ssh block instead`
  );
}

export type AnsibleSettings = typeof ansibleSettings;

export const ansibleSettings = {
  playbook: string({
    optional: true,
    oneOf: "content",
    localInputs: "playbook",
    description:
      "The path of a playbook, which runs once for all hosts of the step, as with `ansible-playbook`. Exactly one of `playbook` and `role` is required.",
    check: checkNotEmpty,
  }),
  role: string({
    optional: true,
    oneOf: "content",
    localInputs: "role",
    description:
      "The path of the role, such as `./roles/monitoring`, or the name of an installed role. A value without a slash is a name, which Ansible searches in the `roles` of `directory`, in its `roles_path` and in its collections.",
    check: checkNotEmpty,
  }),
  directory: string({
    optional: true,
    localInputs: "directory",
    description:
      "The directory of the Ansible project, in which Ansible runs and finds its `ansible.cfg`. Defaults to the directory of the playbook. For a role, it defaults to the configuration's directory.",
    check: checkNotEmpty,
  }),
  tags: stringList({
    optional: true,
    description: "Runs only the tasks with these Ansible tags, like `--tags`.",
  }),
  skip_tags: stringList({
    optional: true,
    description: "Skips the tasks with these Ansible tags, like `--skip-tags`.",
  }),
  gather_facts_from: string({
    optional: true,
    description:
      "A pattern of other hosts in the inventory, such as `web:db`. Their facts are gathered first, with their logins from the inventory, so that tasks can read them in `hostvars`.",
    check: checkNotEmpty,
  }),
  vars: dynamic({
    optional: true,
    description:
      "An object with variables, which keep their types and are never evaluated as templates. For a playbook, they are extra variables. For a role, they take precedence over its `defaults` and `vars`.",
    check: checkVariables,
  }),
  secret_vars: stringMap({
    optional: true,
    sensitive: true,
    writeOnly: "secret_vars_set",
    credential: { refresh: ["check"] },
    description:
      "Further variables that contain secrets. They are masked in all output, are never stored in the state, and accept ephemeral values. A new value runs the step again.",
    check: (variables, show) =>
      Object.values(variables).includes(null as never)
        ? "must not contain null"
        : checkVariables(variables, show),
  }),
  secret_vars_set: credentialFlag("secret_vars"),
  credentials: credentialsKey,
  ignore_secret_changes: ignoreSecretChanges,
  inventory: string({
    optional: true,
    localInputs: "inventory",
    description:
      "The path of an Ansible inventory, which provides the other hosts, `group_vars` and `host_vars`. It cannot change the address or the login of the step's host. A playbook defaults to the inventory of its `ansible.cfg`.",
    check: checkNotEmpty,
  }),
  host_name: string({
    optional: true,
    fromHost: "name",
    description: "The `inventory_hostname`. In a circuit, it defaults to `host.name`.",
    check: (name) =>
      /[[\]]|^[^:]*:\d+$/.test(name)
        ? "must not contain brackets or end with a port, because Ansible would split it"
        : undefined,
  }),
  host_groups: stringList({
    optional: true,
    fromHost: "groups",
    fromHostWith: "role",
    description: "The groups of the host, for a role. In a circuit, they default to `host.groups`.",
  }),
  host_vars: dynamic({
    optional: true,
    fromHost: "vars",
    fromHostWith: "role",
    description:
      "An object with the variables of the host, for a role. They are never evaluated as templates. In a circuit, it defaults to `host.vars`. Set it to `{}` if they should neither be stored with the step nor run the role again.",
  }),
  triggers: stepTriggers,
  migration_scope: migrationScope,
  check: bool({
    optional: true,
    enablesInspection: true,
    hostEffect: false,
    description:
      "Whether plans and drift checks run Ansible in check mode, and report the tasks that would change as drift. It is slow, and a task with `check_mode: false` still changes the host. Defaults to `false`.",
  }),
  force_handlers: bool({
    optional: true,
    hostEffect: false,
    description: "Whether Ansible's own handlers also run if a later task fails. Defaults to `false`.",
  }),
  independent_hosts: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether each host gets its own run with `--limit HOST`, and only if it needs one. Set it only if no task waits for, reads or delegates to another host. OpenTofu, Terraform and workers require it for a playbook on several hosts. Defaults to `false`.",
  }),
  sha256: string({
    computed: true,
    description: "A hash of the files of the project or the role, and of the inventory.",
  }),
  file_hashes: string({
    computed: true,
    internal: true,
    description: "A short hash of each file, with which a plan names the changed ones.",
  }),
  other_inputs: stringList({
    computed: true,
    internal: true,
    description: "The paths that Git ignores and the environment variables that the last run has read.",
  }),
  other_inputs_hash: string({
    computed: true,
    internal: true,
    description: "A scrypt hash of the contents of `other_inputs`.",
  }),
  pending_tasks: stringList({
    computed: true,
    observed: true,
    volatile: true,
    description: "With `check`, the tasks that would have changed the host at the last refresh.",
  }),
};
