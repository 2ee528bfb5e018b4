/** @module Words the error for two steps that contradict each other. */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatEndpoint, getEndpoint, getSshBlock } from "../../host/login/index.ts";
import { isFilePart } from "../../model/claim.ts";
import type { Conflict } from "../../model/conflicts.ts";
import type { StepClaim } from "../../model/host-model.ts";
import { getFileKey, getKeyPath, getObjectKey, getProperty, type Key } from "../../model/key.ts";
import { kinds } from "../../resources/index.ts";
import { at } from "../../values/path.ts";
import { isConfigurable } from "../../values/schema/schema.ts";
import { displayName, stepName } from "../../values/step-name.ts";
import type { ModelStep } from "../claims/model-step.ts";

/** Returns an error that names both steps and their object. It shows no value other than a file type. */
export function conflictError(conflict: Conflict<ModelStep>): Diagnostic {
  const { first, second, positionProblem } = conflict;
  // The setting that extends a claim is the one to which an exception can be added.
  const { step, claim } = first.claim.scope === undefined ? second : first;
  const { type, after, subject, range } = step.instance;
  const [problem, generalRemedy] = describeConflict(conflict);
  const remedies = new Set([first, second].flatMap((one) => one.claim.remedy ?? []));
  const remedy = [...remedies].join(" ") || generalRemedy;
  const name = stepName(subject);
  const attribute = kinds.get(type)!.schema.attributes[claim.setting];
  const location = {
    ...(range && { address: subject.address, range, ...(name !== undefined && { stepName: name }) }),
    ...(attribute && isConfigurable(attribute) && { attribute: at(claim.setting) }),
  };
  const host = formatEndpoint(getEndpoint(getSshBlock(after))!);
  // The step's own error contains the path.
  if (positionProblem !== undefined && !hasSensitiveKey(second)) {
    const { code, summary, detail } = positionProblem;
    const cause = `This error occurs on ${host} once ${describeStep(first)} has edited the file.`;
    return errorDiagnostic(code, summary, `${detail} ${cause}`, location);
  }
  return errorDiagnostic(
    "conflicting-claims",
    "Steps contradict each other",
    `On ${host}, ${problem}. The host cannot satisfy both steps. ${remedy}${adviseOnLaterEdit(conflict)}`,
    location,
  );
}

function describeConflict(conflict: Conflict<ModelStep>): readonly [problem: string, remedy: string] {
  const { reason, first, second } = conflict;
  const one = describeStep(first);
  const other = describeStep(second);
  const object = describeObject(conflict);
  const property = getProperty(second.claim.key);
  if (reason === "forbidden")
    return [
      `${other} requires ${object}, but ${one} removes it`,
      "Remove one of the steps, or give them conditions that exclude each other.",
    ];
  if (reason === "unlisted")
    return [
      `${other} requires ${object}, but the setting "${first.claim.setting}" of ${one} does not allow it there`,
      "Declare it in both steps, or in neither.",
    ];
  if (reason === "edits")
    return isFilePart(first.claim)
      ? [
          `${one} and ${other} edit the same part of ${object}`,
          "Manage that part in only one step, or narrow the key or regular expression of one of them.",
        ]
      : [
          `${one} writes the entire content of ${object}, and ${other} edits part of it`,
          "Make the change in the step that writes the whole file, or use another file.",
        ];
  if (property === "type" && getKeyPath(second.claim.key) !== undefined)
    return [
      `${one} requires ${object} to be a ${first.claim.value}, but ${other} requires it to be a ${second.claim.value}`,
      "Change the path of one of them, or remove one of them.",
    ];
  const subject = property === undefined ? object : `"${property}" of ${object}`;
  return [
    `${one} and ${other} require different values for ${subject}`,
    "Make their settings agree, or manage the object in only one step.",
  ];
}

const adviseOnLaterEdit = ({ reason, first }: Conflict<ModelStep>): string =>
  reason === "edits" && first.claim.role === "delivers"
    ? ' An edit is kept only if its step comes after the delivering step in the same circuit, writes the path in the same way, has the same "ssh" and "run_on" settings, and refers only to steps before the delivering step. Neither step may have a write-only setting.'
    : "";

function describeStep({ step }: StepClaim<ModelStep>): string {
  const { subject, range } = step.instance;
  return `${displayName(subject)}${range ? ` (${range.file.name}:${range.file.lineOf(range.start)})` : ""}`;
}

function describeObject({ reason, first, second }: Conflict<ModelStep>): string {
  const { key, configuredKey = key } = second.claim;
  const path = getKeyPath(key);
  if ([first, second].some(hasSensitiveKey)) return path === undefined ? "an object" : "a path";
  if (path === undefined) return describeKey(getObjectKey(key));
  const own = getKeyPath(configuredKey)!;
  if (reason !== "edits" && getObjectKey(key).length > getFileKey(key).length) return `its content in ${own}`;
  const other = getKeyPath(first.claim.key) === path ? getKeyPath(first.claim.configuredKey ?? key) : path;
  return own === other ? own : `${own} (the same path as ${other} on this host)`;
}

/** Describes a key from the innermost object outwards, such as `member alice of group adm`. */
const describeKey = (key: Key): string =>
  key
    .map((segment) => segment.replace(":", " ").trimEnd())
    .reverse()
    .join(" of ");

/** Any setting may be part of a key, apart from the login, a declared secret, and the content of a file. */
function hasSensitiveKey({ step: { instance, claims } }: StepClaim<ModelStep>): boolean {
  const { attributes } = kinds.get(instance.type)!.schema;
  const isOnlyValue = (name: string) => {
    const { sensitive, follows } = attributes[name] ?? {};
    if (name === "ssh" || sensitive || follows) return true;
    const own = claims.filter(({ setting }) => setting === name);
    return own.length > 0 && own.every(({ key }) => getProperty(key) === "content");
  };
  return instance.marks.some(
    ({ path: [step] }) => step === undefined || !("attribute" in step && isOnlyValue(step.attribute)),
  );
}
