/** @module Declares the options that several commands share. */
import { splitPatterns, validateLimit } from "../../engine/index.ts";
import { planFormats } from "../render/plan.ts";
import { instanceNameParser } from "../state/instance-name.ts";
import {
  type BooleanOptionSpec,
  checkDuration,
  checkPositiveInteger,
  type OptionSpec,
  oneOf,
  type RepeatableOptionSpec,
  type SingleValueOptionSpec,
} from "./option.ts";

/** Declares a boolean option whose default value is `initial`. */
export const flag = <const Name extends string>(
  name: Name,
  description: string,
  initial = false,
): BooleanOptionSpec<Name> => ({
  kind: "flag",
  name,
  initial,
  description,
});

export const json = flag("json", "Print the output as JSON");

/** The options that every command accepts. As in OpenTofu, `-chdir` may precede the command. */
export const globalOptions = [
  {
    kind: "value",
    name: "chdir",
    value: "DIR",
    description: "Switch to this directory before running the command",
  },
  flag("no-color", "Disable coloured output"),
  flag(
    "untrusted",
    "Treat the checked-out code as untrusted, for example in a pull request. Conn3x reads only files in the checkout and runs no scripts on hosts. Implies -no-exec",
  ),
] as const satisfies readonly OptionSpec[];

export const variableOptions = [
  {
    kind: "list",
    name: "var",
    value: "NAME=VALUE",
    description: "Set an input variable. Can be repeated",
  },
  {
    kind: "list",
    name: "var-file",
    value: "FILE",
    description: "Load variable values from a file, which may be encrypted with sops. Can be repeated",
  },
] as const satisfies readonly OptionSpec[];

export const state: SingleValueOptionSpec<"state"> = {
  kind: "value",
  name: "state",
  value: "PATH",
  description: "Path of the state file (default: the configured backend, or terraform.tfstate)",
};

/** The state locking options, shared by all commands that write the state. */
export const lockOptions = [
  {
    kind: "flag",
    name: "lock",
    initial: true,
    description: "Lock the state",
    hidden: true,
    check: (value) =>
      value
        ? undefined
        : "State locking cannot be disabled, because concurrent runs would overwrite each other's changes. Use -lock-timeout=5m to wait for another run, or conn3x drift to check the hosts without a lock.",
  },
  {
    kind: "value",
    name: "lock-timeout",
    value: "DURATION",
    check: checkDuration,
    description: "Maximum time to wait for the state lock (default 0s)",
  },
] as const satisfies readonly OptionSpec[];

export const input = flag("input", "Disable interactive prompts", true);

export const parallelism = (noun: string): SingleValueOptionSpec<"parallelism"> => ({
  kind: "value",
  name: "parallelism",
  value: "N",
  check: checkPositiveInteger,
  description: `Maximum number of ${noun} to process concurrently (default 64)`,
});

/**
 * Declares the `-engine` option, which selects the embedded engine, OpenTofu or Terraform. `purpose` is used in the
 * help text.
 */
export const engine = (purpose: string): SingleValueOptionSpec<"engine"> => ({
  kind: "value",
  name: "engine",
  value: "tofu|terraform|PATH",
  description: `${purpose} (default: CONN3X_ENGINE, or the embedded engine)`,
});

/** The `-engine` option for commands that read the state without modifying it. */
export const stateEngine = engine("Engine to use for reading the state");

/** The option that prompts for the become password. Every command that connects to hosts accepts it. */
export const askBecomePass = flag(
  "ask-become-pass",
  "Prompt once on the terminal for the sudo, doas or su password (short form: -K)",
);

/** The `-no-exec`, `-v` and `-log` options, shared by all commands that connect to hosts. */
export const hostLogOptions = [
  flag(
    "no-exec",
    "Do not start local programs or write outside the configuration directory. Hosts that use proxy_command, exec_command or a transport other than ssh2 cause an error",
  ),
  flag("v", "Log the requests and responses of each host to standard error, with secrets masked"),
  {
    kind: "value",
    name: "log",
    value: "DIR",
    description: "Log the requests and responses to one file per host in this directory, with secrets masked",
  },
] as const satisfies readonly OptionSpec[];

