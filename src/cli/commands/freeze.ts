/** @module Implements `conn3x freeze` and `conn3x unfreeze`. They take no state lock, because an apply may be holding it. */

import { getEffectiveUser } from "../../core/index.ts";
import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { diagnosticJson } from "../../diagnostics/json.ts";
import { sanitizeLine } from "../../diagnostics/terminal-text.ts";
import { freezeStep, type RecordedChange, startRecording } from "../../engine/history/index.ts";
import type { TargetHost } from "../../engine/index.ts";
import {
  deleteFreeze,
  describeFreeze,
  type Freeze,
  formatExpiry,
  freezePath,
  parseFreeze,
  printFreeze,
  writeFreeze,
} from "../../host/shell/freeze-file.ts";
import { raw, type Script } from "../../host/shell/script.ts";
import { formatLogLine, HostError, type Session } from "../../host/ssh/index.ts";
import { parseDuration } from "../../values/duration.ts";
import type { AdHocOption, FreezeOption } from "../ad-hoc/ad-hoc-options.ts";
import { withHostRunner } from "../ad-hoc/host-runner.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import { describeRun } from "../history/describe-run.ts";

export async function runFreeze(context: CommandContext<AdHocOption | FreezeOption>): Promise<ExitCode> {
  const [reason, duration] = [context.options.value("reason")?.trim(), context.options.value("for")];
  if (!reason)
    return refuse(context, "-reason", 'Describe why the hosts are frozen, as in -reason="INC-42".');
  return changeFreezes(context, "freeze", async (session, current, by) => {
    const until =
      duration === undefined
        ? undefined
        : formatExpiry((await readClock(session)) + parseDuration(duration)!);
    // Someone else may rely on a freeze that lasts longer.
    if (current && until && (current.until === undefined || current.until > until)) return current;
    const freeze = { by, until, reason };
    await mutate(session, writeFreeze(freeze));
    return freeze;
  });
}

export const runUnfreeze = (context: CommandContext<AdHocOption>): Promise<ExitCode> =>
  changeFreezes(context, "unfreeze", (session) => mutate(session, deleteFreeze).then(() => undefined));

/** @param change changes one host on behalf of a user, and returns the freeze that it then has */
async function changeFreezes(
  context: CommandContext<AdHocOption>,
  operation: "freeze" | "unfreeze",
  change: (session: Session, current: Freeze | undefined, user: string) => Promise<Freeze | undefined>,
): Promise<ExitCode> {
  const { terminal, options } = context;
  if (options.list("limit").length + options.list("circuit").length + options.list("host").length === 0)
    return refuse(
      context,
      "-limit",
      "Select the hosts with -limit or -circuit. For all hosts, use -limit='*'.",
    );
  const freezes = new Map<string, Freeze | undefined>();
  const { failed, diagnostics } = await withHostRunner(
    context,
    async (runner) => {
      const { project, attribution, report } = runner;
      const hosts = [...Map.groupBy(runner.hosts, ({ host }) => host).values()].map(selectLogin);
      const toChange = ({ host }: TargetHost): RecordedChange => ({
        ...{ step: freezeStep, host, action: operation, freeze: freezes.get(host) },
        result: freezes.has(host) ? "succeeded" : "failed",
      });
      await runner.forEach(hosts, {
        async run({ host }, session) {
          session.logWithNextChange?.(formatLogLine(attribution, { action: "apply", step: operation }));
          const { stdout } = await session.query(printFreeze, { purpose: `read ${freezePath}` });
          const before = parseFreeze(stdout.toString());
          const after = await change(session, before, attribution.user);
          freezes.set(host, after);
          const line = `${host} is ${after === before ? "already" : "now"} ${describeCondition(after)}`;
          if (!options.flag("json")) terminal.out(`${sanitizeLine(line)}\n`);
        },
        finished: () => undefined,
      });
      // The hosts come first, so that an unavailable backend cannot delay a freeze.
      const run = describeRun(context, project, { id: attribution.id, operation, approval: "none" as const });
      const recording = await startRecording(run, () => hosts.map(toChange));
      report(await recording.finish(freezes.size === hosts.length ? "succeeded" : "failed"));
    },
    { needsRoot: true },
  );
  const conditions = [...freezes].map(([host, freeze]) => [host, describeCondition(freeze)]);
  if (options.flag("json"))
    terminal.json(
      `${JSON.stringify({ hosts: Object.fromEntries(conditions), diagnostics: diagnostics.map(diagnosticJson) })}\n`,
    );
  return failed ? 1 : 0;
}

const describeCondition = (freeze?: Freeze): string => (freeze ? describeFreeze(freeze) : "unfrozen");

/** Prefers a login that acts as root. An unreachable host is an error even with `on_unreachable = "skip"`. */
function selectLogin(targets: readonly TargetHost[]): TargetHost {
  const target =
    targets.find((one) => "login" in one && getEffectiveUser(one.login) === "root") ?? targets[0]!;
  return "login" in target ? { ...target, isOptional: false } : target;
}

/** Returns the host's time in milliseconds. That clock also decides when the freeze has expired. */
async function readClock(session: Session): Promise<number> {
  const seconds = (await session.query(raw("date +%s"), { purpose: "read the clock" })).stdout
    .toString()
    .trim();
  if (/^\d{1,11}$/.test(seconds)) return Number(seconds) * 1000;
  throw new HostError(
    "invalid_response",
    session.login.host,
    "date +%s did not print the time",
    "Omit -for.",
  );
}

async function mutate(session: Session, script: Script): Promise<void> {
  const { status, stderr } = await session.mutate(script, { purpose: `change ${freezePath}` });
  if (status === 0) return;
  const message = `could not change ${freezePath}: ${sanitizeLine(stderr.toString().trim().slice(0, 200))}`;
  const advice = "Only root can do that. Log in as root, or set become = true in the ssh settings.";
  throw new HostError("write", session.login.host, message, advice);
}

function refuse({ terminal }: CommandContext, option: string, detail: string): ExitCode {
  terminal.report([errorDiagnostic("missing-argument", `Missing ${option} option`, detail)]);
  return 1;
}
