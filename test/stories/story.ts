/** @module Defines stories as plain JSON data, and renders their steps as HCL. */

export interface Step {
  readonly name: string;
  readonly kind: string;
  readonly settings: Readonly<Record<string, unknown>>;
  readonly when?: boolean;
}

/** An event that is followed by an apply. `index` selects a step, modulo the number of steps. */
export type StoryEvent =
  | { readonly type: "add"; readonly step: Step }
  | { readonly type: "remove" | "rename" | "reorder" | "flip"; readonly index: number };

/** The initial steps and the events that follow. Every story ends with a destroy. */
export interface Story {
  readonly steps: readonly Step[];
  readonly events: readonly StoryEvent[];
}

/** Returns the steps of the configuration after an event. */
export function applyEvent(steps: readonly Step[], event: StoryEvent): readonly Step[] {
  if (event.type === "add") return [...steps, event.step];
  const chosen = steps[event.index % steps.length];
  if (chosen === undefined) return steps;
  const others = steps.filter((step) => step !== chosen);
  if (event.type === "remove") return others;
  if (event.type === "reorder") return [chosen, ...others];
  const change = event.type === "rename" ? { name: `${chosen.name}r` } : { when: chosen.when === false };
  return steps.map((step) => (step === chosen ? { ...step, ...change } : step));
}

/** Renders a step block. The settings are written as JSON, which is valid HCL if no string contains a template. */
export function renderStep({ name, kind, settings, when }: Step): string {
  const lines = Object.entries(settings).map(([key, value]) => `      ${key} = ${JSON.stringify(value)}\n`);
  const condition = when === undefined ? "" : `    when = ${when}\n`;
  return `  step "${name}" {\n${condition}    ${kind} {\n${lines.join("")}    }\n  }\n`;
}