/** The `-format` option, which selects the output format of a plan. */
const planFormat: SingleValueOptionSpec<"format"> = {
  kind: "value",
  name: "format",
  value: "NAME",
  check: oneOf(...planFormats),
  description:
    "Format of the plan: circuits (default), resources (as in OpenTofu), markdown (for a pull request) or html",
};

/** The `-out` option for HTML reports. `conn3x plan` declares its own `-out`, which can also save the plan. */
export const htmlOutOption: SingleValueOptionSpec<"out"> = {
  kind: "value",
  name: "out",
  value: "FILE",
  description: "With -format=html, write the HTML page to this file and print the normal output",
};

const expand = flag("expand", "Show every row and line, and list each host separately");

/** The options that control how drift is displayed. */
export const driftDisplayOptions: readonly (typeof planFormat | typeof htmlOutOption | typeof expand)[] = [
  {
    ...planFormat,
    value: "circuits|markdown|html",
    check: oneOf("circuits", "markdown", "html"),
    description:
      "Output format of the drift report: circuit steps (default), Markdown for a pull request comment, or an HTML page",
  },
  htmlOutOption,
  expand,
];

export const showSensitive = flag(
  "show-sensitive",
  "Print sensitive values, private files and the unmasked output of failures. The state, the history, logs, reports and saved plans are not affected",
);

/** The options that control how a plan is displayed. `conn3x show` also accepts them. */
export const planDisplayOptions = [
  planFormat,
  htmlOutOption,
  expand,
  flag("show-replace-steps", "Show the create, update and delete operations of each replacement in order"),
] as const satisfies readonly OptionSpec[];

/** The options of a run that apply only to a configuration with a `fleet` block. */
export const fleetOptions = [
  flag("local", "With a fleet block, run the shards in this process instead of on the workers"),
  {
    kind: "value",
    name: "signing-key",
    value: "FILE",
    description: "With a fleet block, the SSH key that signs the run (default: CONN3X_SIGNING_KEY)",
  },
] as const satisfies readonly OptionSpec[];

/** The options that `plan`, `apply`, `destroy` and `procedure` share. */
export const sessionOptions = [
  askBecomePass,
  ...hostLogOptions,
  ...variableOptions,
  state,
  input,
  ...lockOptions,
  parallelism("instances"),
  engine("Engine to use for planning and applying"),
  ...fleetOptions,
  ...planDisplayOptions,
  showSensitive,
  flag("compact-warnings", "Show only the summary and location of each warning"),
  flag("json", "Print JSON lines in the format of OpenTofu's machine-readable UI"),
] as const satisfies readonly OptionSpec[];

/** The `-limit` option, which restricts a command to the matching hosts. */
export const limit: RepeatableOptionSpec<"limit"> = {
  kind: "list",
  name: "limit",
  value: "PATTERN",
  check: validateLimit,
  description:
    "Select hosts by name or group (web*, db?, web[1-3]). !PATTERN excludes hosts, and &PATTERN keeps only the hosts that also match PATTERN. Repeat the option or use commas for several patterns",
};

/**
 * Creates a validator that rejects empty names, so that an unset shell variable cannot accidentally select everything.
 */
const rejectEmptyNames =
  (noun: string) =>
  (text: string): string | undefined =>
    splitPatterns([text]).includes("")
      ? `must not contain an empty ${noun}, but the value is ${JSON.stringify(text)}`
      : undefined;

