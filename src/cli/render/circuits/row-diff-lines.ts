/**
 * @module Renders the lines below a step's row in a plan. They show the settings and file contents that change, and
 * omit derived attributes such as hashes.
 */

import { grantsAccess, hasCheckScript, runsAnsible } from "../../../core/index.ts";
import type { PlannedChange } from "../../../engine/index.ts";
import type { ChangeEffect } from "../../../engine/json/index.ts";
import { displayName } from "../../../resources/framework/drift-descriptions.ts";
import { toDisplayed } from "../../../resources/framework/hook-requests.ts";
import type { PlanDetail } from "../../../resources/framework/plan-display.ts";
import { kinds } from "../../../resources/index.ts";
import { isContentPlaceholder } from "../../../revision/content-placeholder.ts";
import { getRootName } from "../../../revision/edits-and-drift.ts";
import { wasSkipped } from "../../../revision/skipped-instances.ts";
import { jsonText, tryParseJson } from "../../../values/json/json-text.ts";
import { getPath, rebuild } from "../../../values/nested-values.ts";
import { fromPlain } from "../../../values/plain-data.ts";
import { writeOnlySettings } from "../../../values/schema/attribute-flags.ts";
import type { AttributeSchema } from "../../../values/schema/schema.ts";
import { isNull, isUnknown, stringValue, type Value } from "../../../values/value.ts";
import { renderFileDiffs } from "../file-diff-lines.ts";
import { line, type PlanOutputLine } from "../plan-line.ts";
import { scriptSettings } from "../step-descriptions.ts";
import { valuesDiffer } from "../value-diff.ts";
import { getEntries } from "../value-lines.ts";
import { renderContentDiff, withheldLine } from "./content-diff.ts";
import { differenceLines, findRevertedDifferences } from "./drift-descriptions.ts";
import { maskText } from "./masked-text.ts";
import { renderRelease } from "./released-setting-lines.ts";
import {
  asString,
  formatChange,
  formatCompactValue,
  hasHiddenValue,
  isMultiLineText,
  nullToUndefined,
  settingLines,
  textLines,
} from "./setting-lines.ts";
import { listSettingsInTitle } from "./settings-in-title.ts";
import { shortenOverwrittenText } from "./shorten-overwritten-text.ts";
import { toRedactedObject } from "./step-title.ts";
import { isWithheldByImport, renderUnstoredDifferences } from "./write-only-and-file-diffs.ts";

/**
 * The meta-arguments and bookkeeping attributes that are left out of diffs, because they do not describe anything on
 * the host.
 */
const metaSettings: ReadonlySet<string> = new Set(["credentials", "ssh", "id", "drift", "triggers"]);

/**
 * Returns the diff or content preview that the plan prints under a changed step.
 * @param expand whether to show new file contents, scripts and details in full
 */
export function renderRowBody(
  change: PlannedChange,
  effect: ChangeEffect,
  expand: boolean,
): readonly PlanOutputLine[] {
  if (change.decision.runEvidence?.isFinal) return [];
  const diffs = renderFileDiffs(change);
  const { description } = change;
  if (description?.replacesScript && effect !== "recorded" && !expand) return [];
  return [
    ...(description && !description.replacesScript ? [line(0, " ", `# ${description.text}`)] : []),
    ...renderSettings(change, effect, expand),
    ...(effect === "recorded" ? [] : diffs),
  ];
}

function renderSettings(
  change: PlannedChange,
  effect: ChangeEffect,
  expand: boolean,
): readonly PlanOutputLine[] {
  const { before, after, decision } = change;
  switch (effect) {
    case "updated":
      // A step without a prior object is compared with the object on the host, if that differs.
      if (isNull(before) || (decision.removing && decision.action === "update" && !change.importing))
        return renderSettings(change, decision.existing ? "taken_over" : "new", expand);
      return [
        ...renderChangedSettings(change, before, after, expand),
        ...detailLines(change, before, expand),
      ];
    case "replaced":
      return [...renderSettings(change, "updated", expand), ...renderAdoptedReplacement(change, expand)];
    case "taken_over":
      if (change.importing !== undefined) return renderSettings(change, "updated", expand);
      return decision.existing === undefined
        ? []
        : [
            ...renderAdoptedSettings(change, decision.existing, expand),
            ...detailLines(change, decision.existing, expand),
          ];
    case "new":
      return [...renderNewObject(change, expand), ...detailLines(change, before, expand)];
    case "removed":
      if (isNull(after) || wasSkipped(getEntries(after))) return [];
      if (!isNull(before) || decision.existing) return renderSettings(change, "updated", expand);
      // The settings select what is deleted, so they must not read as additions.
      return renderNewObject(change, expand).map((each) => ({ ...each, mark: " " }));
    case "checked":
    case "adopted":
      return hasCheckScript(change.type, after) ? renderNewOrChangedSettings(change, expand) : [];
    case "runs":
      return runsAnsible(change.type) ? renderNewOrChangedSettings(change, expand) : renderScripts(change);
    case "recorded":
      // A condition that is added to one instance of a module reaches all others, and would flood the plan.
      return decision.action === "none" || isNull(before) || editsOnlyCondition(change)
        ? []
        : renderChangedSettings(change, withoutPlaceholders(before, after), after, expand);
    default:
      return [];
  }
}

