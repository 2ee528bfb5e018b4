/**
 * @module Reads the host during planning, so that the plan shows existing objects and the problems that would make the
 * apply fail (P4).
 *
 * An unreachable host never causes the plan to fail. Neither does a missing prerequisite on a host that has other
 * planned changes, because an earlier step may provide it. The apply checks again.
 */

import { createHash } from "node:crypto";
import { hasErrors } from "../../diagnostics/diagnostic.ts";
import { getHostIdentity } from "../../host/login/index.ts";
import { raw } from "../../host/shell/script.ts";
import { HostError, type Session } from "../../host/ssh/index.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import type { HostCheck, Kind, LocalFiles, Requirement } from "../../resources/framework/kind.ts";
import { reportUnmetRequirement } from "../../resources/framework/needs/check-requirement.ts";
import { type RequirementFacts, requirementsQuery } from "../../resources/framework/needs/facts.ts";
import {
  ensureUnsafePathReported,
  selectPlanDiagnostics,
} from "../../resources/framework/setting-diagnostics.ts";
import type { Outcome } from "../../revision/decide.ts";
import { fieldsOf } from "../../revision/proposal.ts";
import { wasSkipped } from "../../revision/skip.ts";
import { containsHidden, withMark } from "../../values/marks.ts";
import { fromPlain, type PlainObject } from "../../values/plain.ts";
import { isNull, isUnknown, Unknown, type Value } from "../../values/value.ts";
import { isWhollyKnown, rebuild } from "../../values/walk.ts";
import { goingOf, withAdvice, withClaims } from "../apply/claims.ts";
import { type Context, Failure, NotKnownYet, sessionFor } from "../context.ts";
import { hostError, hostWarning } from "../hosts/host-diagnostics.ts";
import { plainObject, withPlain } from "../objects.ts";
import type { Existing, ExistingRequest } from "../provider.ts";
import { type AnyStep, isOurs } from "../read/ours.ts";
import { withholdContents } from "../read/untrusted-reads.ts";
import { decodePrivate } from "../stored/private-data.ts";
import { withWriteOnly } from "../stored/write-only.ts";
import { aroundRun, besidesIn, lookAt, nothingSeen, type PlanOutlook } from "./plan-outlook.ts";

/** The planned change of an instance, together with the inputs from which it was decided. */
export interface CheckedPlan extends Outcome {
  /** The configured object in the plan's request. */
  readonly config: Value;
  readonly local: LocalFiles;
  readonly prior: Value;
  readonly priorPrivate: Uint8Array;
}