/** The options that restrict a command to part of the configuration. */
export const selectionOptions = [
  {
    kind: "list",
    name: "target",
    value: "STEP|ADDRESS",
    description: "Select only this step, resource or instance and its dependencies. Can be repeated",
    ...instanceNameParser,
  },
  {
    kind: "list",
    name: "circuit",
    value: "NAME",
    description: "Select only this circuit and its dependencies. Can be repeated",
  },
  {
    kind: "list",
    name: "step",
    value: "PATTERN",
    check: rejectEmptyNames("step name"),
    description:
      "Select steps by name or pattern, such as config, conf* or web/nginx/site. Also selects the steps and resources they reference and the handlers they notify. Can be repeated",
  },
  {
    kind: "list",
    name: "tags",
    value: "TAG,TAG",
    check: rejectEmptyNames("tag"),
    description:
      "Select the steps that have any of these tags. Also selects the steps and resources they reference and the handlers they notify",
  },
  {
    kind: "list",
    name: "skip-tags",
    value: "TAG,TAG",
    check: rejectEmptyNames("tag"),
    description: "Skip the steps that have one of these tags",
  },
  {
    kind: "list",
    name: "exclude",
    value: "ADDRESS|STEP|HOST",
    description: "Skip this resource, step or host and everything that references it. Can be repeated",
    read: instanceNameParser.read,
    check: (text) =>
      instanceNameParser.check(text) ??
      rejectEmptyNames("name")(text) ??
      (splitPatterns([text]).some((name) => /^[!&]/.test(name))
        ? "must not start with ! or &. Only -limit supports these prefixes"
        : undefined),
  },
  flag(
    "with-earlier",
    "With -step or -tags, also select everything that runs before the selected steps and their handlers",
  ),
  limit,
] as const satisfies readonly OptionSpec[];

export const keepGoing = flag(
  "keep-going",
  "If reading or planning a host fails, continue with the other hosts, and exit with an error",
);

export const runOnceOn: SingleValueOptionSpec<"run-once-on"> = {
  kind: "value",
  name: "run-once-on",
  value: "HOST",
  description:
    "Run the run_once steps of this host's circuits on it, for example because their usual host is down",
};

/** The options that `plan`, `apply` and `destroy` share. */
export const runOptions = [
  ...sessionOptions,
  ...selectionOptions,
  keepGoing,
  runOnceOn,
  flag("refresh", "Plan from the stored state without reading the hosts", true),
  {
    kind: "list",
    name: "replace",
    value: "STEP|ADDRESS",
    description:
      "Force the replacement of this step on the selected hosts, or of this instance. For a handler or a command, such as web/reload, this runs it. Can be repeated",
    ...instanceNameParser,
  },
] as const satisfies readonly OptionSpec[];

export const planModes = [
  flag("destroy", "Plan to destroy all managed objects"),
  flag("refresh-only", "Update the state to match the hosts, without changing any host"),
  flag(
    "adopt",
    "On hosts that are already configured, record handlers and commands as done without running them",
  ),
  flag(
    "drift-only",
    "Select only the hosts whose plan consists of drift repairs and their handlers. Exit with code 4 if other hosts need a review",
  ),
] as const satisfies readonly OptionSpec[];

export const showPrivate = flag(
  "show-private",
  "Also show the diffs of files that are not world-readable, with known secrets masked",
);

export const confirmCanary = flag(
  "confirm-canary",
  "On workers, wait for conn3x runs approve after the first batch of each rollout",
);

export const includeFrozen = flag("include-frozen", "Also change the hosts that are frozen");

export const streamOutput = flag("stream", "Print the output of commands and package managers as it arrives");

export const allowOutdated = flag(
  "allow-outdated",
  "With -auto-approve, apply even if this checkout lacks changes that were applied",
);

export const reason: SingleValueOptionSpec<"reason"> = {
  kind: "value",
  name: "reason",
  value: "TEXT",
  description: "Reason to record in the history, such as a ticket",
};

export const autoApprove = flag("auto-approve", "Skip the approval prompt");

export type GlobalOption = (typeof globalOptions)[number];
export type StateOption = typeof state;
export type InteractiveInputOption = typeof input;
export type LockOption = (typeof lockOptions)[number];
export type EngineOption = typeof stateEngine;
/** The options shared by all commands that connect to hosts. */
export type HostConnectionOption = typeof askBecomePass | HostLogOption;
export type HostLogOption = (typeof hostLogOptions)[number];
export type FleetOption = (typeof fleetOptions)[number];
export type RunSessionOption = (typeof sessionOptions)[number];
export type PlanDisplayOption = (typeof planDisplayOptions)[number];
export type TargetingOption = (typeof selectionOptions)[number];
export type RunOption = (typeof runOptions)[number];
export type PlanModeOption = (typeof planModes)[number];