/** Renders all settings of a step that is new or was skipped, and only the changed settings of any other step. */
function renderNewOrChangedSettings(change: PlannedChange, expand: boolean): readonly PlanOutputLine[] {
  const isNew = isNull(change.before) || wasSkipped(getEntries(change.before));
  return renderSettings(change, isNew ? "new" : "updated", expand);
}

/** Replaces the placeholders in an object that is up to date with the configured content, which they stand for. */
const withoutPlaceholders = (before: Value, after: Value): Value =>
  rebuild(before, (value, step) => (isContentPlaceholder(value) && getPath(after, [step])) || value);

const editsOnlyCondition = ({ decision: { edits } }: PlannedChange): boolean =>
  edits.length > 0 && edits.every(({ path }) => getRootName(path) === "when");

function renderAdoptedSettings(
  change: PlannedChange,
  existing: Value,
  expand: boolean,
): readonly PlanOutputLine[] {
  const diff = renderChangedSettings(change, existing, change.after, expand);
  return expand || grantsAccess(change.type, change.after) ? diff : shortenOverwrittenText(diff);
}

/** The maximum number of extra detail lines that a resource type can add to the plan, unless `-expand` is set. */
const maxDetailLines = 20;

/** Returns the changes that a kind reports in addition to its settings, such as the files of a directory tree. */
export function listKindDetails({ type, after }: PlannedChange, before: Value): readonly PlanDetail[] {
  const kind = kinds.get(type);
  return (
    kind?.display?.details?.({
      before: toDisplayed(kind, toRedactedObject(before)),
      after: toDisplayed(kind, toRedactedObject(after)),
    }) ?? []
  );
}

function detailLines(change: PlannedChange, before: Value, expand: boolean): readonly PlanOutputLine[] {
  const details = listKindDetails(change, before);
  const shown = details
    .slice(0, expand ? undefined : maxDetailLines)
    .map(([sign, text]) => line(0, sign, text));
  return shown.length === details.length
    ? shown
    : [...shown, line(0, " ", `(and ${details.length - shown.length} more)`)];
}

/**
 * Renders the diff for a replacement that takes over something already on the host. For example, a file's `path`
 * changes and a file already exists at the new path.
 */
function renderAdoptedReplacement(change: PlannedChange, expand: boolean): readonly PlanOutputLine[] {
  if (change.decision.found !== "different" || !replacesWithOtherObject(change)) return [];
  const lines = renderSettings(change, "taken_over", expand).map((each) => ({
    ...each,
    depth: each.depth + 1,
  }));
  return [line(0, "~", "the replacement adopts an object that already exists"), ...lines];
}

/** A replacement that no setting requires, as with `-replace`, only finds its own old object on the host. */
const replacesWithOtherObject = ({ decision, before, after }: PlannedChange): boolean =>
  decision.action === "replace" &&
  (decision.requiresReplace.length > 0 ||
    valuesDiffer(getEntries(before).get("id"), getEntries(after).get("id")));

/** Returns the names of the user-facing settings of a resource, in schema order. */
function listConfigurableSettings({ type, after, before, decision }: PlannedChange): readonly string[] {
  const kind = kinds.get(type);
  const object = isNull(after) ? before : after;
  if (kind === undefined) return [...getEntries(object).keys()].filter((name) => !metaSettings.has(name));
  const { attributes, blocks } = kind.schema;
  // The diff of the edited file already shows every line of the content of a block.
  const isInDiff = (name: string) =>
    name === "content" && decision.fileDiffs?.some(({ hidden }) => hidden === undefined) === true;
  return [
    ...Object.entries(attributes).flatMap(([name, attribute]) => (isUserSetting(attribute) ? [name] : [])),
    ...Object.keys(blocks),
  ].filter((name) => !metaSettings.has(name) && !attributes[name]?.internal && !isInDiff(name));
}

const isUserSetting = ({ required, optional, writeOnly }: AttributeSchema): boolean =>
  (required ?? false) || (optional ?? false) || writeOnly !== undefined;

