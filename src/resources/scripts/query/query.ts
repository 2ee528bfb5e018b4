/** @module Defines `conn3x_query`, which runs a command that changes nothing and returns its output. */

import {
  bool,
  defineRead,
  excerpt,
  ignoreSecretChanges,
  knownSettings,
  maskedResult,
  number,
  type Planned,
  parseCommandInputs,
  publicResult,
  type ReadResult,
  readResult,
  readSettings,
  requireAccounts,
  type Stored,
  sensitiveRead,
  sensitiveResult,
  string,
  takeCauseLines,
  warningAt,
} from "../../framework/index.ts";
import { buildInvocation, commandText } from "../command/invocation.ts";
import { commandTitle } from "../command/plan-title.ts";
import { createResultMasker } from "../command/secrets.ts";
import { commandSettings, writeOnlyEnvironment } from "../command/settings.ts";
import { checkCommand } from "../command/validate-settings.ts";
import {
  defaultReadTimeout,
  defineScriptQuery,
  type ReadScriptResult,
  toReadFailure,
} from "../custom/read-scripts.ts";

const { stdin: _, ...command } = commandSettings();
const { default: _shell, ...interpreter } = command.interpreter;

const reveals = ["run", "argv", "script", "interpreter", "environment", "cwd", "user"] as const;

const maskedErrors = maskedResult(
  'It contains a secret. Add "2>&1" to the command, set "sensitive = true", and use "sensitive_stdout".',
);

const querySettings = {
  ...command,
  interpreter,
  ...writeOnlyEnvironment({}, { refresh: true }, "A new value runs the query again."),
  ignore_secret_changes: ignoreSecretChanges,
  timeout: {
    ...command.timeout,
    description: `The time limit in seconds. Defaults to ${defaultReadTimeout}.`,
  },
  any_exit_code: bool({
    optional: true,
    description:
      "Whether every exit status counts as success, whatever `success_codes` lists. Defaults to `false`.",
  }),
  warning: string({
    optional: true,
    description:
      "A message that plans and applies show as a warning if the command writes anything but white space to its standard output. The start of that output follows the message, unless `sensitive` is set. Use it for a condition that an apply cannot repair, and that must not stop the host as an `assert` step would.",
  }),
  sensitive: sensitiveRead("`sensitive_stdout` and `sensitive_stderr`"),
  ...readSettings,
  stdout: string({
    ...publicResult("stdout"),
    reveals,
    description: "The standard output, including its final newline.",
  }),
  stderr: string({
    ...publicResult("stderr"),
    incomplete: maskedErrors,
    reveals,
    description: "The standard error, without its final newlines.",
  }),
  sensitive_stdout: string({
    ...sensitiveResult("stdout"),
    description: "The output, if `sensitive` is set. It is not masked.",
  }),
  sensitive_stderr: string({
    ...sensitiveResult("stderr"),
    incomplete: maskedErrors,
    description: "The errors, if `sensitive` is set. Secrets are masked, as in `stderr`.",
  }),
  exit_code: number({ ...readResult, description: "The exit status." }),
};

const keySettings = [
  ...["run", "argv", "expand_argv", "script", "interpreter", "environment", "secret_environment"],
  ...["cwd", "user", "timeout", "success_codes", "any_exit_code", "sensitive"],
] as const;

type QuerySettings = typeof querySettings;
type QueryKey = Pick<Stored<QuerySettings>, (typeof keySettings)[number]>;

export const queryKind = defineRead({
  name: "query",
  description:
    "Runs a command and returns its output and exit status. The command runs during every plan, so it must not change anything.",
  example: `step "version" {
  query {
    run = "nginx -v 2>&1"
  }
}

step "report" {
  file {
    path    = "/etc/app/nginx-version"
    content = step.version.stdout
  }
}`,
  settings: querySettings,
  validate: ({ config, isSet }) =>
    checkCommand({
      config: { ...config, stdin: null, interpreter: config.interpreter ?? [] },
      isSet: (name) => name !== "stdin" && isSet(name),
    }),
  id: { from: [], format: () => "query" },
  query: defineScriptQuery<ReadScriptResult, QueryKey, Planned<QuerySettings>>({
    subject: (settings) => knownSettings(settings, keySettings),
    script: (subject) => buildInvocation(subject, commandText(subject)),
    interpret,
  }),
  claims: ({ settings }) => requireAccounts(settings, "user", "user"),
  results: ({ status, stdout, stderr }, { sensitive }) => ({
    exit_code: status,
    ...(sensitive ? { sensitive_stdout: stdout, sensitive_stderr: stderr } : { stdout, stderr }),
  }),
  inputs(object) {
    // Without any output, the files that the command names may be missing.
    const hasOutput = object.exit_code === 0 && Boolean(object.stdout ?? object.sensitive_stdout);
    return hasOutput ? parseCommandInputs(commandText(object)) : undefined;
  },
  warnings({ warning, stdout, sensitive_stdout }) {
    if (warning === null || !(stdout ?? sensitive_stdout)?.trim()) return [];
    const detail = stdout === null ? warning : `${warning} ${excerpt(stdout.trim())}`;
    return [warningAt("warning", "query-warning", "Host needs attention", detail)];
  },
  display: { title: commandTitle },
});

function interpret(response: ReadScriptResult, settings: QueryKey): ReadResult<ReadScriptResult> {
  const { status, stdout, stderr } = response;
  const isAccepted = settings.any_exit_code === true || (settings.success_codes ?? [0]).includes(status);
  if (!isAccepted || takeCauseLines(stderr).cause === "not-started")
    return toReadFailure("the command", response, settings);
  const mask = createResultMasker({ ...settings, sensitive: false });
  return {
    state: "present",
    facts: { status, stdout: settings.sensitive ? stdout : mask(stdout), stderr: mask(stderr) },
  };
}
