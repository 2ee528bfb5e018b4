/**
 * @module Defines the `conn3x_sshd` resource type, which manages SSH server settings in a drop-in file and rolls back
 * changes that cause a lockout.
 */

import { isDeepStrictEqual } from "node:util";
import {
  asRefusal,
  type CheckRequest,
  type Diagnostic,
  defineStep,
  errorAt,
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
  wholeFile,
} from "../../framework/index.ts";
import {
  collectGlobalOptions,
  findOverridingOptions,
  getDropInPath,
  getListeningPorts,
  includeLine,
  lacksInclude,
  mainFile,
  readConfig,
  renderConfig,
  type SshdConfigLinesByPath,
  type SshdDropInSettings,
  withDropIn,
} from "./config.ts";
import { type SshdFacts, sshdFacts, sshdFollowUp } from "./facts.ts";
import { findBlockingKeywords } from "./lockout.ts";
import { type SshdSettings, sshdSettings } from "./schema.ts";
import { buildUnconfirmedChange } from "./unconfirmed-change.ts";

const includeSideEffect = `adds "${includeLine}" at the top of ${mainFile}`;

export const sshdKind = defineStep({
  name: "sshd",
  description:
    "Manages SSH server settings in a drop-in file in `/etc/ssh/sshd_config.d`. This requires OpenSSH 8.2 or newer. Conn3x validates the settings with `sshd -t`, restarts sshd, and keeps the change only if a new SSH login succeeds. If that login fails, the change is rolled back. A timer on the host performs the rollback if Conn3x can no longer connect. If `Port` changes, the rest of the run connects to the new port.",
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
    paths: [{ pattern: "/etc/ssh/sshd_config.d/00-{name}.conf", occupies: wholeFile }],
    lock: unconfirmedChangeLock,
    // Expose the configured SSH ports to later firewall steps, so that their lockout checks test the new ports instead
    // of the current one.
    provides: ({ settings }) =>
      collectGlobalOptions(withDropIn(new Map(), settings))
        .get("port")
        ?.map(({ value }) => value) ?? [],
  },
  read: {
    query: sshdFacts,
    followUp: sshdFollowUp,
    exists: ({ settings, facts }) => facts.files.has(getDropInPath(settings)),
    isUnconfirmed: ({ facts }) => facts.isChangeUnconfirmed === true,
    values: ({ settings, facts }) => readConfig(facts.files, settings),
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
  apply: ({ desired, facts }) => applyDropIn(desired, facts),
  delete: ({ prior, facts }) => applyDropIn({ ...prior, settings: {} }, facts),
  removal: { asSettings: () => ({ settings: {} }) },
  import: nameImport,
});

/** Returns the operation that writes the sshd drop-in file, or deletes the file if there are no settings. */
function applyDropIn(desired: SshdDropInSettings, facts: SshdFacts): readonly Operation[] {
  const file = getDropInPath(desired);
  const { files } = facts;
  const after = withDropIn(files, desired);
  const isUpToDate = after.has(file)
    ? isDeepStrictEqual(readConfig(files, desired), { match: desired.match, settings: desired.settings })
    : !files.has(file);
  if (isUpToDate) return [];
  const problem = checkTakesEffect(file, facts, after);
  return [problem ? asRefusal(problem) : buildUnconfirmedChange(file, files, after)];
}

function checkTakesEffect(
  file: string,
  { files, hasFixedSocket }: SshdFacts,
  after: SshdConfigLinesByPath,
): Diagnostic | undefined {
  const problem = (detail: string): Diagnostic =>
    errorAt("settings", "sshd-setting-ineffective", "SSH server setting would have no effect", detail);
  const [first] = findOverridingOptions(after, file);
  if (first !== undefined)
    return problem(
      `${first.file}:${first.line} sets ${first.keyword} before ${file} does, and sshd uses the first value that it finds. Remove that line.`,
    );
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

function checkSshdPlan({ planned, facts, context }: CheckRequest<SshdSettings, SshdFacts>): Problems {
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
  if (context?.login === undefined) return [];
  return describeLockouts(context.login, plan, files, after).map((detail) =>
    lockoutWarning("settings", detail),
  );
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
          `Conn3x logs in on port ${port}, but sshd will listen on ${ports.join(", ")} instead. Conn3x will switch to the new port, or roll back the change if it cannot connect. Set the new port in the ssh block before the next run.`,
        ]
      : []),
  ];
}
