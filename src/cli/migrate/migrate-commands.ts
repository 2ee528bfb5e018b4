/** @module Declares the `conn3x migrate` subcommands. */
import { type CommandDefinition, command } from "../command.ts";
import { oneOf } from "../command-line/option.ts";

export const migrateCommands: readonly CommandDefinition[] = [
  command({
    name: "migrate ansible",
    summary: "Translate an Ansible playbook or role into circuits and modules",
    description:
      "This command writes a module for each role, a circuit for each play, and the report MIGRATION.md, which classifies every task. It runs no code from the project, does not connect to hosts, and never overwrites files. The exit code is 2 if some tasks or values must be translated by hand, or if a kept playbook has constructs that behave differently with --limit.",
    args: [
      { name: "PLAYBOOK_OR_ROLE", description: "A playbook, or the directory of a role", required: true },
    ],
    options: [
      {
        kind: "value",
        name: "out",
        value: "DIR",
        description: "Directory to create, which must be new or empty (default conn3x)",
      },
      {
        kind: "value",
        name: "inventory",
        value: "PATH",
        description: "Ansible inventory from which the circuits read their hosts and variables",
      },
      {
        kind: "value",
        name: "roles-path",
        value: "DIRS",
        description: "Further directories that contain roles or collections, separated by colons",
      },
      {
        kind: "value",
        name: "os",
        value: "SYSTEMS",
        description:
          "Translate only the tasks for these distributions, such as Debian-13,Ubuntu-24.04. Versions are optional",
      },
      {
        kind: "value",
        name: "inputs",
        value: "NAMES|all",
        description:
          "Variables of roles that stay input variables although neither the inventory nor the playbook sets them, separated by commas",
      },
      {
        kind: "flag",
        name: "keep-playbook",
        initial: false,
        description: "Translate nothing, and write a circuit that runs the unchanged playbook with Ansible",
      },
      {
        kind: "value",
        name: "plays",
        value: "auto|circuits|procedures",
        check: oneOf("auto", "circuits", "procedures"),
        description: "Whether plays become circuits or procedures. By default, their tasks decide",
      },
      {
        kind: "value",
        name: "vault-password-file",
        value: "FILE",
        description:
          "File that contains the password for Ansible Vault. It is needed to read the names of encrypted variables",
      },
    ],
    isWithoutConfiguration: true,
    load: async () => (await import("./migrate-ansible.ts")).runMigrateAnsible,
  }),
];
