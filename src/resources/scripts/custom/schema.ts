/**
 * @module Settings of `conn3x_custom`.
 */
import { bool, migrationScope, onRemove, string } from "../../framework/index.ts";
import { checkNotEmpty, commandSettings, loopLock, writeOnlyEnvironment } from "../command/settings.ts";
import { comparisonSettings } from "./comparison.ts";
import { defaultReadTimeout } from "./read-scripts.ts";

const { environment, cwd, user, timeout } = commandSettings();

/** The settings that control how the user's scripts run. They have the same meaning as in a command step. */
export const scriptSettings = {
  environment,
  ...writeOnlyEnvironment(
    { hostEffect: false },
    { refresh: true, delete: ["delete"] },
    "A new value causes an update only if it changes the output of `read`.",
  ),
  cwd,
  user,
  timeout: {
    ...timeout,
    description: `The time limit in seconds for each script. When it expires, the script and all its child processes are killed. Defaults to ${defaultReadTimeout} for \`read\`, and to \`command_timeout\` in the \`ssh\` settings for other scripts.`,
  },
};

/** The names of {@link scriptSettings}. */
export const scriptSettingNames = ["environment", "secret_environment", "cwd", "user", "timeout"] as const;

/**
 * Declares a create, update or delete script. Editing such a script does not change a host that is already in the
 * desired state.
 */
const changeScript = (description: string) =>
  string({ optional: true, hostEffect: false, description, check: checkNotEmpty });

export type CustomResourceSettings = typeof customSettings;

export const customSettings = {
  name: string({
    required: true,
    identity: true,
    description: "The name of the object, which must be unique on its host.",
    check: checkNotEmpty,
  }),
  read: string({
    required: true,
    description:
      "A script that prints the current state of the object. Exit status 1 means that the object does not exist. Any higher exit status is an error, in which case Conn3x does not change the object. The script runs during every plan, so it must not change anything.",
    check: checkNotEmpty,
  }),
  want: string({
    optional: true,
    observed: true,
    oneOf: "want",
    description:
      "The desired state, which is the expected output of `read`. If neither `want` nor `secret_want` is set, the object only has to exist.",
  }),
  secret_want: string({
    optional: true,
    sensitive: true,
    writeOnly: "secret_intact",
    oneOf: "want",
    description:
      "The desired state as a secret, which never appears in the state. It accepts ephemeral values and implies `sensitive`.",
  }),
  ...comparisonSettings("text"),
  create: changeScript(
    "A script that creates the object. It receives the desired state on standard input. If unset, the `update` script is used instead.",
  ),
  update: changeScript(
    "A script that updates the object. It receives the desired state on standard input. If unset, the `create` script is used instead.",
  ),
  delete: changeScript(
    "A script that deletes the object. It receives the current state on standard input. If unset, the object stays on the host when the step is removed.",
  ),
  ...scriptSettings,
  loop_lock: loopLock,
  migration_scope: migrationScope,
  sensitive: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether the output of the scripts is sensitive. Sensitive output is neither shown nor stored, and a plan reports only that it differs. Use `secret_want` if the desired state is secret. Defaults to `false`.",
  }),
  secret_intact: bool({
    computed: true,
    observed: true,
    follows: ["secret_want"],
    description:
      "Whether the output of `read` still matches `secret_want`. It is null if `secret_want` is not set.",
  }),
  on_remove: onRemove,
};
