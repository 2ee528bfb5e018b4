/**
 * @module The `conn3x_ssh_config_option` kind, which manages one option in the configuration of the `ssh` client.
 *
 * It avoids these bugs of similar tools:
 * - The whole file is rewritten, and its comments are lost.
 * - Only a fixed list of options is supported.
 * - A new block is added after `Host *`, where it has no effect.
 * - A misspelt keyword breaks every later `ssh` command.
 *
 * See saz/puppet-ssh#182.
 */

import {
  asRefusal,
  type CheckRequest,
  type Diagnostic,
  defineStep,
  definiteValue,
  errorAt,
  excerpt,
  type FactQuery,
  hasUnknown,
  isPlanRead,
  lines as joinScripts,
  needUserAndHome,
  type Planned,
  persistentErrorAt,
  refuseUnreadableFile,
  script,
  subtractStrings,
  type TextLine,
  warningAt,
} from "../../framework/index.ts";
import {
  buildConfigCheckScript,
  parseConfigErrors,
  splitOptionValues,
} from "../shared/openssh/config-line.ts";
import {
  claimSshFileEntries,
  createLocator,
  editSshFile,
  isCreatedSshFile,
  isExternalEntry,
  listEditedSshFile,
  type OpensshFileFacts,
  predictSshFile,
  sshFileFacts,
  sshFilesLock,
} from "../shared/openssh/ssh-file.ts";
import { findOptionValues, setOption } from "./edit.ts";
import { buildIncludesScript, findOverridingFile, type OptionInFile } from "./overrides.ts";
import { type SshConfigOptionSettings, sshConfigOptionSettings, systemFile } from "./schema.ts";

export interface SshConfigOptionFacts extends OpensshFileFacts {
  /** The error with which the host's `ssh` rejected the desired option, if any. */
  readonly configError?: string | undefined;
  /** The relevant lines of the other files that ssh reads before the option. */
  readonly includes?: string;
}

const locate = createLocator("config", systemFile);
const query: FactQuery<SshConfigOptionFacts, string, PlannedSshConfigOption> = sshFileFacts(locate);

type PlannedSshConfigOption = Planned<SshConfigOptionSettings>;

const listDeclaredValues = ({ state, value }: PlannedSshConfigOption): readonly string[] =>
  state === "absent" ? [] : splitOptionValues(definiteValue(value) ?? "");
const listActualValues = (lines: readonly TextLine[], { host, name }: PlannedSshConfigOption) =>
  findOptionValues(lines, host, name);
const editLines = (
  lines: readonly TextLine[],
  option: PlannedSshConfigOption,
  values = listDeclaredValues(option),
) => setOption(lines, option.host, option.name, values);

const placeOption = (option: PlannedSshConfigOption, facts: OpensshFileFacts): OptionInFile => ({
  path: facts.path ?? locate(option),
  lines: editLines(facts.lines, option),
  host: option.host,
  name: option.name,
  value: listDeclaredValues(option)[0] ?? "",
});

const formatId = (option: PlannedSshConfigOption): string =>
  `${locate(option)}:${option.host}:${option.name.toLowerCase()}`;

