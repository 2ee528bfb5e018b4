/**
 * @module A whole small file that is rendered from a step's settings. Its text is the computed attribute `rendered`, so that a
 * plan shows both edits and drift as a diff of the file.
 *
 * ```ts
 * const settings = { name, rules, rendered: renderedText(["rules"]), on_remove: onRemove };
 * const file = renderedFileHooks({ render, target });
 * const kind = defineStep({
 *   …,
 *   occupies: { id, lock: file.lock },
 *   read: file.read,
 *   plan: { modify: ({ diff }) => planRenderedText(diff, { settings, from: ["rules"], render }) },
 *   apply: file.apply,
 *   delete: file.delete,
 *   execution: { batch: file.batch },
 * });
 * ```
 */

import type { ResourceDiff } from "../../../revision/resource-diff.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { type Attribute, string } from "../../../values/schema/schema.ts";
import type { StepKind } from "../kind.ts";
import type { Operation } from "../operation.ts";
import { affects, filesFamily, pathInSeries } from "../paths/series.ts";
import { observeMetadata, setting } from "../paths/settings.ts";
import type { PathSubject } from "../paths/subject.ts";
import type { DecidedStep, ReadStep } from "../series.ts";
import type { ReadFailureRequest, SettingsDiff } from "../step-definition.ts";
import type { SettingDeclarations, SettingName, Settings } from "../typed-settings.ts";
import { textFileFacts } from "./read.ts";
import { type TextFile, textOf, withheldText } from "./text-file.ts";
import { cannotEdit, refuseUnreadableFile, removeText, type WriteOptions, writeText } from "./write.ts";

/** The attribute `rendered`. @param from the settings that it is rendered from: it is as sensitive as they are */
export const renderedText = (from: readonly string[]) =>
  string({ computed: true, observed: true, follows: from, describe: "The text of the file on the host." });

/** Describes how the text follows from the settings `K` of the declarations `S`. */
export interface TextRendering<S, K extends SettingName<S>> {
  readonly settings: S;
  readonly from: readonly K[];
  /** Returns the text. It is called once all settings in {@link from} are known. Unset ones have their defaults. */
  readonly render: (settings: Pick<Settings<NoInfer<S>>, NoInfer<K>>) => string;
}

/** Sets `rendered` in `plan.modify`, unless the text is externally managed and the settings have not been edited. */
export function planRenderedText<
  S extends SettingDeclarations & { readonly rendered: Attribute<string> },
  K extends SettingName<S>,
>(typedDiff: SettingsDiff<NoInfer<S>>, { settings, from, render }: TextRendering<S, K>): void {
  // TypeScript cannot resolve the types of single settings while `S` is a type parameter.
  const diff = typedDiff as unknown as ResourceDiff;
  if (!from.every((name) => diff.isKnown(name))) {
    diff.setNewComputed("rendered");
    return;
  }
  const values = from.map((name) => [name, diff.get<string>(name) ?? settings[name]!.standard ?? null]);
  const text = render(Object.fromEntries(values));
  const isEdited = text !== diff.lastApplied("rendered");
  if (isEdited || !from.some((name) => diff.isTheirs(name))) diff.setNew("rendered", text);
}

type Rendered = { readonly rendered: string | null };

/**
 * Returns the hooks of a kind whose object is a rendered file.
 *
 * @param file.target returns the path, which must follow from the identity of the object. Missing directories are created.
 */
export function renderedFileHooks<R, T>(file: {
  readonly render: (settings: R) => string;
  readonly target: (settings: T) => WriteOptions;
}) {
  const { render, target } = file;
  return {
    lock: ({ settings }: { readonly settings: T }) => target(settings).path,
    read: {
      query: textFileFacts((settings: T) => [target(settings).path, target(settings).follow]),
      exists: ({ facts }: { readonly facts: TextFile }) => facts.content !== undefined,
      values: ({ settings, facts }: { readonly settings: Rendered; readonly facts: TextFile }) => ({
        rendered: withheldText(facts, settings.rendered) ?? textOf(facts),
      }),
      onFailure: (
        request: { readonly settings: T } & Pick<ReadFailureRequest<unknown>, "failure" | "phase">,
      ) => refuseUnreadableFile(target(request.settings).path, request),
    },
    apply: ({
      desired,
      facts,
    }: {
      readonly desired: R & T & Rendered;
      readonly facts: TextFile;
    }): readonly Operation[] =>
      writeText(facts, desired.rendered ?? facts.content ?? render(desired), {
        parents: true,
        ...target(desired),
      }),
    delete: ({ prior, facts }: { readonly prior: T; readonly facts: TextFile }): readonly Operation[] =>
      removeText(facts, target(prior)),
    batch: {
      group: ({ config }: { readonly config: Parameters<typeof filesFamily>[0] }) => filesFamily(config),
      predict: <F>({
        step,
        earlier,
      }: {
        readonly step: ReadStep<F>;
        readonly earlier: readonly DecidedStep[];
      }) => (earlier.some((one) => affects(one, step)) ? undefined : step.found),
    },
  };
}

/** The rest of this module serves kinds that do not use `defineStep` yet. */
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
