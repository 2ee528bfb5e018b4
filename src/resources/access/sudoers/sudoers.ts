/**
 * @module The `conn3x_sudoers` kind, which manages a file in `/etc/sudoers.d`.
 *
 * It avoids these bugs of similar tools:
 * - A file name that contains a dot is accepted, although sudo skips such files.
 * - A syntax error breaks sudo for all users.
 * - `NOPASSWD` is the default.
 * - A comma in an argument starts another command.
 * - The rule that the run depends on is removed, or overridden by a later file, without a warning.
 *
 * See ansible-collections/community.general#4745, chef-boneyard/sudo#71.
 */

import {
  type AccountDatabase,
  asOptional,
  buildAccountsScript,
  buildSectionsScript,
  type CheckRequest,
  claimPath,
  claimWholeFile,
  type DeleteRequest,
  type Diagnostic,
  defineSiblingsQuery,
  defineStep,
  definiteValue,
  errorAt,
  type FactQuery,
  type FileWithSiblings,
  type FollowUpHooks,
  getFileText,
  isCreated,
  isDesiredAbsent,
  isPlanRead,
  knownSettings,
  listUserGroups,
  lockoutWarning,
  missingProgramError,
  nameImport,
  type Operation,
  ownObject,
  type PartialValues,
  type PlanContext,
  type Planned,
  type Problems,
  parseAccounts,
  parseSections,
  persistentErrorAt,
  planRenderedText,
  type ReadFailureRequest,
  type ReadRequest,
  type Refusal,
  redactPrivateText,
  renderedFileHooks,
  script,
  type ValidateRequest,
} from "../../framework/index.ts";
import {
  buildPolicyProbe,
  findPolicyOverride,
  listLaterFiles,
  overrideWarning,
  sudoersFiles,
  warnIfNotIncluded,
} from "./overrides.ts";
import { hasGrant, removeGrants } from "./remove-grants.ts";
import { listRuleAccounts, renderSudoers } from "./rules.ts";
import { renderedFrom, ruleSettings, type SudoersSettings, sudoersSettings } from "./schema.ts";
import { findGrant } from "./shell-access.ts";

export interface SudoersFacts extends FileWithSiblings {
  /** The effect of a later rule that overrides the file. It is only determined during a refresh. */
  readonly override?: string | undefined;
  /** Additional host data for plan-time checks, such as visudo errors. It is only fetched when a change is planned. */
  readonly host?: {
    readonly database: AccountDatabase;
    readonly hasSudo: boolean;
    /** The errors that visudo reported for the desired content. */
    readonly configErrors: readonly string[];
  };
}

const getSudoersPath = ({ name }: { readonly name: string }): string => `/etc/sudoers.d/${name}`;

const fileHooks = renderedFileHooks({
  render: renderSudoers,
  target: (settings: { readonly name: string }) => ({
    path: getSudoersPath(settings),
    follow: true,
    mode: "0440",
    owner: "0",
    group: "0",
    validate: "visudo -cf %s",
    // Run visudo in the privileged shell that is already open, because a new `sudo` call could fail. A rename deletes
    // the old sudoers file first, and that file may contain the SSH user's only sudo rule.
    isValidationBuiltIn: true,
  }),
});

const query: FactQuery<SudoersFacts, string, Planned<SudoersSettings>> = defineSiblingsQuery(
  getSudoersPath,
  sudoersFiles,
);

const followUp: FollowUpHooks<SudoersSettings, SudoersFacts> = {
  buildProbe({ settings, facts, purpose }) {
    const path = getSudoersPath(settings);
    if (purpose === "refresh" && listLaterFiles(path, facts.siblings).length > 0)
      return buildPolicyProbe(path);
    if (!isPlanRead(purpose)) return undefined;
    const probeScript = script`c3x_programs visudo
if c3x_has visudo; then
  verdict=$(printf %s ${definiteValue(settings.rendered) ?? ""} | visudo -cf - 2>&1) || c3x_section objection "$verdict"
fi`;
    return {
      type: "script",
      hidesResponse: true,
      script: buildSectionsScript(buildAccountsScript([], []), probeScript),
    };
  },
  parse({ response: { stdout }, facts }) {
    const sections = parseSections(stdout);
    if (sections.has("policy")) return { ...facts, override: findPolicyOverride(sections) };
    const host = {
      database: parseAccounts(sections),
      hasSudo: sections.hasProgram("visudo"),
      // Keep only visudo's error messages. The sudoers lines that it echoes may be sensitive.
      configErrors: sections.lines("objection").flatMap((line) => /stdin:(\d+:.*)$/.exec(line)?.[1] ?? []),
    };
    return { ...facts, host };
  },
};

