/** @module Runs an Ansible playbook or role as an operation. */

import { errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { markOutput } from "../../diagnostics/program-output.ts";
import { sanitizeText } from "../../diagnostics/terminal-text.ts";
import type { AnsibleResult } from "../../host/shell/ansible-request.ts";
import { raw } from "../../host/shell/script.ts";
import { describeAnsibleFailure } from "../../resources/framework/ansible-result.ts";
import type { AnsibleOperation, CommandResponse } from "../../resources/framework/operation.ts";
import { memoize } from "../../values/memoize.ts";
import { changeHost } from "../change/change-host.ts";
import type { HostChange } from "../change/host-change.ts";
import { Rendezvous } from "../concurrency.ts";
import type { StepScope } from "../ownership/step-scope.ts";
import { InstanceFailure } from "../provider-context.ts";
import { inspectAnsibleInputs } from "../read/ansible-inputs.ts";
import { type RunMember, runTogether, toResponse } from "./shared-run.ts";

/** The hosts that have agreed on a run meet again once each of them has recorded its start. */
const getRendezvous = memoize((_: readonly boolean[]) => new Rendezvous<RunMember>());

/**
 * Runs a playbook or role, unless no host of its run needs it. The response is an `AnsibleOutcome` as JSON.
 *
 * @throws InstanceFailure if Ansible fails, or if its files are not the planned ones, which a saved plan does not contain
 */
export async function performAnsible(
  step: StepScope & HostChange,
  { request, sha256, isNeeded }: AnsibleOperation,
): Promise<CommandResponse> {
  const { context, session, kind, progress } = step;
  const { planned, prior, joinRun } = step.request;
  const found = await inspectAnsibleInputs(kind, planned, prior, context.ansibleScans)!;
  if (found.state === "unreadable")
    throw new InstanceFailure(
      errorDiagnostic("ansible-load-failed", "Failed to load the Ansible project", found.why),
    );
  if (found.sha256 !== sha256) {
    const detail = `The files of ${request.playbook ?? request.role} were modified after the plan was created. Create a new plan, then apply it. If you keep saved plans or logs in an Ansible project, add them to .gitignore.`;
    throw new InstanceFailure(
      errorDiagnostic("local-file-changed-since-plan", "Local file has changed since the plan", detail),
    );
  }
  const ownNeed = isNeeded || found.project.changedInputs.length > 0;
  const needs = (await joinRun?.(ownNeed)) ?? [ownNeed];
  progress.report = [];
  if (!needs.includes(true)) return toResponse({ changed: [] });
  const rendezvous = getRendezvous(needs);
  const result = await rendezvous.expect(request.host, () =>
    changeHost([step], async (writer) => {
      // Ansible has its own connection, so an empty request has to carry the change record and the line for the system log.
      await writer.mutate(raw(":"), { purpose: "record the start of Ansible" });
      progress.beganCompoundScript = true;
      const { stopping, locks } = context;
      const { hidesOutput, onOutput } = progress;
      const onTask = onOutput && ((name: string) => onOutput(`${name}\n`));
      return runTogether({ session, request, stopping, locks, hidesOutput, onTask }, rendezvous);
    }),
  );
  const { failure, changed, report, hidesOutput, isStopped } = result;
  progress.report = hidesOutput ? report.map(({ title }) => ({ title })) : report;
  progress.beganCompoundScript = !isStopped || changed.length > 0;
  if (failure !== undefined) throw toFailure(result, request.forcesHandlers);
  progress.done++;
  return toResponse({ changed, ...(await found.recordInputs(result.inputs)) });
}

function toFailure({ changed, ...result }: AnsibleResult, forcesHandlers: boolean): InstanceFailure {
  const failure = result.failure!;
  const message = failure.task ? markOutput(sanitizeText(failure.message)) : failure.message;
  const detail = [sanitizeText(describeAnsibleFailure({ ...failure, message }))];
  if (failure.task === "Gathering Facts") detail.push(pythonAdvice);
  if (changed.length > 0 && !forcesHandlers) detail.push(handlerAdvice);
  return new InstanceFailure(
    changed.length === 0
      ? errorDiagnostic("ansible-failed", "Ansible failed", detail.join("\n"))
      : errorDiagnostic("failed-after-change", "Step failed after changing the host", detail.join("\n")),
  );
}

const pythonAdvice =
  "Ansible needs Python on the host. If it is missing, install python3 with a package step before this step.";

const handlerAdvice =
  "Earlier tasks have changed the host, and Ansible's own handlers may not have run. The next run will not notify them again, so check their services. With force_handlers = true, they also run after a failure.";