function renderChangedSettings(
  change: PlannedChange,
  before: Value,
  after: Value,
  expand: boolean,
): readonly PlanOutputLine[] {
  const [old, now] = [new Map(getEntries(before)), getEntries(after)];
  const kind = kinds.get(change.type);
  const edited = listSettingsInReasons(change);
  // Hide computed settings that the user did not change. They are "known after apply" only because the apply re-reads
  // them from the host.
  const isComputedOnApply = (name: string): boolean =>
    !edited.has(name) &&
    kind?.schema.attributes[name]?.computed === true &&
    isUnknown(now.get(name) ?? before);
  const settings = listConfigurableSettings(change);
  const releases = new Map<string, readonly PlanOutputLine[]>();
  for (const name of settings) {
    const release = renderRelease(change, name);
    if (release === undefined) continue;
    releases.set(name, release.lines);
    old.set(name, release.remaining);
  }
  const differing = settings.filter(
    (name) => valuesDiffer(old.get(name), now.get(name)) && !isComputedOnApply(name),
  );
  // Some resources generate a file from their settings. A manual edit to that file changes only the `rendered`
  // attribute, so show that attribute's diff.
  if (differing.length === 0 && valuesDiffer(old.get("rendered"), now.get("rendered")))
    differing.push("rendered");
  // Skip the file diff for a replacement. `renderAdoptedReplacement` shows the content that will be overwritten.
  const content =
    replacesWithOtherObject(change) && before === change.before
      ? undefined
      : renderContentDiff(change, before);
  const reverted = findRevertedDifferences(change, before);
  const sentences = [...reverted.values()]
    .flat()
    .map(({ text, remedy }) => (remedy === undefined ? text : `${text} ${remedy}`));
  const onlyOne = differing.length === 1 && reverted.size === 0;
  const withheld = settings.filter((name) => !releases.has(name) && isWithheldByImport(change, name));
  return [
    ...(content === undefined ? withheld.map(() => withheldLine) : []),
    ...differenceLines(sentences, expand),
    ...differing.flatMap((name) => {
      if (reverted.has(name)) return [];
      if (content !== undefined && (name === "content" || name === "content_base64")) return [];
      // A line that starts with a plus or minus sign would read as a line of the file.
      if (content !== undefined && name === "source")
        return [line(0, "~", formatChange(name, old.get(name), now.get(name)))];
      const next = withDefaultValue(kind?.schema.attributes[name], old.get(name), now.get(name));
      return settingLines(
        displayName(kind?.schema, name),
        ...layOutJson(old.get(name), next),
        onlyOne,
        change.type,
      );
    }),
    ...(content ??
      (kind === undefined ? [] : renderUnstoredDifferences(kind.schema, before, after, differing))),
    // Write-only values are not stored in the state, so the plan can show that they changed but cannot show a diff.
    ...settings.flatMap((name) =>
      kind?.schema.attributes[name]?.writeOnly !== undefined &&
      edited.has(name) &&
      ![...differing, ...withheld, ...releases.keys()].includes(name)
        ? [line(0, "~", `${name} (sensitive) changes`)]
        : [],
    ),
    ...[...releases.values()].flat(),
  ];
}

/** Returns the default value for a setting that is being unset, so that the plan shows the default instead of null. */
function withDefaultValue(
  attribute: AttributeSchema | undefined,
  old: Value | undefined,
  now: Value | undefined,
): Value | undefined {
  if (!attribute?.observed || attribute.default === undefined || nullToUndefined(now) !== undefined)
    return now;
  const defaultValue = fromPlain(attribute.default, attribute.type);
  return valuesDiffer(old, defaultValue) ? defaultValue : now;
}

/**
 * Pretty-prints both sides of a change if one is a JSON document on a single line, so that the diff has a line per
 * field. A change that only affects the layout is left as it is, because it would become invisible.
 */
