/**
 * @module Provides `defineStep`, which converts the typed definition of a resource type into the untyped interface that
 * the provider calls.
 */

import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { withFailureCause } from "../../diagnostics/failure-cause.ts";
import type { Plain, PlainObject } from "../../values/plain-data.ts";
import { listSecretForms, settingsInPathPattern } from "../../values/schema/attribute-flags.ts";
import type { ResourceSchema } from "../../values/schema/schema.ts";
import { type ClaimKey, serializeClaimKey } from "./claim.ts";
import {
  buildIdentifier,
  commonMembers,
  definedMembers,
  HookArgumentsBuilder,
  KindDefinitionError,
  withoutUndefined,
} from "./common-resource-type-fields.ts";
import type { DriftDescriptionHooks } from "./drift-descriptions.ts";
import type { ReadResult } from "./fact-query.ts";
import type { StepKind } from "./kind.ts";
import { hasUnknown } from "./known-setting-values.ts";
import type { Refusal } from "./operation.ts";
import type { PlanContext } from "./plan-context.ts";
import { asRefusal, notKnownYet, readFailureRefusal } from "./setting-diagnostics.ts";
import { buildHostResourceSchema } from "./settings.ts";
import type { BatchStep, PreparedBatchStep, UntypedStepBatchHooks } from "./step-batch.ts";
import type { BatchHooks, ReadFailureRequest, ReadHooks, StepDefinition } from "./step-definition.ts";
import { diffEditedFiles } from "./text/file-diffs.ts";
import { type FileEdit, getContentAfter } from "./text/file-edit.ts";
import { withholdSecrets } from "./text/secret-form.ts";
import { type Desired, ignoredSettings, type SettingDeclarations, type Stored } from "./typed-settings.ts";

/**
 * Defines a step kind. The types of the settings and of the facts are inferred, and every hook is checked against them.
 *
 * @returns the kind, for the list in `src/resources/index.ts` or for a plug-in's export `kinds`
 * @throws KindDefinitionError if a setting is declared incorrectly, the id lacks a required identity setting, or a path pattern
 *   names an undeclared setting
 * @example
 * export const motd = defineStep({
 *   name: "motd",
 *   description: "The message of the day.",
 *   settings: { text: string({ required: true, observed: true, description: "The message." }) },
 *   occupies: { id: { from: [], format: () => "motd" } },
 *   read: { query: defineTextFileQuery(() => ["/etc/motd", true]), values: ({ facts }) => ({ text: getFileText(facts) }) },
 *   apply: ({ desired, facts }) => (desired.text === ignored ? [] : writeText(facts, desired.text, systemFile("/etc/motd"))),
 * });
 */
export function defineStep<
  S extends SettingDeclarations,
  F,
  Q extends Plain,
  A = never,
  N extends string = never,
>(definition: StepDefinition<S, F, Q, A, N>): StepKind<unknown, Plain> {
  const requests = new HookArgumentsBuilder<S>(definition.settings);
  const type = `conn3x_${definition.name}`;
  const changes = changeMembers(definition, requests);
  const kind = definedMembers<StepKind<F, Q>>({
    role: "step",
    type,
    schema: buildSchema(definition),
    ...commonMembers(definition, requests),
    ...occupancyMembers(definition, requests),
    ...readMembers(definition, requests),
    ...planMembers(definition, requests),
    ...changes,
    fileEdit: buildFileEdit(definition, requests, changes),
    ...removalMembers(definition, requests),
    ...executionMembers(definition, requests, type),
    inheritsHostValue: requests.settings.flagged("inheritsHostValue"),
    explicitOnly: requests.settings.flagged("explicitOnly"),
    permissionOnly: requests.settings.flagged("permissionOnly"),
  });
  // The cast is safe because the provider never inspects the data that was read from the host. It only passes that data
  // from one hook to the next.
  return kind as unknown as StepKind<unknown, Plain>;
}

/**
 * Returns a `read.onFailure` hook that reports the reason for a failed read as an error.
 *
 * @param noun the name of the object in the message, such as `cron job`
 */
export const reportReadFailure =
  (noun: string) =>
  ({ failure, phase }: Pick<ReadFailureRequest<unknown>, "failure" | "phase">): readonly Refusal[] =>
    phase === "plan" && failure === notKnownYet ? [] : [readFailureRefusal(`The ${noun}`, failure)];