export const sshConfigOptionKind = defineStep({
  name: "ssh_config_option",
  description:
    "Manages one option of the `ssh` client on the host, in a `Host` block of an ssh_config(5) file. The option is validated with the host's `ssh` during planning. All other lines are left unchanged. To configure the SSH server, use `sshd`.",
  example: `step "deploy_key" {
  ssh_config_option {
    user  = "deploy"
    host  = "git.example.org"
    name  = "IdentityFile"
    value = "~/.ssh/deploy_key"
  }
}`,
  settings: sshConfigOptionSettings,
  validate: ({ config }) =>
    config.value === null && config.state === "present"
      ? [
          errorAt(
            "value",
            "missing-argument",
            "Missing required setting",
            'The setting "value" is required. Set it, or set state = "absent" to remove the option.',
          ),
        ]
      : [],
  occupies: {
    id: {
      from: ["user", "path", "host", "name"],
      format: ({ settings }) => formatId(settings),
    },
    lock: sshFilesLock,
    claims: ({ settings, ...host }) => [
      ...needUserAndHome(settings),
      ...(hasUnknown([settings.value, settings.state])
        ? []
        : claimSshFileEntries(locate(settings), host, [
            {
              part: `option:${String(settings.host)} ${settings.name}`,
              identifies: true,
              isAbsent: settings.state === "absent",
              setting: "value",
              edit: (lines) => editLines(lines, settings),
            },
          ])),
    ],
  },
  read: {
    query,
    followUp: {
      buildProbe({ settings, facts, purpose }) {
        const options = listDeclaredValues(settings).map((value) => `${settings.name} ${value}`);
        if (options.length === 0) return undefined;
        const isChanging = purpose !== "refresh" && editLines(facts.lines, settings) !== facts.lines;
        // Put the options in a `Host` block that does not match `localhost`, so that ssh validates them without
        // applying them.
        const checkScript = buildConfigCheckScript(
          ["Host other", ...options].join("\n"),
          script`ssh -G -T -F /dev/stdin localhost`,
        );
        const includesScript =
          (purpose === "refresh" || isPlanRead(purpose)) && buildIncludesScript(placeOption(settings, facts));
        const scripts = [...(isChanging ? [checkScript] : []), ...(includesScript ? [includesScript] : [])];
        return scripts.length === 0
          ? undefined
          : { type: "script", script: joinScripts(scripts), hidesResponse: true };
      },
      parse({ response, facts }) {
        const output = response.stdout.toString("utf8");
        const [check = ""] = output.split(/^c3x-include$/m, 1);
        return { ...facts, configError: parseConfigErrors(check), includes: output.slice(check.length) };
      },
    },
    exists: ({ settings, facts }) =>
      settings.state === "absent" || listActualValues(facts.lines, settings).length > 0,
    values({ settings, facts, isImport }) {
      const value = listActualValues(facts.lines, settings).join("\n");
      if (
        (!isImport && isExternalEntry(settings.state, settings.value)) ||
        value === listDeclaredValues(settings).join("\n")
      )
        return {};
      return settings.state === "absent" ? { state: "present" } : { value };
    },
    warnings: ({ settings, facts }) => warnOfOverride(settings, facts),
    onFailure: ({ settings, failure, phase }) =>
      phase === "apply" && isExternalEntry(settings.state, settings.value)
        ? []
        : refuseUnreadableFile(locate(settings), { failure, phase }),
  },
  plan: {
    check: checkPlan,
    editedFiles: listEditedSshFile,
  },
  apply({ desired, facts }) {
    const refusals = reportRejectedOption(facts).map(asRefusal);
    if (refusals.length > 0 || isExternalEntry(desired.state, desired.value)) return refusals;
    return editSshFile(locate(desired), facts, (lines) => editLines(lines, desired));
  },
  delete: ({ prior, facts, ownership }) =>
    editSshFile(
      locate(prior),
      facts,
      (lines) =>
        editLines(lines, prior, subtractStrings(listActualValues(lines, prior), listDeclaredValues(prior))),
      isCreatedSshFile(ownership, facts),
    ),
  execution: {
    batch: { group: () => "SSH options", predict: predictSshFile((_: SshConfigOptionFacts) => []) },
  },
  import: {
    format: "HOST/KEYWORD or USER/HOST/KEYWORD",
    parse({ id }) {
      const [name = "", host = "", user] = id.slice(1).split("/").reverse();
      return { name, host, user: user || undefined };
    },
  },
  display: { title: ({ settings }) => `${settings.name} for ${settings.host} in ${locate(settings)}` },
});

const reportRejectedOption = ({ configError }: SshConfigOptionFacts): readonly Diagnostic[] =>
  configError === undefined
    ? []
    : [
        persistentErrorAt(
          "value",
          "ssh-option-rejected",
          "Invalid SSH client option",
          `The ssh client on the host rejected the option: ${configError}`,
        ),
      ];

function checkPlan({
  planned,
  facts,
}: CheckRequest<SshConfigOptionSettings, SshConfigOptionFacts>): readonly Diagnostic[] {
  if (listDeclaredValues(planned).length === 0) return [];
  return [...reportRejectedOption(facts), ...warnOfOverride(planned, facts)];
}

function warnOfOverride(option: PlannedSshConfigOption, facts: SshConfigOptionFacts): readonly Diagnostic[] {
  if (listDeclaredValues(option).length === 0) return [];
  const path = findOverridingFile(placeOption(option, facts), facts.includes);
  if (path === undefined) return [];
  const detail = `${excerpt(path)} sets ${option.name} to another value before this block, and ssh uses the first value that it finds. Remove that line, or move it to a block that ssh reads later.`;
  return [warningAt("name", "ssh-option-ineffective", "SSH option has no effect", detail)];
}
