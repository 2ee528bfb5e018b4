import { type ExplanationTopic, shell } from "../explanation.ts";

export const state: ExplanationTopic = {
  title: "State, locks and backends",
  explanations: [
    {
      codes: ["state-locked"],
      title: "Another run holds the state lock",
      cause: [
        "Conn3x locks the state so that two runs cannot overwrite each other's results. The error message shows who holds the lock and when it was acquired.",
        "If a run is killed, the next run on the same machine automatically releases the stale lock on a state file. A PostgreSQL lock is released when its connection closes. A stale lock is not released automatically if it was acquired on another machine or in an HTTP backend.",
      ],
      fix: [
        "Wait for the other run to finish. To wait automatically, pass an option such as `-lock-timeout=5m`. If you are certain that the other run has ended, release the lock with the ID from the error message:",
      ],
      example: shell("conn3x force-unlock LOCK_ID"),
      guide: "guides/state.md",
    },
    {
      codes: ["state-write-failed"],
      title: "The state could not be saved",
      cause: [
        "The disk is full or read-only, or the backend rejected the state. The message contains the reason. Conn3x starts no new operations after such a failure. Completed changes are recorded in a local journal file, unless writing that file also failed.",
        "If a remote backend fails at the end of a run, Conn3x also writes the complete state to `errored.tfstate`.",
      ],
      fix: [
        "Free up disk space or restore access to the backend. Then repeat the command in the same directory, and Conn3x recovers the changes from the journal. Alternatively, if Conn3x wrote `errored.tfstate`, upload that file before you start another run:",
      ],
      example: shell("conn3x state push errored.tfstate"),
      guide: "guides/state.md",
    },
    {
      codes: ["errored-state-recovered"],
      title: "The state of an earlier run was recovered",
      cause: [
        "An earlier run could not save its state, and left its changes in a local journal file and in `errored.tfstate`. Conn3x has now recovered those changes from the journal.",
      ],
      fix: [
        "Delete `errored.tfstate`. It may contain secrets, and pushing it later would discard newer changes from the state:",
      ],
      example: shell("rm errored.tfstate"),
    },
    {
      codes: ["state-journal-mismatch", "state-journal-corrupt"],
      title: "The journal of an interrupted run cannot be recovered",
      cause: [
        "During an apply, Conn3x records each completed change in a journal, so that the next run can recover from an interruption. The recovery failed because the journal is damaged, or because another program such as OpenTofu has written the state since the interruption. Conn3x did not change the journal or the state.",
      ],
      fix: [
        "If another program overwrote the state, restore the older state so that Conn3x can recover the changes from the journal. If the journal is only partly damaged, the error message explains how to keep the intact entries.",
        "If you cannot recover the journal, discard it. The next plan reads the hosts and adopts existing objects. Review that plan carefully, because commands from the interrupted run may run again:",
      ],
      example: shell("conn3x state discard-journal", "conn3x plan"),
      guide: "guides/state.md",
    },
    {
      codes: ["command-may-have-run"],
      title: "A command may already have run",
      cause: [
        "The state has no step of a circuit on a host, but the circuit's files and similar objects are already in place there. Usually the state is missing, or another tool has configured the host. A command without `creates` or `unless` would then run a second time.",
      ],
      fix: [
        "Restore the state if you can. Otherwise, record the commands with `-adopt`, or name those that must run with `-replace`. You can combine both options:",
      ],
      example: shell("conn3x apply -adopt -replace=shop/warm_cache"),
      notes: [
        "The plan fails if at least one object with content of its own is up to date, and no more are missing than are up to date. Files that are older than `/etc/machine-id` came with the host and do not count, nor do those that an installer writes, such as `/etc/hostname`.",
        "For a command that stores a secret, any existing object that uses the secret is enough. `-adopt` cannot record such a command.",
        "Conn3x cannot detect an earlier run if the selected steps include no such object. Handlers, the commands of ready-made modules, and commands whose `when` uses a read or the output of a command are not checked.",
      ],
      guide: "guides/state.md",
    },
    {
      codes: ["state-file-empty"],
      title: "The state file is empty",
      cause: [
        "The state file is empty, but its backup contains a state. A full disk or another program has probably truncated the file. Do not run OpenTofu or Terraform until you have repaired the file, because they treat an empty file as a new state and plan to create everything again.",
      ],
      fix: [
        "To start with an empty state, delete the state file and its backup. Otherwise, restore the backup, and run a plan to detect any changes that were made after the backup:",
      ],
      example: shell("cp terraform.tfstate.backup terraform.tfstate", "conn3x plan"),
    },
    {
      codes: ["invalid-stored-object"],
      title: "An object in the state is invalid",
      cause: [
        "The state contains an instance that Conn3x cannot load, usually because the state was edited or damaged. The message describes the problem.",
      ],
      fix: [
        "Restore the state from a backup such as `terraform.tfstate.backup`. Then run a plan to detect any changes that were made after the backup:",
      ],
      example: shell("cp terraform.tfstate.backup terraform.tfstate", "conn3x plan"),
    },
    {
      codes: ["backend-init-required", "backend-configuration-changed"],
      title: "The backend must be initialised",
      cause: [
        "The `backend` block is new in this working directory, or has changed since the last `conn3x init`. Conn3x does not switch backends automatically, because it could then plan with the wrong state.",
      ],
      fix: [
        "Run `conn3x init`, and pass any settings that are not in the `backend` block with `-backend-config`. If you changed the block, choose whether to copy the existing state to the new backend:",
      ],
      example: shell(
        "# Copy the existing state to the new backend",
        "conn3x init -migrate-state",
        "# Or use the state that the new backend already contains",
        "conn3x init -reconfigure",
      ),
      guide: "guides/state.md",
    },
  ],
};
