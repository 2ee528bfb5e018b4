/**
 * @module Reports a local file that was modified between the plan and the apply.
 *
 * During an apply, the engine plans each instance again and rejects a result that differs from the saved plan as "a bug
 * in the provider". The protocol does not pass the saved plan to that call, so this module reads the plan file. It only
 * fails where the engine would fail too, and the engine's check remains in effect if the file cannot be read.
 */
import { listLocalSources, type PlanRequest, type Provider } from "../../src/core/index.ts";
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../src/diagnostics/diagnostic.ts";
import { decodeMsgpack, encodeMsgpack } from "../../src/values/msgpack/msgpack.ts";
import { getFields } from "../../src/values/nested-values.ts";
import { at } from "../../src/values/path.ts";
import { indexPlannedObjects, type PlannedObjectIndex } from "../../src/values/planned-object-index.ts";
import { type BlockSchema, schemaType } from "../../src/values/schema/schema.ts";
import { isNull, type Value } from "../../src/values/value.ts";
import { findAppliedPlanFile } from "./engine-command.ts";
import { createPinnedValueRestorer } from "./pinned-values.ts";
import type { SavedChange, SavedPlan } from "./saved-plan-changes.ts";

/** Imports the reader lazily, because loading its protobuf library would delay the start of the engine. */
const readPlanFile = async (path: string | undefined): Promise<SavedPlan | undefined> =>
  path === undefined ? undefined : (await import("./saved-plan-changes.ts")).readSavedPlan(path);

/**
 * Wraps a provider so that it reports the cause if a plan call contradicts the plan that is being applied. The
 * `pinned` attributes keep their values from that plan.
 *
 * @param findPlanFile returns the path of that plan, or undefined if there is none. It is called at most once.
 */
export function withLocalFileChecks(provider: Provider, findPlanFile = findAppliedPlanFile): Provider {
  let reading: Promise<SavedPlan | undefined> | undefined;
  const byType = new Map<
    string,
    { readonly restorePinned: (planned: Value) => Value; readonly findChanged: ChangedAttributeFinder }
  >();
  return {
    ...provider,
    async planResource(request) {
      const fresh = await provider.planResource(request);
      if (isNull(request.config) || hasErrors(fresh.diagnostics)) return fresh;
      reading ??= readPlanFile(findPlanFile());
      const saved = await reading;
      if (saved === undefined) return fresh;

      const schema = provider.schema.resources.get(request.type)!;
      const type = schemaType(schema);
      if (!byType.has(request.type)) {
        const changes = saved.listChanges(request.type, type).filter(({ planned }) => !isNull(planned));
        byType.set(request.type, {
          restorePinned: createPinnedValueRestorer(changes, schema),
          findChanged: createChangedAttributeFinder(changes, Object.keys(schema.attributes)),
        });
      }
      const { restorePinned, findChanged } = byType.get(request.type)!;
      const response = { ...fresh, planned: restorePinned(fresh.planned) };
      // Compare the value that the engine will receive, in which the keys of maps are normalized.
      const final = decodeMsgpack(encodeMsgpack(response.planned, type), type);
      const error = explainChanges(request, schema, findChanged(request.prior, final));
      return error === undefined ? response : { ...response, diagnostics: [...response.diagnostics, error] };
    },
  };
}

/** Returns the attributes in which the final plan of an instance contradicts the saved plan. */
type ChangedAttributeFinder = (prior: Value, final: Value) => readonly string[];

/** The fields that select the saved changes of an instance. A plan call does not include the instance's address. */
const identity = ["ssh", "id"];

function createChangedAttributeFinder(
  changes: readonly SavedChange[],
  attributes: readonly string[],
): ChangedAttributeFinder {
  const indexes = new Map<string, PlannedObjectIndex<SavedChange>>();
  const findSaved = (final: Value, names: readonly string[]): readonly SavedChange[] => {
    const key = names.join();
    const index = indexes.getOrInsertComputed(key, () =>
      indexPlannedObjects(changes, ({ planned }) => planned, [...identity, ...names]),
    );
    return index(final);
  };
  const isSaved = (final: Value, names: readonly string[]): boolean => findSaved(final, names).length > 0;
  return (prior, final) => {
    // The engine discards the result of this call, and plans a replacement again without the prior object.
    if (!isNull(prior) && findSaved(final, []).some(({ isReplacement }) => isReplacement)) return [];
    if (isSaved(final, attributes) || !isSaved(final, [])) return [];
    return attributes.filter((name) => !isSaved(final, [name]));
  };
}

/** Returns an error if a local file explains the changed attributes. The engine reports all other contradictions. */
function explainChanges(
  { type, config }: PlanRequest,
  { attributes }: BlockSchema,
  changed: readonly string[],
): Diagnostic | undefined {
  if (changed.length === 0) return undefined;
  // The engine evaluates settings again during the apply, including calls of `file` and `templatefile`.
  const setting = changed.find((name) => !isNull(getFields(config)!.get(name)!));
  if (setting !== undefined)
    return changedFileError(
      setting,
      `The value of "${setting}" differs from the plan, usually because a template or another local file that it is read from was modified after the plan was created.`,
    );
  const inputs = changed.flatMap((name) => {
    const { follows = [], reveals = [] } = attributes[name]!;
    return [...follows, ...reveals];
  });
  const source = listLocalSources(type, config).find((one) => inputs.some((name) => name === one.setting));
  return source === undefined
    ? undefined
    : changedFileError(
        source.setting,
        `The local ${source.type} ${source.path} was modified after the plan was created.`,
      );
}

const changedFileError = (setting: string | undefined, cause: string): Diagnostic =>
  errorDiagnostic(
    "local-file-changed-since-plan",
    "Local file has changed since the plan",
    `${cause} This change was not applied. Create a new plan, then apply it.`,
    setting === undefined ? {} : { attribute: at(setting) },
  );