type OptionalStepTypeFields<F, Q extends Plain> = {
  readonly [K in keyof StepKind<F, Q>]?: StepKind<F, Q>[K] | undefined;
};

function buildSchema<S extends SettingDeclarations, F, Q extends Plain, A>({
  name,
  description,
  settings,
  occupies: { paths },
  read: { upgrade },
}: StepDefinition<S, F, Q, A>): ResourceSchema {
  const undeclared = paths
    ?.flatMap(settingsInPathPattern)
    .find((setting) => !Object.hasOwn(settings, setting));
  if (undeclared !== undefined)
    throw new KindDefinitionError(
      `The kind "${name}" declares a path with the placeholder {${undeclared}}, but has no setting with that name.`,
    );
  return {
    ...buildHostResourceSchema(description, settings),
    ...(paths && { paths }),
    ...(upgrade && {
      version: upgrade.version,
      upgrade: (stored, version) => upgrade.convert({ stored, version }),
    }),
  };
}

const factsIfPresent = <F>(found: ReadResult<F>): F | undefined =>
  found.state === "present" ? found.facts : undefined;

function occupancyMembers<S extends SettingDeclarations, F, Q extends Plain, A>(
  { name, settings, occupies }: StepDefinition<S, F, Q, A>,
  requests: HookArgumentsBuilder<S>,
): OptionalStepTypeFields<F, Q> {
  const { id, lock, claims, parents, members, provides, removes, displaces, createsContainer } = occupies;
  const { pathClaims, existingParts, otherPaths } = occupies;
  const { append, withDeclared } = members ?? {};
  return {
    id: buildIdentifier(name, settings, id, requests),
    exclusive: lock && ((object) => lock(requests.object(object))),
    claims: claims && ((object, realNames) => claims({ ...requests.object(object), realNames })),
    pathClaims: pathClaims && ((object, realNames) => pathClaims({ ...requests.object(object), realNames })),
    parents: parents && ((object, facts) => parents({ ...requests.object(object), facts })),
    existingParts: existingParts && ((facts) => existingParts({ facts })),
    otherPaths: otherPaths && ((object, facts) => otherPaths({ ...requests.object(object), facts })),
    provides: provides && ((object) => provides(requests.object(object))),
    reach: occupies.reach ?? (occupies.editedFile && "paths"),
    involves:
      occupies.involves && ((object, facts) => occupies.involves!({ ...requests.object(object), facts })),
    removedNames: removes && ((object) => removes(requests.object(object))),
    removes: displaces && ((object, facts) => displaces({ ...requests.object(object), facts })),
    container: occupies.container && ((object) => occupies.container!(requests.object(object))),
    createsContainer:
      createsContainer &&
      ((found) => createsContainer({ facts: factsIfPresent(found), isAbsent: found.state === "absent" })),
    members: members && {
      declared: (object) => members.declared(requests.object(object)),
      existing: (facts, object) => members.existing({ ...requests.object(object), facts }),
      filter: (object, keeps) =>
        requests.settings.merge(object, members.filter({ prior: requests.stored(object), keeps })),
      ...(append && {
        append: (prior, added) =>
          requests.settings.merge(
            prior,
            append({ prior: requests.stored(prior), added: requests.stored(added) }),
          ),
      }),
      ...(withDeclared && {
        withDeclared: (facts, isDeclared, stored) =>
          withDeclared({ facts, isDeclared, prior: requests.stored(stored) }),
      }),
    },
  };
}

function buildFileEdit<S extends SettingDeclarations, F, Q extends Plain, A>(
  { occupies: { editedFile } }: StepDefinition<S, F, Q, A>,
  requests: HookArgumentsBuilder<S>,
  { operate, remove }: OptionalStepTypeFields<F, Q>,
): FileEdit | undefined {
  // The cast is safe because `editedFile` can only be defined if the facts are a `TextFile`.
  const asFound = (content: Buffer): ReadResult<F> => ({ state: "present", facts: { content } as F });
  return (
    editedFile && {
      getPath: (object) => editedFile(requests.object(object)),
      apply: (object, content) =>
        requests.settings.known(object) &&
        getContentAfter(operate!(withUnknownAsNull(object), asFound(content)), content),
      remove: (object, content) =>
        requests.settings.known(object) &&
        getContentAfter(remove!(withUnknownAsNull(object), asFound(content)), content),
    }
  );
}