function layOutJson(
  before: Value | undefined,
  after: Value | undefined,
): readonly [Value | undefined, Value | undefined] {
  if ([before, after].some(hasHiddenValue)) return [before, after];
  if (![before, after].some((value) => typeof value?.data === "string" && /^[[{].*\n?$/.test(value.data)))
    return [before, after];
  const pretty = [prettyPrintJson(before), prettyPrintJson(after)] as const;
  return valuesDiffer(...pretty) ? pretty : [before, after];
}

/** Pretty-prints a string value that contains JSON. Any other value is returned unchanged. */
function prettyPrintJson(value: Value | undefined): Value | undefined {
  if (typeof value?.data !== "string") return value;
  const json = tryParseJson(value.data);
  return json === undefined ? value : { ...value, data: jsonText(json, { indent: 2 }) };
}

/** Returns the names of the top-level settings that the reasons for a change refer to. */
const listSettingsInReasons = ({ decision }: PlannedChange): ReadonlySet<string> =>
  new Set(
    decision.reasons.flatMap(({ paths = [] }) =>
      paths.flatMap(([first]) => (first !== undefined && "attribute" in first ? [first.attribute] : [])),
    ),
  );

/** The settings of a new object that only `-expand` shows. The planned `mode` and `group` are the result of the last two. */
const secondarySettings = ["on_remove", "default_mode", "private_group"];

/**
 * Renders the settings of a resource that will be created. Short values share one line, and each multi-line value is
 * previewed below it.
 */
function renderNewObject(change: PlannedChange, expand: boolean): readonly PlanOutputLine[] {
  const kind = kinds.get(change.type);
  // Hide computed settings that are still unknown. Their values will be read from the host after the resource is
  // created.
  const isComputedOnApply = (name: string, value: Value): boolean =>
    isUnknown(value) && kind?.schema.attributes[name]?.computed === true;
  const identitySettings = new Set<string>(
    Object.entries(kind?.schema.attributes ?? {}).flatMap(([name, { identity }]) => (identity ? [name] : [])),
  );
  const omitted = expand ? [] : [...secondarySettings, ...listSettingsInTitle(change)];
  const values = listConfigurableSettings(change).flatMap((name): [string, Value][] => {
    const value = nullToUndefined(getEntries(change.after).get(name));
    // Omit `when = true`, which would otherwise clutter every step of a module that has a `when` condition.
    if (name === "when" && value?.data === true) return [];
    if (omitted.includes(name) || (!expand && value && isUnremarkable(change, name, value))) return [];
    return value === undefined || identitySettings.has(name) || isComputedOnApply(name, value)
      ? []
      : [[name, value]];
  });
  // A write-only value is null in the plan. Only its flag shows that it is set.
  const short = (kind === undefined ? [] : writeOnlySettings(kind.schema))
    .filter(({ intact }) => nullToUndefined(getEntries(change.after).get(intact))?.data)
    .map(({ name }) => `${name} (sensitive)`);
  const long: PlanOutputLine[] = [];
  for (const [name, configured] of values) {
    const masked = maskText(configured);
    const value = masked === undefined ? configured : stringValue(masked);
    const text = asString(value);
    if (hasHiddenValue(value)) short.push(`${name} (sensitive)`);
    else if (isMultiLineText(text))
      long.push(...renderTextPreview(name, text!, getPreviewLength(change, text!, expand)));
    else short.push(`${name} ${formatCompactValue(value)}`);
  }
  return [...(short.length === 0 ? [] : [line(0, "+", short.join(", "))]), ...long];
}

/** Checks whether an optional setting of a new object has its default value or, without one, is empty or unlimited. */
function isUnremarkable({ type, after }: PlannedChange, name: string, value: Value): boolean {
  const attribute = kinds.get(type)?.schema.attributes[name];
  if (!attribute?.optional || hasHiddenValue(value) || isUnknown(value)) return false;
  if (attribute.default === undefined)
    return (
      asString(value) === undefined &&
      ["[]", "{}", ...(attribute.computed ? ["-1"] : [])].includes(formatCompactValue(value))
    );
  // A reviewer cannot be expected to know the defaults of permissions and other properties of the host.
  if (attribute.observed || grantsAccess(type, after)) return false;
  return !valuesDiffer(value, fromPlain(attribute.default, attribute.type));
}

/** Returns a multi-line command or script, which the plan prints in full under the step's name. */
function renderScripts({ after, description }: PlannedChange): readonly PlanOutputLine[] {
  return scriptSettings.flatMap((name) => {
    const value = getEntries(after).get(name);
    const text = hasHiddenValue(value) ? undefined : asString(value);
    // Otherwise the title of the row shows the whole command.
    const isNeeded = text !== undefined && (description?.replacesScript || isMultiLineText(text.trimEnd()));
    return isNeeded ? textLines(text, " ") : [];
  });
}

/** Returns the number of lines to show of a new file. A long one in a module is mostly boilerplate. */
function getPreviewLength({ type, after, member }: PlannedChange, text: string, expand: boolean): number {
  if (expand || grantsAccess(type, after)) return Infinity;
  return member?.includes("/") && text.trimEnd().split("\n").length > 20 ? 3 : 40;
}

function renderTextPreview(name: string, text: string, maxLines: number): PlanOutputLine[] {
  const label = name === "content" ? [] : [line(0, "+", name)];
  return [...label, ...textLines(text, "+", maxLines).map((each) => ({ ...each, depth: label.length }))];
}
