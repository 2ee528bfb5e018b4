/**
 * @module A whole small file that is rendered from a step's settings. Its text is the computed attribute `rendered`, so that a
 * plan shows both edits and drift as a diff of the file.
 *
 * ```ts
 * const schema = hostResource("…", { name, rules, rendered: renderedText(["rules"]), on_remove: onRemove });
 * const kind = { role: "step", …, ...renderedFile({ from: ["rules"], render, target }) };
 * ```
 *
 * A kind that does more takes {@link planRendered}, and `writeText` and `removeText` of `write.ts`.
 */

import type { ResourceDiff } from "../../../revision/resource-diff.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { type AttributeSchema, string } from "../../../values/schema/schema.ts";
import type { StepKind } from "../kind.ts";
import { pathInSeries } from "../paths/series.ts";
import { observeMetadata, setting } from "../paths/settings.ts";
import type { PathSubject } from "../paths/subject.ts";
import { textFileFacts } from "./read.ts";
import { type TextFile, textOf, withheldText } from "./text-file.ts";
import { cannotEdit, removeText, type WriteOptions, writeText } from "./write.ts";

/** The attribute `rendered`. @param from the settings that it is rendered from: it is as sensitive as they are */
export const renderedText = (from: readonly string[]): AttributeSchema =>
  string({ computed: true, observed: true, follows: from, describe: "The text of the file on the host." });

export interface Rendering {
  /** The settings that {@link render} gets; it is called once all of them are known. */
  readonly from: readonly string[];
  readonly render: (settings: PlainObject) => string;
}

/** For `plan`: sets `rendered`, unless the `drift` block leaves the text to the host. */
export function planRendered(diff: ResourceDiff, { from, render }: Rendering): void {
  if (!from.every((name) => diff.isKnown(name))) {
    diff.setNewComputed("rendered");
    return;
  }
  const text = render(Object.fromEntries(from.map((name) => [name, diff.get(name)])));
  const isEdited = text !== diff.lastApplied("rendered");
  if (isEdited || !from.some((name) => diff.isTheirs(name))) diff.setNew("rendered", text);
}

export interface RenderedFile extends Rendering {
  /** Its path must follow from the identity of the object. Missing directories are created. */
  readonly target: (object: PlainObject) => WriteOptions;
}

type FileParts = "facts" | "isOurs" | "observe" | "plan" | "exclusive" | "series" | "operate" | "remove";

/** The parts of a kind whose object is such a file. `mode`, `owner` and `group` are observed where the schema has them. */
export function renderedFile(
  rendering: RenderedFile,
): Required<Pick<StepKind<TextFile, PathSubject>, FileParts>> {
  const { target } = rendering;
  return {
    facts: textFileFacts((object) => [target(object).path, target(object).follow]),
    isOurs: ({ content }) => content !== undefined,
    observe(found, object) {
      const metadata = Object.entries(found.file ? observeMetadata(found.file, object) : {});
      const declared = metadata.filter(([name]) => name in object);
      const rendered = withheldText(found, object.rendered) ?? textOf(found);
      return { ...object, ...Object.fromEntries(declared), rendered };
    },
    plan: (diff) => planRendered(diff, rendering),
    exclusive: (object) => target(object).path,
    series: pathInSeries(),
    operate(want, found) {
      if (found.state !== "present") return [cannotEdit(target(want).path, found)];
      const content = setting(want, "rendered") ?? found.facts.content ?? rendering.render(want);
      return writeText(found.facts, content, { parents: true, ...target(want) });
    },
    remove: (prior, found) =>
      found.state === "present"
        ? removeText(found.facts, target(prior))
        : [cannotEdit(target(prior).path, found)],
  };
}
