/**
 * @module `conn3x_sshd`: settings of the SSH server.
 *
 * Faults of its peers that it avoids:
 * - settings that are valid and refuse the run's own login lock everybody out;
 * - a line in sshd_config is overridden by `50-cloud-init.conf`, or falls into a `Match` block, and the run reports success;
 * - after a new `Port` the rest of the run fails; under `ssh.socket` the port is silently ignored
 *   (willshersystems/ansible-sshd#329, geerlingguy/ansible-role-security#111).
 */

import { isDeepStrictEqual } from "node:util";
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { lockoutWarning, trialLock } from "../../framework/accounts/connection.ts";
import { allGroupsOf } from "../../framework/accounts/database.ts";
import type { PlanContext, RunLogin, StepKind } from "../../framework/kind.ts";
import { importName, nameId } from "../../framework/name-id.ts";
import { asRefusal, cannotRead, lasting, obstacle } from "../../framework/obstacles.ts";
import type { Operation } from "../../framework/operation.ts";
import type { Found } from "../../framework/reading.ts";
import { without } from "../../framework/string-sets.ts";
import {
  type ConfigFiles,
  fileOf,
  filesWith,
  globalOptions,
  includeLine,
  lacksInclude,
  listeningPorts,
  mainFile,
  observeConfig,
  overriding,
  renderConfig,
} from "./config.ts";
import { type SshdFacts, sshdCloser, sshdFacts } from "./facts.ts";
import { refusingKeywords } from "./lockout.ts";
import { sshdSchema } from "./schema.ts";
import { sshdTrial } from "./trial.ts";

const withoutSettings = (object: PlainObject): PlainObject => ({ ...object, settings: {} });

export const sshdKind: StepKind<SshdFacts> = {
  role: "step",
  name: "sshd",
  type: "conn3x_sshd",
  example: `step "keys_only" {
  sshd {
    name = "keys-only"
    settings = {
      PasswordAuthentication = false
      PermitRootLogin        = "no"
    }
  }
}`,
  schema: sshdSchema,
  id: nameId,
  imported: importName,
  facts: sshdFacts,
  closer: sshdCloser,
  isOurs: ({ files }, object) => files.has(fileOf(object)),
  isOnTrial: ({ isOnTrial = false }) => isOnTrial,
  observe: ({ files }, object) => observeConfig(files, object),
  // The ports that it sets: a later firewall rule has to leave those open, not the present one.
  provides: (object) =>
    globalOptions(filesWith(new Map(), object))
      .get("port")
      ?.map(({ value }) => value) ?? [],
  planCheck: checkSshdPlan,
  besides: ({ files }, object) =>
    lacksInclude(files) && renderConfig(object)
      ? { text: [`adds "${includeLine}" at the top of ${mainFile}`], removes: [] }
      : undefined,
  gone: withoutSettings,
  asFound: ["settings", "match"],
  exclusive: trialLock,
  operate: operateSshd,
  remove: (prior, found) => operateSshd(withoutSettings(prior), found),
};

function operateSshd(want: PlainObject, found: Found<SshdFacts>): readonly Operation[] {
  const file = fileOf(want);
  if (found.state !== "present") return [cannotRead(file, found)];
  const { files } = found.facts;
  const after = filesWith(files, want);
  const isAsWanted = after.has(file) ? isDeepStrictEqual(observeConfig(files, want), want) : !files.has(file);
  if (isAsWanted) return [];
  const problem = withoutEffect(file, found.facts, after);
  return [problem ? asRefusal(problem) : sshdTrial(file, files, after)];
}

function withoutEffect(
  file: string,
  { files, hasFixedSocket }: SshdFacts,
  after: ConfigFiles,
): Diagnostic | undefined {
  const problem = (detail: string): Diagnostic =>
    obstacle("settings", "sshd-setting-ineffective", "The setting would have no effect", detail);
  const [first] = overriding(after, file);
  if (first !== undefined)
    return problem(
      `${first.file}:${first.line} sets ${first.keyword} before ${file} does, and sshd takes the first value. Remove that line.`,
    );
  if (hasFixedSocket && after.has(file) && !isDeepStrictEqual(listeningPorts(files), listeningPorts(after)))
    return problem(
      "On this host a socket unit of systemd listens for sshd, and ignores Port. Set ListenStream of that unit, or disable it and enable the service.",
    );
  return undefined;
}

function checkSshdPlan(
  object: PlainObject,
  found: Found<SshdFacts>,
  around?: PlanContext,
): readonly Diagnostic[] {
  if (found.state !== "present" || found.facts.plan === undefined) return [];
  const { files, plan } = found.facts;
  const after = filesWith(files, object);
  const problem =
    plan.objection === undefined
      ? withoutEffect(fileOf(object), found.facts, after)
      : obstacle(
          "settings",
          "sshd-settings-rejected",
          "The host's sshd refuses the settings",
          plan.objection,
        );
  if (problem !== undefined) return [lasting(problem)];
  if (around?.login === undefined) return [];
  return lossesOf(around.login, plan, files, after).map((detail) => lockoutWarning("settings", detail));
}

function lossesOf(
  login: RunLogin,
  { database, connection }: NonNullable<SshdFacts["plan"]>,
  before: ConfigFiles,
  after: ConfigFiles,
): readonly string[] {
  const groups = allGroupsOf(database, login.user);
  const refusing = without(refusingKeywords(after, login, groups), refusingKeywords(before, login, groups));
  const port = connection?.serverPort ?? login.port;
  const ports = listeningPorts(after);
  const isMoving = listeningPorts(before).includes(port) && !ports.includes(port);
  return [
    ...refusing.map(
      (keyword) =>
        `This run logs in as ${login.user}, and ${keyword} would refuse that on the host as it is. If it does, the change is undone and the step fails.`,
    ),
    ...(isMoving
      ? [
          `This run logs in on port ${port}, and sshd moves to ${ports.join(", ")}. The run follows it, or undoes the change if it cannot. The next run needs the new port in its ssh block.`,
        ]
      : []),
  ];
}