/** Runs the plan checks for a planned create, update or replacement, and returns their diagnostics and findings. */
export async function checkPlan(
  context: Context,
  kind: Kind,
  { planned, decision, diagnostics, config, local, prior, priorPrivate }: CheckedPlan,
): Promise<PlanOutlook> {
  if (decision.action === "none" || decision.action === "delete" || hasErrors(diagnostics))
    return nothingSeen;
  const session = sessionOf(context, planned);
  if (session === undefined) return nothingSeen;
  if ("diagnostics" in session) return session;
  const written = withWriteOnly(kind.schema, plainObject(planned), config);
  const object = kind.role === "action" ? written : withAdvice(kind, written, config);
  const host = getHostIdentity(session);
  const instance = `${kind.type} ${JSON.stringify(object.id)}`;
  context.plannedChanges.add(host, instance);
  if (wasSkipped(fieldsOf(planned))) return nothingSeen;
  if (context.down.has(session)) return { diagnostics: [], unseen: true };
  if (kind.role === "action") {
    // A replacement is checked in its second plan, which plans the new object as a create.
    const look = decision.action === "create" ? kind.planCheck?.(object) : undefined;
    if (look === undefined) return entering(context, session);
    return checkAction(context, session, look, context.plannedChanges.hasOthers(host, instance));
  }
  if (object.id instanceof Unknown) return entering(context, session);
  context.plannedChanges.takeAway(host, kind.type, kind.removedNames?.(object) ?? []);
  context.plannedChanges.provide(host, kind.type, kind.provides?.(object) ?? []);
  const isEnabledNow = wasSkipped(fieldsOf(prior)) && !(object.when instanceof Unknown);
  const creating = (decision.action === "create" || isEnabledNow) && readsHost(kind);
  const arriving = readsHost(kind) && isNewObject(decision.action, prior, object);
  const needs = kind.needs?.(object, local) ?? [];
  if (kind.planCheck === undefined && needs.length === 0 && !arriving) return entering(context, session);
  try {
    const [found, warning, ...needed] = await Promise.all([
      context.facts.read(session, kind, object, arriving ? "plan_create" : "plan_check"),
      context.machines.meet(session),
      ...needs.map((need) => readNeed(context, session, need)),
    ]);
    const going = goingOf(context, host, kind);
    const others = context.plannedChanges.hasOthers(host, instance);
    const run = aroundRun(context, session);
    const checked = [
      ...(warning === undefined ? [] : [warning]),
      ...withholdContents(
        kind,
        kind.planCheck?.(object, found, {
          ...(isNull(prior)
            ? {}
            : { prior: withClaims(kind, plainObject(prior), decodePrivate(kind.schema, priorPrivate)) }),
          removals: going,
          hasOtherChanges: others,
          ...run,
        }) ?? [],
      ),
      ...needs.flatMap((need, i) => reportUnmetRequirement(need, needed[i]!, found, others, run.provided)),
    ];
    return {
      diagnostics: selectPlanDiagnostics(ensureUnsafePathReported(checked, String(object.id), found), others),
      ...besidesIn(kind, found, object, going),
      ...(found.state === "present" && { facts: found.facts }),
      contents: found.state === "present" ? kind.contents?.(found.facts, object, local) : undefined,
      ...(found.realNames === undefined ? {} : { realNames: found.realNames }),
      ...(arriving ? foundAlready(kind, config, object, found, planned) : {}),
      ...(creating && kind.predict !== undefined
        ? {
            planned: expectedObject(
              kind,
              planned,
              context.plannedChanges.predicted(host, instance, kind.predict(found, object)),
            ),
          }
        : {}),
    };
  } catch (error) {
    return unseen(context, session, error);
  }
}

/**
 * Checks whether an instance starts to manage an object: the instance is new, its `when` was false, or its identity has
 * changed.
 */
const isNewObject = (action: Outcome["decision"]["action"], prior: Value, { id }: PlainObject): boolean =>
  action === "create" ||
  wasSkipped(fieldsOf(prior)) ||
  (action === "replace" && plainObject(prior).id !== id);

async function checkAction(
  context: Context,
  session: Session,
  look: HostCheck,
  others: boolean,
): Promise<PlanOutlook> {
  context.entered.add(session);
  try {
    return { diagnostics: selectPlanDiagnostics(await lookAt(context, session, look), others) };
  } catch (error) {
    return unseen(context, session, error);
  }
}

/** Reads the host again before an apply to determine whether the object of a planned create exists. */
export async function lookForExisting(
  context: Context,
  kind: Kind,
  { config, planned }: ExistingRequest,
): Promise<Existing> {
  const session = sessionOf(context, planned);
  if (session === undefined || "diagnostics" in session || context.down.has(session)) return {};
  const object = withWriteOnly(kind.schema, plainObject(planned), config);
  const isThing = kind.role !== "action" && readsHost(kind) && !wasSkipped(fieldsOf(planned));
  if (!isThing || object.id instanceof Unknown) return {};
  try {
    const found = await context.facts.read(session, kind, object, "in_place");
    const { found: is, removing } = foundAlready(kind, config, object, found, planned);
    return { ...(is && { found: is }), ...(removing !== undefined && { removing }) };
  } catch (error) {
    if (error instanceof HostError) return {};
    throw error;
  }
}

/**
 * Marks a session as failed and converts its error into a check result. An unreachable host is a warning, and any other
 * host error is an error.
 */
function unseen(context: Context, session: Session, error: unknown): PlanOutlook {
  if (!(error instanceof HostError)) throw error;
  context.down.add(session);
  if (!error.hostDown) return { diagnostics: [hostError(error)] };
  return { diagnostics: [hostWarning(error)], unseen: true };
}

