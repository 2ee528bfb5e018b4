/**
 * @module Reports a local file that was modified between the plan and the apply.
 *
 * During an apply, the engine plans each instance again and rejects a result that differs from the saved plan as "a bug
 * in the provider". The protocol does not pass the saved plan to that call, so this module reads the plan file. It only
 * fails where the engine would fail too, and the engine's check remains in effect if the file cannot be read.
 */
import { listLocalSources, type PlanRequest, type Provider } from "../src/core/index.ts";
import { type Diagnostic, errorDiagnostic, hasErrors } from "../src/diagnostics/diagnostic.ts";
import { findContradiction } from "../src/revision/plan-consistency.ts";
import { getFields } from "../src/revision/proposed-new-state.ts";
import { decodeMsgpack, encodeMsgpack } from "../src/values/msgpack/msgpack.ts";
import { isWhollyKnown } from "../src/values/nested-values.ts";
import { at } from "../src/values/path.ts";
import { schemaType } from "../src/values/schema/schema.ts";
import { isNull, type Value } from "../src/values/value.ts";
import { valueKey } from "../src/values/value-lookup-key.ts";
import { readSavedChanges, type SavedChange, type SavedChangeLookup } from "./saved-plan-changes.ts";

/**
 * Wraps a provider so that it reports the cause if a plan call contradicts the plan that is being applied.
 *
 * @param findPlanFile returns the path of that plan, or undefined if there is none. It is called at most once.
 */
export function withLocalFileChecks(
  provider: Provider,
  findPlanFile: () => Promise<string | undefined>,
): Provider {
  let reading: Promise<SavedChangeLookup | undefined> | undefined;
  const byType = new Map<string, ChangesByHost>();
  return {
    ...provider,
    async planResource(request) {
      const response = await provider.planResource(request);
      if (isNull(request.config) || hasErrors(response.diagnostics)) return response;
      reading ??= findPlanFile().then((path) => (path === undefined ? undefined : readSavedChanges(path)));
      const lookUp = await reading;
      if (lookUp === undefined) return response;

      const schema = provider.schema.resources.get(request.type)!;
      const type = schemaType(schema);
      if (!byType.has(request.type)) byType.set(request.type, groupByHost(lookUp(request.type, type)));
      // Compare the value that the engine will receive, in which the keys of maps are normalized.
      const final = decodeMsgpack(encodeMsgpack(response.planned, type), type);
      const saved = findSavedChanges(byType.get(request.type)!, final);
      const error = checkFinalPlan(request, Object.keys(schema.attributes), saved, final);
      return error === undefined ? response : { ...response, diagnostics: [...response.diagnostics, error] };
    },
  };
}

/** Saved changes by their `ssh` block. The key is empty if the block was not known during the plan. */
type ChangesByHost = ReadonlyMap<string, readonly SavedChange[]>;

function getHostKey(object: Value): string {
  const ssh = getFields(object)!.get("ssh");
  return ssh !== undefined && isWhollyKnown(ssh) ? valueKey(ssh) : "";
}

function groupByHost(changes: readonly SavedChange[]): ChangesByHost {
  const groups = new Map<string, SavedChange[]>();
  for (const change of changes) {
    const key = getHostKey(change.planned);
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key)!.push(change);
  }
  return groups;
}

const contradicts = (saved: Value, final: Value, name: string): boolean =>
  findContradiction(getFields(saved)!.get(name)!, getFields(final)!.get(name)!) !== undefined;

/** Returns the saved changes that may belong to an instance. A plan call does not include the instance's address. */
const findSavedChanges = (changes: ChangesByHost, final: Value): readonly SavedChange[] =>
  [...new Set([getHostKey(final), ""])]
    .flatMap((key) => changes.get(key) ?? [])
    .filter(({ planned }) => !contradicts(planned, final, "id"));

function checkFinalPlan(
  { type, config, prior }: PlanRequest,
  attributes: readonly string[],
  saved: readonly SavedChange[],
  final: Value,
): Diagnostic | undefined {
  // The engine discards the result of this call, and plans a replacement again without the prior object.
  if (!isNull(prior) && saved.some(({ isReplacement }) => isReplacement)) return undefined;
  const [changed = []] = saved
    .map(({ planned }) => attributes.filter((name) => contradicts(planned, final, name)))
    .sort((a, b) => a.length - b.length);
  if (changed.length === 0) return undefined;

  const setting = changed.find((name) => !isNull(getFields(config)!.get(name)!));
  if (setting !== undefined)
    return changedFileError(
      setting,
      `The value of "${setting}" differs from the plan, because a template or another local file that it is read from was modified after the plan was created.`,
    );
  const [source] = listLocalSources(type, config);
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