export const sudoersKind = defineStep({
  name: "sudoers",
  description:
    "Manages a file in `/etc/sudoers.d`. The file contains either a single rule generated from the step's settings, or the text in `content`. It has mode `0440` and is validated with `visudo` before it takes effect. The plan warns if the change could remove the sudo access that Conn3x itself uses. Removing the step revokes its rules, even if the file existed before. Such a file keeps its `Defaults`, aliases, includes and negated commands, and is deleted if it has none.",
  example: `step "reload_web" {
  sudoers {
    name     = "reload-web"
    users    = ["%webadmins"]
    commands = ["/usr/bin/systemctl reload nginx"]
    nopasswd = true
  }
}`,
  settings: sudoersSettings,
  validate: checkSudoers,
  occupies: {
    id: { from: ["name"], format: ({ settings }) => settings.name },
    paths: ["/etc/sudoers.d/{name}"],
    lock: fileHooks.lock,
    reach: "paths",
    claims({ settings, isSet }) {
      const path = `/etc/sudoers.d/${settings.name}`;
      return isDesiredAbsent(settings)
        ? claimPath(path, { role: "forbids", setting: "state" })
        : [
            ...claimWholeFile(path, "sudoers", { setting: "name" }),
            // A missing user or group is not an error, because sudo accepts unknown names and the same rule may be deployed to
            // hosts with different users.
            ...listRuleAccounts(
              settings.users,
              isSet("run_as") ? definiteValue(settings.run_as) : undefined,
            ).map(asOptional),
          ];
    },
  },
  read: {
    query,
    followUp,
    exists: ({ settings, facts }) => facts.content !== undefined || isDesiredAbsent(settings),
    values: readValues,
    warnings: warnIfIneffective,
    onFailure: refuseUnreadable,
  },
  plan: {
    modify: ({ diff }) =>
      planRenderedText(diff, { settings: sudoersSettings, from: renderedFrom, render: renderSudoers }),
    check: checkSudoersPlan,
  },
  apply({ desired, facts }) {
    if (isExternallyManaged(desired)) return [];
    return withLoginRenewal(
      isDesiredAbsent(desired)
        ? fileHooks.delete({ prior: desired, facts })
        : fileHooks.apply({ desired, facts }),
    );
  },
  delete(request) {
    const { prior, facts } = request;
    if (isDesiredAbsent(prior)) return [];
    const content = getRemainingText(request);
    return withLoginRenewal(
      content === undefined
        ? fileHooks.delete(request)
        : fileHooks.apply({ desired: { ...prior, content, rendered: content }, facts }),
    );
  },
  removal: {
    asSettings: () => ({ state: "absent" as const }),
    revokes: ({ prior }) => !isExternallyManaged(prior) && hasGrant(renderSudoers(prior)),
    describe(request) {
      const { prior, facts } = request;
      if (getRemainingText(request) !== undefined)
        return ["removes the grants from the file, and keeps its Defaults, aliases and negated commands"];
      const isModified =
        prior.rendered && facts.content !== undefined && getFileText(facts) !== prior.rendered;
      return isModified ? ["deletes a file that was modified on the host (data loss)"] : [];
    },
  },
  import: nameImport,
  execution: { batch: fileHooks.batch },
});

/**
 * Returns the text that a removal leaves in an adopted file, or undefined if it deletes the file. Rewriting a file
 * that sudo skips would activate its options.
 */
const getRemainingText = ({
  prior,
  facts,
  ownership,
}: Pick<DeleteRequest<SudoersSettings, SudoersFacts>, "prior" | "facts" | "ownership">):
  | string
  | undefined =>
  prior.on_remove === "delete" || isCreated(ownership, ownObject) || isUnsafe(facts)
    ? undefined
    : removeGrants(getFileText(facts));

const isUnsafe = ({ file }: SudoersFacts): boolean =>
  file !== undefined && (file.uid !== 0 || (file.mode & 0o022) !== 0);

const withLoginRenewal = (operations: readonly Operation[]): readonly Operation[] =>
  operations.length === 0 ? [] : [...operations, { do: "renew_logins" }];

/**
 * Checks whether the sudoers file is externally managed and must be left alone. This is the case if `drift.ignore`
 * lists its content. It is also the case if `drift.ignore` lists `state` and the file was created manually after being
 * declared absent.
 */
const isExternallyManaged = (settings: Planned<SudoersSettings>): boolean =>
  !settings.rendered && !isDesiredAbsent(settings);