/**
 * Checks privilege escalation for a change that needs no other read. The check runs once for each session and shares a
 * round trip with other queries.
 */
async function entering(context: Context, session: Session): Promise<PlanOutlook> {
  if (!session.login.become || context.entered.has(session)) return nothingSeen;
  context.entered.add(session);
  try {
    await session.ask(raw(":"), { purpose: "check privilege escalation" });
    return nothingSeen;
  } catch (error) {
    return unseen(context, session, error);
  }
}

const readNeed = (
  context: Context,
  session: Session,
  need: Requirement,
): Promise<ReadResult<RequirementFacts>> =>
  context.facts.read(
    session,
    { type: "needs", facts: requirementsQuery },
    need.what === "space" ? { what: need.what, name: need.path } : { what: need.what, name: need.name },
    "plan_check",
  );

/** Checks whether a kind has any attribute that can be observed on a host. */
const readsHost = (kind: AnyStep): boolean =>
  Object.values(kind.schema.attributes).some(({ observed }) => observed);

/**
 * Returns the planned object with its unknown attributes set to the kind's predictions. Volatile attributes stay
 * unknown.
 */
function expectedObject(kind: AnyStep, planned: Value, wanted: PlainObject): Value {
  const object = plainObject(planned);
  const known = Object.entries(wanted).filter(
    ([name]) => object[name] instanceof Unknown && !kind.schema.attributes[name]?.volatile,
  );
  return withPlain(kind.schema, planned, { ...object, ...Object.fromEntries(known) });
}

const hashOfNames = (names: readonly string[]): string =>
  createHash("sha256").update(JSON.stringify(names)).digest("hex").slice(0, 16);

/** Determines whether the object of a planned create already exists and, if so, whether it is in the desired state. */
function foundAlready(
  kind: AnyStep,
  config: Value,
  object: PlainObject,
  found: ReadResult<unknown>,
  planned: Value,
): Pick<PlanOutlook, "existedBefore" | "found" | "removing" | "existing"> {
  if (found.state === "unreadable") return {};
  if (found.state === "absent" || !isOurs(kind, found.facts, object)) return { existedBefore: false };
  if (!(kind.isPresent?.(found.facts) ?? true)) return { existedBefore: true };
  // The object exists, but it cannot be compared with a configuration that contains unknown values.
  if (!isWhollyKnown(config)) return { existedBefore: true, found: "different" };
  const want = Object.fromEntries(
    Object.entries(object).map(([name, value]) => [name, value instanceof Unknown ? null : value]),
  );
  const operations = kind.operate(want, found);
  if (operations.length === 0) return { existedBefore: true, found: "as_wanted" };
  const removing = kind.removes && hashOfNames(kind.removes(object, found.facts));
  return {
    existedBefore: true,
    found: "different",
    existing: existingObject(kind, planned, kind.observe(found.facts, want)),
    ...(removing === undefined ? {} : { removing }),
  };
}

/**
 * Returns the planned object with the values observed on the host. The observed value of a sensitive setting is marked
 * as sensitive too.
 */
function existingObject(kind: AnyStep, planned: Value, observed: PlainObject): Value {
  return rebuild(planned, (value, step) => {
    const name = "attribute" in step ? step.attribute : "";
    const attribute = kind.schema.attributes[name];
    // A setting that is not configured keeps its value on the host, so it is not a difference.
    if (attribute?.observed !== true || observed[name] === undefined || isUnknown(value)) return value;
    const there = fromPlain(observed[name], attribute.type);
    return containsHidden(value) || attribute.sensitive === true ? withMark(there, "sensitive") : there;
  });
}

/**
 * Returns the session for a planned object, undefined if the login is still unknown, or a result with an error if the
 * login is invalid.
 */
function sessionOf(context: Context, planned: Value): Session | PlanOutlook | undefined {
  try {
    return sessionFor(context, fieldsOf(planned)!.get("ssh"));
  } catch (error) {
    if (error instanceof NotKnownYet) return undefined;
    if (error instanceof Failure) return { diagnostics: [error.diagnostic] };
    throw error;
  }
}
