import { shell, type Topic } from "../explanation.ts";

export const state: Topic = {
  title: "State, locks and backends",
  explanations: [
    {
      codes: ["state-locked"],
      title: "Another run holds the state lock",
      cause: [
        "Conn3x locks the state so that two runs cannot overwrite each other's results. The message shows who holds the lock and since when.",
        "The lock on a state file is recovered automatically if its run was killed on the same machine, and a PostgreSQL lock ends with its connection. A lock from another machine or in an HTTP backend can outlive its run.",
      ],
      fix: [
        "Wait for the other run, for example with `-lock-timeout=5m`. Only if you are certain that the run has ended, release the lock with the ID from the message:",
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
        "Free up disk space or restore access to the backend. Then repeat the command in the same directory, which recovers the changes from the journal. Alternatively, if `errored.tfstate` was written, upload it before any other run:",
      ],
      example: shell("conn3x state push errored.tfstate"),
      guide: "guides/state.md",
    },
    {
      codes: ["errored-state-recovered"],
      title: "The state of an earlier run was recovered",
      cause: [
        "An earlier run could not save its state, and left its changes in the journal and in `errored.tfstate`. Conn3x has now recovered them from the journal.",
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
        "During an apply, Conn3x records each completed change in a journal, so that the next run can recover from an interruption. This journal is damaged, or another program such as OpenTofu has written the state since the interruption. Conn3x changed neither file.",
      ],
      fix: [
        "If the state was overwritten, restore the older state to recover the journal's changes. If the journal is only partly damaged, the message shows how to keep its intact entries.",
        "Otherwise, move the journal that the message names out of the way. The next plan reads the hosts and adopts existing objects. Review it carefully, because commands from the interrupted run may run again:",
      ],
      example: shell("mv .terraform.tfstate.journal journal.saved", "conn3x plan"),
      guide: "guides/state.md",
    },
    {
      codes: ["state-file-empty"],
      title: "The state file is empty",
      cause: [
        "The state file is empty although its backup contains a state, so a full disk or another program has probably truncated it. OpenTofu and Terraform treat an empty file as a new state and plan to create everything again, so do not run them until you have repaired it.",
      ],
      fix: [
        "To start with an empty state, delete both files. Otherwise, restore the backup and run a plan to detect later changes:",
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
        "Restore the state from a backup such as `terraform.tfstate.backup`, or remove the instance from the state. This does not change the host, and the next apply adopts the existing object:",
      ],
      example: shell("conn3x state rm ADDRESS", "conn3x apply"),
    },
    {
      codes: ["backend-init-required", "backend-configuration-changed"],
      title: "The backend must be initialised",
      cause: [
        "The `backend` block is new in this working directory, or has changed since the last `conn3x init`. Conn3x does not switch backends automatically, because it could then plan with the wrong state.",
      ],
      fix: [
        "Run `conn3x init`, and use `-backend-config` for settings that are not in the block. After a change to the block, choose whether to copy the state:",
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