const withUnknownAsNull = (object: PlainObject): PlainObject =>
  Object.fromEntries(Object.entries(object).map(([name, value]) => [name, hasUnknown(value) ? null : value]));

function readMembers<S extends SettingDeclarations, F, Q extends Plain, A>(
  { settings, read, delivery, import: importHooks }: StepDefinition<S, F, Q, A>,
  requests: HookArgumentsBuilder<S>,
): OptionalStepTypeFields<F, Q> {
  const { query, followUp, exists, isPresent, hasRemains, values, exactNames, fingerprint, isUnconfirmed } =
    read;
  const readRequest = (facts: F, object: PlainObject) => ({
    settings: requests.stored(object),
    isSet: requests.isSet(object),
    isIgnored: createIsIgnored(object),
    isImport: object.id === null,
    facts,
  });
  return {
    facts: { ...query, subject: (object) => query.subject(requests.settings.typed(object)) },
    followUp: followUp && {
      buildProbe: (facts, object, purpose) =>
        followUp.buildProbe({ ...requests.object(object), facts, purpose }),
      parse: (response, facts) => followUp.parse({ response, facts }),
    },
    exists:
      exists &&
      ((facts, object, wasCreated) =>
        exists({ ...requests.object(object), facts, wasCreated, isImport: object.id === null })),
    delivery: delivery && {
      getHash: delivery.getHash,
      withHash: delivery.withHash,
      listFiles: (request) => delivery.listFiles?.({ ...request, ...requests.object(request.settings) }),
      getDesiredHash: (request) =>
        delivery.getDesiredHash({ ...request, ...requests.object(request.settings) }),
    },
    isPresent: isPresent && ((facts) => isPresent({ facts })),
    hasRemains: hasRemains && ((facts) => hasRemains({ facts })),
    observe: (facts, object) =>
      withholdSecrets(
        listSecretForms(settings),
        object,
        requests.settings.merge(object, values(readRequest(facts, object))),
      ),
    secretCandidates:
      read.secretCandidates && ((facts, object) => read.secretCandidates!(readRequest(facts, object))),
    refreshWarnings: read.warnings && ((facts, object) => read.warnings!(readRequest(facts, object)) ?? []),
    differences: read.differences && differenceHooks(read.differences, requests),
    exact:
      exactNames &&
      ((facts, observed) => exactNames(readRequest(facts, observed)) as Record<string, string | null>),
    fingerprint: fingerprint && ((facts, setting) => fingerprint({ facts, setting })),
    isUnconfirmed: isUnconfirmed && ((facts) => isUnconfirmed({ facts })),
    imported: importHooks && ((id) => withoutUndefined(importHooks.parse({ id }))),
    importForm: importHooks?.format,
  };
}

function differenceHooks<S extends SettingDeclarations, F>(
  hooks: NonNullable<ReadHooks<S, F, Plain, never>["differences"]>,
  requests: HookArgumentsBuilder<S>,
): DriftDescriptionHooks<F> {
  const untyped: Record<string, DriftDescriptionHooks<F>[string]> = {};
  for (const name in hooks)
    untyped[name] = (expected, found, host) =>
      hooks[name]?.({
        expected: requests.settings.typed(expected),
        found: requests.settings.typed(found),
        host: host && { facts: host.facts, settings: requests.stored(expected) },
      });
  return untyped;
}

function planMembers<S extends SettingDeclarations, F, Q extends Plain, A>(
  { plan = {} }: StepDefinition<S, F, Q, A>,
  requests: HookArgumentsBuilder<S>,
): OptionalStepTypeFields<F, Q> {
  const { localTree, needs, sideEffects, contents, editedFiles, predict, checkIfUsed } = plan;
  return {
    localTree: localTree && ((config) => localTree(requests.config(config))),
    needs: needs && ((object, localFiles) => needs({ ...requests.plan(object), localFiles })),
    checkIfUsed: checkIfUsed && ((facts, object) => checkIfUsed({ ...requests.plan(object), facts }) ?? []),
    sideEffects:
      sideEffects &&
      ((facts, object, removals, changes = []) => {
        const effects = sideEffects({ ...requests.plan(object), facts, removals, changes });
        const isEmpty = effects === undefined || (effects.text.length === 0 && effects.removes === undefined);
        return isEmpty ? undefined : { removes: [], ...effects };
      }),
    contents:
      contents && ((facts, object, localFiles) => contents({ ...requests.plan(object), facts, localFiles })),
    diffFiles:
      editedFiles &&
      ((facts, object, getOperations) => {
        // The diff is also shown if the step may be skipped, because the plan must show every possible change.
        if (requests.settings.known({ ...object, when: null }) === undefined) return [];
        const files = editedFiles({ ...requests.object(object), facts });
        return diffEditedFiles(files, getOperations(withUnknownAsNull(object)));
      }),
    predict:
      predict &&
      ((found, object, provided) =>
        withoutUndefined(predict({ ...requests.plan(object), facts: factsIfPresent(found), provided }))),
  };
}

