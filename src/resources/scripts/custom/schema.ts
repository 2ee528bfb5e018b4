/**
 * @module Settings of `conn3x_custom`.
 */
import { bool, onRemove, string } from "../../framework/index.ts";
import { commandSettings, notEmpty } from "../command/settings.ts";
import { comparisonSettings } from "./comparison.ts";
import { readTimeout } from "./read-scripts.ts";

const { environment, secret_environment, cwd, user, timeout } = commandSettings();

/** How the user's scripts are run: as a command is. */
export const scriptSettings = {
  environment,
  secret_environment,
  cwd,
  user,
  timeout: {
    ...timeout,
    description: `Seconds after which a script is killed with all of its children. Default: ${readTimeout} for reading, else \`command_timeout\` of the \`ssh\` block.`,
  },
};

/** The names of {@link scriptSettings}. */
export const scriptSettingNames = ["environment", "secret_environment", "cwd", "user", "timeout"] as const;

/** Editing how a state is reached changes nothing on a host that is in it. */
const action = (description: string) =>
  string({ optional: true, hostEffect: false, description, check: notEmpty });

export type CustomSettings = typeof customSettings;

export const customSettings = {
  name: string({
    required: true,
    identity: true,
    description:
      "What the object is called, unique on its host. With another name the old one is deleted and a new one created.",
    check: notEmpty,
  }),
  read: string({
    required: true,
    description:
      "Prints the present state. Status 1 means that the object is absent; a higher one is a failure, after which nothing is changed. Every plan runs it, so it must change nothing.",
    check: notEmpty,
  }),
  want: string({
    optional: true,
    observed: true,
    oneOf: "want",
    description: "What `read` is to print. Without this and `secret_want` the object only has to exist.",
  }),
  secret_want: string({
    optional: true,
    sensitive: true,
    writeOnly: "secret_intact",
    oneOf: "want",
    description: "As `want`, but in no plan or state. May be ephemeral. Implies `sensitive`.",
  }),
  ...comparisonSettings("text"),
  create: action("Creates the object, with the wanted state on standard input. Default: `update`."),
  update: action("Changes the object, with the wanted state on standard input. Default: `create`."),
  delete: action(
    "Removes the object, with the present state on standard input. Unset: it stays on the host.",
  ),
  ...scriptSettings,
  sensitive: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether what the scripts print is secret: it is neither shown nor stored, and a plan only says that it differs. A wanted state that is secret goes into `secret_want`. Default false.",
  }),
  secret_intact: bool({
    computed: true,
    observed: true,
    follows: ["secret_want"],
    description: "Whether `read` still prints `secret_want`. Null without that.",
  }),
  on_remove: onRemove,
};
