/**
 * @module Helpers for steps that render a whole small file from their settings. The text is stored in the computed attribute
 * `rendered`, so that a plan shows both edits and drift as a diff of the file.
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
import { type Attribute, string } from "../../../values/schema/schema.ts";
import type { Operation } from "../operation.ts";
import { pathBatch } from "../paths/file-step-batching.ts";
import type { SettingsDiff } from "../plan-hooks.ts";
import type { ReadFailureRequest } from "../read-hooks.ts";
import type { SettingDeclarations, SettingName, Settings } from "../typed-settings.ts";
import { defineTextFileQuery } from "./read.ts";
import { getFileText, redactPrivateText, type TextFile } from "./text-file.ts";
import { type FileWriteOptions, refuseUnreadableFile, removeText, writeText } from "./write.ts";

/**
 * Declares the computed `rendered` attribute.
 *
 * @param from the settings that the text is rendered from. The attribute inherits their sensitivity.
 */
export const renderedText = <N extends string>(from: readonly N[]) =>
  string({
    computed: true,
    observed: true,
    follows: from,
    concealed: true,
    description: "The content of the file on the host.",
  });

/**
 * Describes how a file's content is rendered. `S` is the settings schema, and `K` names the settings that the content
 * depends on.
 */
export interface FileContentRenderer<S, K extends SettingName<S>> {
  readonly settings: S;
  readonly from: readonly K[];
  /** Returns the file's content. It is called once all settings in {@link from} are known, with defaults applied. */
  readonly render: (settings: Pick<Settings<NoInfer<S>>, NoInfer<K>>) => string;
}

/**
 * Sets the planned value of `rendered`, the file's content. If drift is ignored for one of its input settings, the
 * value is only updated when the configuration has changed.
 */
export function planRenderedText<
  S extends SettingDeclarations & { readonly rendered: Attribute<string> },
  K extends SettingName<S>,
>(typedDiff: SettingsDiff<NoInfer<S>>, { settings, from, render }: FileContentRenderer<S, K>): void {
  // The cast is needed because TypeScript cannot resolve the type of an individual setting while `S` is generic.
  const diff = typedDiff as unknown as ResourceDiff;
  if (!from.every((name) => diff.isKnown(name))) {
    diff.setNewComputed("rendered");
    return;
  }
  const values = from.map((name) => [name, diff.get<string>(name) ?? settings[name]!.default ?? null]);
  const text = render(Object.fromEntries(values));
  const isEdited = text !== diff.lastApplied("rendered");
  if (isEdited || !from.some((name) => diff.isIgnored(name))) diff.setNew("rendered", text);
}

type RenderedTextAttribute = { readonly rendered: string | null };

/**
 * Returns the read, apply and delete hooks for a resource type that renders a whole file from its settings.
 * @param file.target returns the file's path, which must depend only on the settings that identify the resource.
 *   Missing directories are created.
 */
export function renderedFileHooks<R, T>(file: {
  readonly render: (settings: R) => string;
  readonly target: (settings: T) => FileWriteOptions;
}) {
  const { render, target } = file;
  return {
    lock: ({ settings }: { readonly settings: T }) => target(settings).path,
    read: {
      query: defineTextFileQuery((settings: T) => [target(settings).path, target(settings).follow]),
      exists: ({ facts }: { readonly facts: TextFile }) => facts.content !== undefined,
      values: ({
        settings,
        facts,
      }: {
        readonly settings: RenderedTextAttribute;
        readonly facts: TextFile;
      }) => ({
        rendered: redactPrivateText(facts, settings.rendered) ?? getFileText(facts),
      }),
      onFailure: (
        request: { readonly settings: T } & Pick<ReadFailureRequest<unknown>, "failure" | "phase">,
      ) => refuseUnreadableFile(target(request.settings).path, request),
    },
    apply: ({
      desired,
      facts,
    }: {
      readonly desired: R & T & RenderedTextAttribute;
      readonly facts: TextFile;
    }): readonly Operation[] =>
      writeText(facts, desired.rendered ?? facts.content ?? render(desired), {
        parents: true,
        ...target(desired),
      }),
    delete: ({ prior, facts }: { readonly prior: T; readonly facts: TextFile }): readonly Operation[] =>
      removeText(facts, target(prior)),
    batch: pathBatch,
  };
}