/** Refuses to apply a step whose file could not be read, unless the step would not change the file anyway. */
function refuseUnreadable(request: ReadFailureRequest<SudoersSettings>): readonly (Diagnostic | Refusal)[] {
  const { settings, phase } = request;
  const changesNothing = phase === "delete" ? isDesiredAbsent(settings) : isExternallyManaged(settings);
  return changesNothing ? [] : fileHooks.read.onFailure(request);
}

/**
 * Returns the observed values of a sudoers file. sudo skips a file that non-root users can write to, so such a file is
 * reported as drift even if its content is correct.
 */
function readValues({
  settings,
  facts,
  isImport,
}: ReadRequest<SudoersSettings, SudoersFacts>): PartialValues<SudoersSettings> {
  if (facts.file === undefined || (!isImport && isExternallyManaged(settings))) return {};
  if (isDesiredAbsent(settings)) return { state: "present" };
  const text = `${isUnsafe(facts) ? "# (this file is writable by users other than root)\n" : ""}${getFileText(facts)}`;
  return {
    ...(isImport && { content: getFileText(facts) }),
    rendered: redactPrivateText(facts, settings.rendered) ?? text,
  };
}

function warnIfIneffective({
  settings,
  facts: { siblings, override },
}: ReadRequest<SudoersSettings, SudoersFacts>): Problems {
  if (isDesiredAbsent(settings)) return [];
  const path = getSudoersPath(settings);
  return override === undefined
    ? warnIfNotIncluded(siblings)
    : [overrideWarning(path, override, listLaterFiles(path, siblings))];
}

function checkSudoers({ config, isSet }: ValidateRequest<SudoersSettings>): Problems {
  if (isDesiredAbsent(config) || knownSettings(config, ["state", ...renderedFrom]) === null) return [];
  if (config.content !== null)
    return ruleSettings
      .filter(isSet)
      .slice(0, 1)
      .map((attribute) =>
        errorAt(
          attribute,
          "conflicting-settings",
          "Conflicting settings",
          `The settings "content" and "${attribute}" cannot be used together. Remove one of them.`,
        ),
      );
  if (config.commands === null ? config.defaults !== null : config.users !== null) return [];
  const attribute = config.commands === null ? "commands" : "users";
  return [
    errorAt(
      attribute,
      "missing-argument",
      "Missing required setting",
      `The setting "${attribute}" is missing. Set both "users" and "commands" to define a rule, or use "defaults" or "content" instead.`,
    ),
  ];
}

function checkSudoersPlan({
  planned,
  prior,
  facts,
  context,
}: CheckRequest<SudoersSettings, SudoersFacts>): Problems {
  if (facts.host === undefined) return [];
  const { database, hasSudo, configErrors } = facts.host;
  const lockoutWarnings = warnAboutSudoLockout(planned, getFileText(facts), database, context);
  if (isDesiredAbsent(planned)) return lockoutWarnings;
  const hint = definiteValue(planned.rendered)?.includes("\r\n")
    ? ". The content has CRLF line endings, so save the circuit with LF line endings."
    : "";
  return [
    ...(hasSudo ? [] : [missingProgramError("name", "visudo", "the package sudo")]),
    // The refresh has already checked an existing step.
    ...(prior === undefined ? warnIfNotIncluded(facts.siblings) : []),
    ...configErrors.map((configError) =>
      persistentErrorAt(
        "name",
        "sudoers-rule-rejected",
        "Invalid sudoers rule",
        `visudo rejected ${getSudoersPath(planned)}:${configError}${hint}`,
      ),
    ),
    ...lockoutWarnings,
  ];
}

function warnAboutSudoLockout(
  planned: Planned<SudoersSettings>,
  old: string,
  database: AccountDatabase,
  context?: PlanContext,
): readonly Diagnostic[] {
  const login = context?.login;
  const text = isDesiredAbsent(planned) ? "" : definiteValue(planned.rendered);
  if (login?.sudo === undefined || text === undefined) return [];
  const names = [login.user, ...listUserGroups(database, login.user).map((group) => `%${group}`)];
  const [before, after] = [findGrant(old, names, login.sudo.user), findGrant(text, names, login.sudo.user)];
  if (
    after === before ||
    after === "without password" ||
    (after === "none" && before === "denied") ||
    (after === "with password" && login.sudo.hasPassword)
  )
    return [];
  const loss = {
    none: "will no longer grant that user sudo access. Unless another rule grants it",
    denied:
      "will prevent it from running shell commands, either by denying the shell or by setting noexec. Unless a later rule overrides this",
    "with password":
      "will require a password, which is not configured for this run. Unless a later rule overrides it",
  }[after];
  return [
    lockoutWarning(
      "name",
      `Conn3x logs in as ${login.user} and uses sudo, but ${getSudoersPath(planned)} ${loss}, later steps and runs will fail.`,
    ),
  ];
}