/**
 * Builds the functions that the provider calls to check a plan, apply a change and destroy a resource. If the host
 * could not be read, they report the failure instead of calling the resource type's hooks.
 */
function changeMembers<S extends SettingDeclarations, F, Q extends Plain, A>(
  definition: StepDefinition<S, F, Q, A>,
  requests: HookArgumentsBuilder<S>,
): OptionalStepTypeFields<F, Q> {
  const { name, read, preconditions, plan } = definition;
  const onFailure = read.onFailure ?? reportReadFailure(name.replaceAll("_", " "));

  /** Calls `proceed` with the facts if the read succeeded, and otherwise reports the problems from `read.onFailure`. */
  function withFacts<T>(
    found: ReadResult<F>,
    request: {
      object: PlainObject;
      phase: ReadFailureRequest<S>["phase"];
      context?: PlanContext | undefined;
      stored?: PlainObject | undefined;
    },
    report: (problem: Diagnostic | Refusal) => T,
    proceed: (facts: F | A) => readonly T[],
  ): readonly T[] {
    if (found.state === "present") return proceed(found.facts);
    if (found.state === "absent" && read.absent !== undefined) return proceed(read.absent);
    const { object, phase, context, stored } = request;
    const prior = stored && requests.stored(stored);
    const cause = found.state === "unreadable" ? found.cause : undefined;
    const problems = onFailure({ ...requests.object(object), failure: found, phase, context, prior });
    return problems.map((problem) => report(withFailureCause(problem, cause)));
  }

  const planCheck: StepKind<F, Q>["planCheck"] = (object, found, context) =>
    withFacts(found, { object, phase: "plan", context }, asDiagnostic, (facts) => {
      const prior = context?.prior && requests.stored(context.prior);
      const request = {
        ...requests.plan(object),
        facts,
        realNames: found.realNames,
        prior,
        isIgnored: createIsIgnored(object),
      };
      const unmet = preconditions?.({ ...request, known: request.known as Desired<S> | undefined }) ?? [];
      return [
        ...unmet,
        ...(plan?.check?.({
          ...request,
          context,
          meetsPreconditions: unmet.length === 0,
        }) ?? []),
      ];
    });

  return {
    // If the resource type has nothing to check, leave `planCheck` undefined so that planning an update does not query
    // the host again.
    planCheck:
      plan?.checksHost === false ? undefined : (preconditions ?? plan?.check ?? read.onFailure) && planCheck,
    operate: (object, found, stored, changing, removals, createdPriorContainer = false) =>
      withFacts(found, { object, phase: "apply", stored }, asRefusal, (facts) => {
        const desired = requests.settings.desired(object, stored !== undefined && found.state === "present");
        const shared = removals?.shared;
        const prior = stored && !shared?.isWhole ? requests.stored(stored) : undefined;
        const request = {
          facts,
          realNames: found.realNames,
          prior,
          isSet: requests.isSet(object),
          isIgnored: createIsIgnored(object),
        };
        const unmet = preconditions?.({
          ...request,
          planned: requests.settings.typed(object),
          known: desired,
        });
        if (unmet?.length) return unmet.map(asRefusal);
        const wasSet = requests.isSet(stored ?? {});
        return definition.apply({
          ...request,
          wasSet,
          desired,
          changing,
          removals,
          shared,
          createdPriorContainer,
        });
      }),
    remove: (
      object,
      found,
      createdContainer = false,
      removals = undefined,
      createdParents = [],
      keepsDirectory = false,
    ) =>
      withFacts(found, { object, phase: "delete" }, asRefusal, (facts) => {
        const request = { facts, realNames: found.realNames, prior: requests.stored(object) };
        const origin = {
          shared: removals?.shared,
          createdContainer,
          keepsDirectory,
          isCreatedParent: (key: ClaimKey) => createdParents.includes(serializeClaimKey(key)),
        };
        return definition.delete?.({ ...request, ...origin, isSet: requests.isSet(object), removals }) ?? [];
      }),
  };
}

