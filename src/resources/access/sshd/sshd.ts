/**
 * @module Defines the `conn3x_sshd` resource type, which manages SSH server settings in a drop-in file and rolls back
 * changes that cause a lockout.
 */

import { isDeepStrictEqual } from "node:util";
import type { Claim } from "../../framework/index.ts";
import {
  asRefusal,
  type CheckRequest,
  type Diagnostic,
  defineStep,
  errorAt,
  excerpt,
  listUserGroups,
  lockoutWarning,
  markPersistent,
  nameImport,
  type Operation,
  type Problems,
  type RunLogin,
  readFailureRefusal,
  subtractStrings,
  unconfirmedChangeLock,
  warningAt,
} from "../../framework/index.ts";
import { dropInBatch } from "./batch.ts";
import { claimDropIn, claimKeywords } from "./claims.ts";
import {
  collectGlobalOptions,
  getDropInPath,
  getListeningPorts,
  includeLine,
  lacksInclude,
  mainFile,
  readConfig,
  renderConfig,
  type SshdConfigLinesByPath,
  type SshdDropInSettings,
  toDropInChange,
  withDropIn,
} from "./config.ts";
import { type SshdFacts, sshdFacts, sshdFollowUp } from "./facts.ts";
import { findBlockingKeywords } from "./lockout.ts";
import { describeLostSettings } from "./lost-settings.ts";
import { type SshdSettings, sshdSettings } from "./schema.ts";
import { findAdditions, findOverrides, type SshdOverride, type SshdTrace } from "./trace.ts";
import { buildUnconfirmedChange } from "./unconfirmed-change.ts";

const includeSideEffect = `adds "${includeLine}" at the top of ${mainFile}`;

export const sshdKind = defineStep({
  name: "sshd",
  description:
    "Manages SSH server settings in a drop-in file in `/etc/ssh/sshd_config.d`. This requires OpenSSH 8.2 or newer. Conn3x validates the settings with `sshd -t`, restarts sshd, and keeps the change only if a new SSH login succeeds. Otherwise, the change is rolled back, by a timer on the host if Conn3x can no longer connect. If `Port` changes, the rest of the run connects to the new port.",
  example: `step "keys_only" {
  sshd {
    name = "keys-only"
    settings = {
      PasswordAuthentication = false
      PermitRootLogin        = "no"
    }
  }
}`,
  settings: sshdSettings,
  occupies: {
    id: { from: ["name"], format: ({ settings }) => settings.name },
    paths: ["/etc/ssh/sshd_config.d/00-{name}.conf"],
    lock: unconfirmedChangeLock,
    // Expose the configured SSH ports to later firewall steps, so that their lockout checks test the new ports instead
    // of the current one.
    claims: ({ settings }) => [
      ...claimKeywords(settings),
      ...claimDropIn(settings),
      // The firewall kinds check that these ports stay open.
      ...(collectGlobalOptions(withDropIn(new Map(), settings)).get("port") ?? []).map(
        ({ value }): Claim => ({ key: [`sshd port:${value}`], role: "sets", setting: "settings" }),
      ),
    ],
  },
  read: {
    query: sshdFacts,
    followUp: sshdFollowUp,
    exists: ({ settings, facts }) => facts.files.has(getDropInPath(settings)),
    values: ({ settings, facts }) => readEffectiveConfig(facts, settings),
    warnings: ({ facts, isIgnored }) =>
      isIgnored("settings") ? [] : describeAdditions(facts.trace, facts.dropInPath).map(additionWarning),
    differences: {
      settings: ({ host }) =>
        host !== undefined && lacksInclude(host.facts.files)
          ? [
              {
                text: "sshd_config does not include the drop-in directory, so sshd ignores these settings.",
                remedy: "The Include line will be added.",
                sideEffect: includeSideEffect,
              },
            ]
          : undefined,
    },
    onFailure: ({ settings, failure, phase }) =>
      phase === "plan" ? [] : [readFailureRefusal(getDropInPath(settings), failure)],
  },
  plan: {
    check: checkSshdPlan,
    sideEffects: ({ planned, facts }) =>
      lacksInclude(facts.files) && renderConfig(planned) ? { text: [includeSideEffect] } : undefined,
  },
  publicSettings: { names: ["settings", "match"], place: "the configuration of sshd" },
  apply: ({ desired, facts }) => applyDropIn(desired, facts),
  delete: ({ prior, facts }) => applyDropIn({ ...prior, settings: {} }, facts),
  removal: {
    asSettings: () => ({ settings: {} }),
    weakens: ({ prior, listRemaining }) => describeLostSettings(prior, listRemaining()),
  },
  import: nameImport,
  execution: { batch: dropInBatch },
});

/** Returns the operation that writes the sshd drop-in file, or deletes the file if there are no settings. */
function applyDropIn(desired: SshdDropInSettings, facts: SshdFacts): readonly Operation[] {
  const file = getDropInPath(desired);
  const { files } = facts;
  const after = withDropIn(files, desired);
  const isUpToDate = after.has(file)
    ? isDeepStrictEqual(readEffectiveConfig(facts, desired), {
        match: desired.match,
        settings: desired.settings,
      })
    : !files.has(file);
  if (isUpToDate) return [];
  const problem = (after.has(file) ? checkServer(facts) : undefined) ?? checkTakesEffect(file, facts, after);
  return [problem ? asRefusal(problem) : buildUnconfirmedChange(files, toDropInChange(desired))];
}

