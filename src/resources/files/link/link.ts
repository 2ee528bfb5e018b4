/**
 * @module `conn3x_link`: a symbolic or hard link.
 *
 * Faults of its peers that it avoids: a new link lands inside the directory that the old one leads to; a file in its place is
 * overwritten without being asked; a hard link keeps the old content after its target was replaced; one
 * that exists fails the second run (ansible/ansible#3830), or cannot become a symbolic link (#5282).
 */

import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { at } from "../../../values/path.ts";
import type { PlainObject } from "../../../values/plain.ts";
import type { SideEffects, StepKind } from "../../framework/kind.ts";
import { type Operation, reportKept } from "../../framework/operation.ts";
import { inTheWay, refusedFor } from "../../framework/paths/in-the-way.ts";
import { isHard, makeLink, removeLinkAt } from "../../framework/paths/make-link.ts";
import { pathInSeries } from "../../framework/paths/series.ts";
import { importPath, pathId } from "../../framework/paths/settings.ts";
import { areKnown } from "../../framework/plain-settings.ts";
import type { Found } from "../../framework/reading.ts";
import { leftRunningBy } from "../../framework/systemd-units.ts";
import { describeEntry, type LinkFacts, linkFacts } from "./facts.ts";
import { linkSchema } from "./schema.ts";

export const linkKind: StepKind<LinkFacts, readonly [string, string]> = {
  role: "step",
  name: "link",
  type: "conn3x_link",
  example: `step "current" {
  link {
    path   = "/srv/current"
    target = "releases/42"
  }
}`,
  schema: linkSchema,
  id: pathId,
  imported: importPath,
  check: checkLink,
  facts: linkFacts,
  // A file that Conn3x made a hard link of, and that is another one than the target by now, is drift.
  isOurs: ({ kind }, object, made) =>
    kind === "link" || kind === "same" || (kind === "file" && isHard(object) && made === true),
  observe: observeLink,
  planCheck: checkLinkPlan,
  besides: besidesLink,
  asFound: ["target", "kind"],
  exclusive: pathId.of,
  series: pathInSeries(),
  leftover: ({ path }) => leftRunningBy(String(path)),
  operate: operateLink,
  remove: removeLink,
};

function checkLink(object: PlainObject): readonly Diagnostic[] {
  const { target } = object;
  if (!isHard(object) || typeof target !== "string" || target.startsWith("/")) return [];
  const detail = "A hard link is to a file that is named by its absolute path.";
  return [
    errorDiagnostic("relative-link-target", "Target is not absolute", detail, { attribute: at("target") }),
  ];
}

/** What stands for a target that has no name. */
const anotherFile = "(another file)";

function observeLink(facts: LinkFacts, object: PlainObject): PlainObject {
  const found = facts.kind === "link" ? "symbolic" : "hard";
  const kind = isHard(object) === (found === "hard") ? object.kind! : found;
  if (facts.kind === "link") return { ...object, kind, target: facts.target };
  return { ...object, kind, ...(facts.kind === "same" ? {} : { target: anotherFile }) };
}

function operateLink(want: PlainObject, found: Found<LinkFacts>, prior?: PlainObject): readonly Operation[] {
  const path = String(want.path);
  if (found.state === "unreadable") return [refuse("make", `${path} ${found.why}`)];
  if (found.state === "absent") return [makeLink(want, "new")];
  const { facts } = found;
  if (isAsWanted(facts, want)) return [];
  const replaced = replaces(want, facts, prior);
  if (replaced === "nothing") return [refuse("make", `${path} is ${describeEntry(facts)}`)];
  return [makeLink(want, replaced)];
}

/** What is taken away for the link: one that is ours, or what `force` is for. */
function replaces(
  want: PlainObject,
  { kind }: LinkFacts,
  prior?: PlainObject,
): "link" | "file" | "directory" | "nothing" {
  if (kind === "link" || kind === "same") return "link";
  const isOurs = kind === "file" && prior !== undefined && (isHard(want) || isHard(prior));
  if (isOurs || (kind === "file" && want.force === true)) return "file";
  return kind === "empty" && want.force === true ? "directory" : "nothing";
}

const isAsWanted = (facts: LinkFacts, want: PlainObject): boolean =>
  isHard(want) ? facts.kind === "same" : facts.kind === "link" && facts.target === want.target;

const isKnown = (object: PlainObject): boolean => areKnown(object, ["path", "target", "kind", "force"]);

function checkLinkPlan(object: PlainObject, found: Found<LinkFacts>): readonly Diagnostic[] {
  if (found.state !== "present" || !isKnown(object) || isAsWanted(found.facts, object)) return [];
  return replaces(object, found.facts) === "nothing"
    ? [inTheWay(`${String(object.path)} is ${describeEntry(found.facts)}`)]
    : [];
}

/** What goes for the link: with `force` a file, and what is in it. */
function besidesLink(facts: LinkFacts, object: PlainObject): SideEffects | undefined {
  if (!isKnown(object) || isAsWanted(facts, object) || replaces(object, facts) === "nothing")
    return undefined;
  return { text: [`removes ${describeEntry(facts)} that is in its place`], removes: [] };
}

function removeLink(prior: PlainObject, found: Found<LinkFacts>): readonly Operation[] {
  const path = String(prior.path);
  if (found.state === "absent") return [];
  if (found.state === "unreadable") return [refuse("remove", `${path} ${found.why}`)];
  const purpose = `remove the link ${path}`;
  const { kind } = found.facts;
  // What has replaced the link since is not ours to remove.
  if (kind === "file" && isHard(prior)) return [{ do: "script", script: reportKept, purpose, own: false }];
  if (kind !== "link" && kind !== "same") return [];
  return [{ do: "script", script: removeLinkAt(path, isHard(prior)), purpose, own: false }];
}

const refuse = (verb: "make" | "remove", problem: string): Operation => ({
  do: "refuse",
  code: "link-change-blocked",
  summary: `Cannot ${verb} the link`,
  detail: refusedFor(problem),
});