const createIsIgnored = (object: PlainObject) => (setting: string) =>
  ignoredSettings(object).includes(setting);

const asDiagnostic = (problem: Diagnostic | Refusal): Diagnostic =>
  "severity" in problem
    ? problem
    : withFailureCause(errorDiagnostic(problem.code, problem.summary, problem.detail), problem.failureCause);

function removalMembers<S extends SettingDeclarations, F, Q extends Plain, A>(
  { removal = {} }: StepDefinition<S, F, Q, A>,
  requests: HookArgumentsBuilder<S>,
): OptionalStepTypeFields<F, Q> {
  const { keepsByDefault, asSettings, checkLeftovers, describe, dataLoss, weakens } = removal;
  const { onDelete, onApply } = dataLoss ?? {};
  return {
    keepsByDefault: keepsByDefault,
    resumesFailedCreate: removal.resumesFailedCreate,
    forecastsRemoval: removal.forecast,
    removalSettings:
      asSettings &&
      ((prior) => requests.settings.merge(prior, asSettings({ prior: requests.stored(prior) }))),
    leftover: checkLeftovers && ((prior) => checkLeftovers({ prior: requests.stored(prior) })),
    describeRemoval:
      describe &&
      ((prior, facts, createdContainer) =>
        describe({ prior: requests.stored(prior), facts, createdContainer })),
    weakens: weakens && ((prior) => weakens({ prior: requests.stored(prior) })),
    dataLoss: dataLoss && {
      location: dataLoss.location,
      ...(dataLoss.directory && { getDirectory: (object) => dataLoss.directory!(requests.object(object)) }),
      ...(onDelete && { onRemoval: (prior) => onDelete({ prior: requests.stored(prior) }) }),
      ...(onApply && { onApply: (object, facts) => onApply({ ...requests.config(object), facts }) }),
    },
  };
}

function executionMembers<S extends SettingDeclarations, F, Q extends Plain, A>(
  { read, execution = {} }: StepDefinition<S, F, Q, A>,
  requests: HookArgumentsBuilder<S>,
  type: string,
): OptionalStepTypeFields<F, Q> {
  const { batch, result, started, explainMismatch } = execution;
  const applied = (object: PlainObject, prior: PlainObject | undefined) => ({
    settings: requests.stored(object),
    prior: prior && requests.stored(prior),
  });
  return {
    batch: batch && batchMember(batch, requests, type),
    hasSlowOperations: execution.hasSlowOperations,
    outcome:
      result &&
      ((object, responses, prior) => {
        const { attributes, changed } = result({ ...applied(object, prior), responses });
        return { attributes: withoutUndefined(attributes), changed };
      }),
    starts:
      started &&
      ((object, found, after, prior) => {
        const before = found.state === "absent" ? read.absent : factsIfPresent(found);
        return before === undefined ? undefined : started({ ...applied(object, prior), before, after });
      }),
    explainMismatch:
      explainMismatch &&
      ((object, after, show) => explainMismatch({ settings: requests.stored(object), after, show })),
  };
}

function batchMember<S extends SettingDeclarations, F>(
  { group, predict, merge }: BatchHooks<S, F>,
  requests: HookArgumentsBuilder<S>,
  type: string,
): UntypedStepBatchHooks<F> {
  const typed = <T extends BatchStep<F>>(step: T): Omit<T, "desired"> & { desired: Stored<S> } => ({
    ...step,
    desired: requests.stored(step.desired),
  });
  const isOfKind = (step: PreparedBatchStep): step is PreparedBatchStep<F> => step.type === type;
  return {
    family: (object) => group(requests.config(object)),
    predict: (step, earlier) =>
      predict({
        step: typed(step),
        earlier,
        // Computed lazily, because a batch can have hundreds of steps and most resource types never use this list.
        get earlierOfKind() {
          return earlier.filter(isOfKind).map(typed);
        },
      }),
    ...(merge && { merge: (steps) => merge({ steps: steps.map(typed) }) }),
  };
}