const readEffectiveConfig = ({ files, trace }: SshdFacts, dropIn: SshdDropInSettings) =>
  readConfig(files, dropIn, findOverrides(trace, getDropInPath(dropIn)));

/** Returns an error if the host has no sshd, or if sshd rejects its configuration together with the drop-in. */
function checkServer({ trace, simulation }: SshdFacts): Diagnostic | undefined {
  if (!trace.isInstalled)
    return errorAt(
      "settings",
      "sshd-not-installed",
      "OpenSSH server is not installed",
      "The host has no sshd program. This step only configures OpenSSH, and other SSH servers such as Dropbear do not read its settings. Install the OpenSSH server in an earlier step, or skip this step on the host.",
    );
  if (simulation?.error === undefined) return undefined;
  return errorAt(
    "settings",
    "sshd-settings-rejected",
    "Invalid SSH server settings",
    `sshd on the host rejected the settings together with the rest of its configuration: ${excerpt(simulation.error).replace(/\.$/, "")}. Change the settings, or correct the other configuration in an earlier step.`,
  );
}

function describeOverride({ option, winner, isMatched }: SshdOverride): string {
  if (winner.file === option.file)
    return `The settings have several values for ${option.keyword}, but sshd uses only the first one. Keep one value, or put all values on one line if the keyword accepts a list.`;
  const source = `${excerpt(winner.file)}:${winner.line} sets ${winner.keyword}`;
  return isMatched
    ? `${source} in a Match block that applies to every connection, which overrides ${option.file}. Remove that line, or narrow the Match block.`
    : `${source} before ${option.file} does, and sshd uses the first value that it finds. Remove that line.`;
}

const describeAdditions = (trace: SshdTrace | undefined, dropInPath: string): readonly string[] => [
  ...new Set(
    (trace ? findAdditions(trace, dropInPath) : []).map(
      ({ file, line, keyword }) =>
        `${excerpt(file)}:${line} also sets ${keyword}. sshd combines all lines with this keyword, so it accepts connections that this step does not allow. Remove that line, or add its values to this step.`,
    ),
  ),
];

const additionWarning = (detail: string): Diagnostic =>
  warningAt("settings", "sshd-setting-ineffective", "Another line extends an SSH server setting", detail);

function checkTakesEffect(
  file: string,
  { files, hasFixedSocket, simulation }: SshdFacts,
  after: SshdConfigLinesByPath,
): Diagnostic | undefined {
  const problem = (detail: string): Diagnostic =>
    errorAt("settings", "sshd-setting-ineffective", "SSH server setting would have no effect", detail);
  const [first] = simulation && after.has(file) ? findOverrides(simulation, file) : [];
  if (first !== undefined) return problem(describeOverride(first));
  if (
    hasFixedSocket &&
    after.has(file) &&
    !isDeepStrictEqual(getListeningPorts(files), getListeningPorts(after))
  )
    return problem(
      "On this host, a systemd socket unit listens on behalf of sshd, so Port is ignored. Set ListenStream in the socket unit, or disable the socket unit and enable the service.",
    );
  return undefined;
}

function checkSshdPlan({ planned, prior, facts, context }: CheckRequest<SshdSettings, SshdFacts>): Problems {
  const { files, plan } = facts;
  if (plan === undefined) return [];
  const after = withDropIn(files, planned);
  const problem =
    plan.configError === undefined
      ? checkTakesEffect(getDropInPath(planned), facts, after)
      : errorAt(
          "settings",
          "sshd-settings-rejected",
          "Invalid SSH server settings",
          `sshd on the host rejected the settings: ${plan.configError}`,
        );
  if (problem !== undefined) return [markPersistent(problem)];
  const serverProblem = after.has(facts.dropInPath) ? checkServer(facts) : undefined;
  if (serverProblem !== undefined) return [markPersistent(serverProblem)];
  // The refresh of an existing step has already reported the lines that extend its current settings.
  const additions = subtractStrings(
    describeAdditions(facts.simulation, facts.dropInPath),
    describeAdditions(prior && facts.trace, facts.dropInPath),
  );
  const lockouts = context?.login === undefined ? [] : describeLockouts(context.login, plan, files, after);
  return [...additions.map(additionWarning), ...lockouts.map((detail) => lockoutWarning("settings", detail))];
}

function describeLockouts(
  login: RunLogin,
  { database, connection }: NonNullable<SshdFacts["plan"]>,
  before: SshdConfigLinesByPath,
  after: SshdConfigLinesByPath,
): readonly string[] {
  const groups = listUserGroups(database, login.user);
  const blockingKeywords = subtractStrings(
    findBlockingKeywords(after, login, groups),
    findBlockingKeywords(before, login, groups),
  );
  const port = connection?.serverPort ?? login.port;
  const ports = getListeningPorts(after);
  const isMoving = getListeningPorts(before).includes(port) && !ports.includes(port);
  return [
    ...blockingKeywords.map(
      (keyword) =>
        `Conn3x logs in as ${login.user}. With the host's current configuration, the new ${keyword} value would block that login. If the login fails after the change, the change is rolled back and the step fails.`,
    ),
    ...(isMoving
      ? [
          `Conn3x logs in on port ${port}, but sshd will listen on ${ports.join(", ")} instead. Conn3x will switch to the new port, or roll back the change if it cannot connect. Set the new port in the ssh settings before the next run.`,
        ]
      : []),
  ];
}
