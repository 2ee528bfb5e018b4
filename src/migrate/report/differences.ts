import { moduleDifferences } from "../modules/module-differences.ts";

/** The named differences that keywords and control flow cause, each with the explanation for the report. */
const keywordDifferences = {
  "fixed-file-list":
    "The loop lists the files that `with_fileglob` matched during the migration. A file that you add later is ignored, unless you add it to the list or use the function `fileset`.",
  "controller-path":
    "`playbook_dir` or `role_path` became an absolute path on the machine that ran the migration. Replace it with a path that starts with `path.root` or `path.module`.",
  "marker-file":
    "A later task creates the path in `creates`. The command runs once if the path is missing, but not again if you delete the path.",
  "runs-once":
    "Ansible runs the command in every run. Conn3x runs it once, and again when its settings change. Add `creates`, `unless` or `triggers` if it must run at other times.",
  "runs-in-plan":
    "The command became a `query` step because it has `changed_when: false` and its result is used. It therefore runs in every plan. Check that it changes nothing.",
  "stored-result":
    "Later tasks use the result of a command, which is the result of its last run. If the command changes nothing, make it a `query` step.",
  "restart-on-change":
    "Ansible restarts or reloads the service in every run. Conn3x does so when an earlier step of the circuit has made a change.",
  "change-detection":
    "Every run of the step counts as a change, whereas Ansible evaluates `changed_when`. Handlers may run more often.",
  "always-enforced":
    "Ansible runs the task only after another task has made a change. Conn3x keeps the object in the desired state in every run.",
  "handler-timing":
    "The handler runs at the end of its role's module. Ansible runs it after the later roles and tasks of the play, and only once if several roles notify it.",
  "handler-selection": "The handler may run in cases in which Ansible would skip it or run another one.",
  "handler-tags":
    "The task follows changes of steps with other tags. `-tags` and `-skip-tags` may run or skip it where Ansible would not, so give them all the same tags. A run without these options is not affected.",
  "final-state":
    "A later task changes the same object again. A circuit declares one state for each object, so the intermediate state does not occur.",
  "overlapping-lines":
    "The regular expression of one task matches the line that another task writes to the same file. The plan fails if the steps would undo each other. Narrow the regular expression.",
  "loop-order": "The items of the loop may be processed in a different order than in Ansible.",
  "loop-over-read":
    "The items come from a read of the host during the plan. If earlier steps change them, a second apply is needed.",
  "loop-query":
    "A loop needs the output during the plan, when earlier steps may not have installed the program yet. The step therefore ignores the exit status. Delete `any_exit_code` if the command works on a new host.",
  "dictionary-order":
    "The template receives a computed dictionary. If it iterates over that dictionary, the keys may be in sorted order.",
  "computed-variable-names":
    "The template computes the names of variables or files. It receives all variables of its role, but not those of the play.",
  "error-handling":
    "A circuit has no `rescue` or `always`. After a failure, the remaining steps on the host are skipped, and the next apply resumes at the failed step.",
  "cleanup-at-end":
    "The task runs at the end of the procedure: `on_error` after a failure of any step, which it does not cancel, and `finally` in every case.",
  "end-of-play":
    "The remaining tasks and handlers of this module or play are skipped on the hosts where the condition is true. Other modules may still run.",
  "value-required":
    "Ansible gets a value from a lookup on the controller, such as `password`, `env` or `pipe`. It became an input variable. Set it with `-var` or `TF_VAR_NAME`, because Conn3x does not read the original source.",
  "manual-value":
    "The task uses a value that has no translation, or that a manual task sets. `conn3x validate` fails until you write the local value `manual_NAME`.",
  "temporary-path":
    "The temporary file or directory has a fixed path below `/var/cache/conn3x`, and stays on the host for later runs.",
  "unplanned-change":
    "The task runs only after a change, so it became a handler with a command. The later steps are planned before it runs. If it changes their objects, a second apply is needed.",
  "never-tag": "Conn3x has no tag `never`. The step runs if an input variable is true.",
  "message-omitted":
    "Conn3x does not print messages during an apply, so the task became a comment. Use an `output` block to show a value.",
  "secret-mode":
    "The content is secret and the task has no `mode`, so a new file gets `0600`. Set `mode` if users other than its owner must read it.",
  "stored-secret":
    "A setting contains an encrypted value, and the state stores the setting in plain text. Use a secret setting if the step has one, or encrypt the state.",
  "visible-settings":
    "The task has `no_log`. Passwords and file contents stay secret, but the other settings appear in plans and in the state.",
  "shared-key-order":
    "Two dictionaries have the same keys, sorted in one and unsorted in the other. If the task iterates over the sorted one, it gets the order of the other. Write the keys in the same order in both.",
  "nested-lists":
    "The loop flattens all levels of its list, whereas Ansible flattens one. The items differ only if the list contains a list of lists.",
  "include-tags":
    "Ansible runs an included task only if the tags select both the include and the task. `-tags` and `-skip-tags` test only the tags of the step. A run without these options is not affected.",
  "assumed-root":
    "The task uses the crontab or the home directory of its user, but the project does not determine that user for all hosts. The step uses those of root. If the task runs as another user, edit the step.",
  "login-precedence":
    "A keyword such as `become` may disagree with a variable in the inventory. Ansible uses the variable, and the step uses the keyword. To use the variable, delete the setting from the `ssh` block of the step.",
  "ignored-failure":
    "The task ignores errors. If the step fails on a host, the apply continues, but every later plan lists the step again. Add a `when` that excludes the hosts on which it cannot succeed.",
  "ignored-keyword": "A keyword has no equivalent and was left out.",
  "facts-not-refreshed":
    "Conn3x gathers facts once, before the first step, and keeps its connection for the whole run.",
} as const;

export const differences = { ...keywordDifferences, ...moduleDifferences };

export type DifferenceName = keyof typeof differences;

/** The differences that most projects have, and that rarely need an edit. The report only counts their tasks. */
export const routineDifferences: ReadonlySet<DifferenceName> = new Set([
  "backup-name",
  "connection-check",
  "facts-not-refreshed",
  "handler-tags",
  "handler-timing",
  "ignored-parameter",
  "include-tags",
  "key-file-group",
  "loop-order",
  "manual-selection",
  "message-omitted",
  "missing-object",
  "nested-lists",
  "no-password",
  "package-lists",
  "partial-facts",
  "reload-stopped",
  "text-layout",
  "touch-once",
  "zone-link",
]);
