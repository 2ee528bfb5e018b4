/** @module Defines stories as plain JSON data, and computes the configuration after each event. */

export type Settings = Readonly<Record<string, unknown>>;

export interface Step {
  readonly name: string;
  readonly kind: string;
  readonly settings: Settings;
  readonly when?: boolean;
  /** Whether the step notifies a handler that records its runs. */
  readonly notifies?: boolean;
}

/** An event that is followed by an apply. `index` and `target` select a step, modulo the number of steps. */
export type StoryEvent =
  | { readonly type: "add"; readonly step: Step }
  /** Adds a step, and interrupts the first apply with a failing step at `index` or with SIGKILL. */
  | { readonly type: "fail" | "kill"; readonly step: Step; readonly index: number }
  | { readonly type: "remove" | "rename" | "reorder" | "flip"; readonly index: number }
  | { readonly type: "move"; readonly index: number; readonly target: number }
  /** Changes a setting, or deletes it if there is no `value`. With `kind`, a step of another kind is left unchanged. */
  | {
      readonly type: "change";
      readonly index: number;
      readonly kind?: string;
      readonly setting: string;
      readonly value?: unknown;
    }
  /** Runs a script on the host. With `thenDestroy`, no apply can revert the change before the next destroy. */
  | { readonly type: "manual"; readonly script: string; readonly thenDestroy?: boolean }
  | { readonly type: "destroy" };

/** The initial steps and the events that follow. Every story ends with a destroy. */
export interface Story {
  readonly theme: string;
  /** A script that runs on the host before the first snapshot. */
  readonly setup?: string;
  readonly steps: readonly Step[];
  readonly events: readonly StoryEvent[];
}

/** The list settings whose elements are separate objects on the host. */
const partLists = ["names", "members", "groups", "privileges", "commands", "packages", "aliases"];

/** Moves a list element to another step of the same kind. Other steps exchange their whole objects. */
function movePart(source: Step, target: Step): readonly [Step, Step] {
  const setting = partLists.find((name) => source.settings[name] && target.settings[name]);
  if (source.kind !== target.kind || setting === undefined)
    return [
      { ...target, name: source.name },
      { ...source, name: target.name },
    ];
  const parts = source.settings[setting] as readonly unknown[];
  const received = new Set([...(target.settings[setting] as readonly unknown[]), ...parts.slice(0, 1)]);
  return [withSetting(source, setting, parts.slice(1)), withSetting(target, setting, [...received])];
}

function withSetting(step: Step, setting: string, value: unknown): Step {
  const { [setting]: _previous, ...others } = step.settings;
  return { ...step, settings: value === undefined ? others : { ...others, [setting]: value } };
}

/** Returns the steps of the configuration after an event. */
export function applyEvent(steps: readonly Step[], event: StoryEvent): readonly Step[] {
  if ("step" in event) return [...steps, event.step];
  if (!("index" in event) || steps.length === 0) return steps;
  const position = event.index % steps.length;
  const chosen = steps[position]!;
  switch (event.type) {
    case "remove":
      return steps.toSpliced(position, 1);
    case "reorder":
      return position === 0 ? [...steps.slice(1), chosen] : [chosen, ...steps.toSpliced(position, 1)];
    case "rename":
      return steps.with(position, { ...chosen, name: `${chosen.name}r` });
    case "flip":
      return steps.with(position, { ...chosen, when: chosen.when === false });
    case "change":
      // The setting belongs to the kind of one step, so the index does not wrap around.
      if (position !== event.index) return steps;
      // Another step can have this index if an earlier event was rejected.
      if (event.kind !== undefined && event.kind !== chosen.kind) return steps;
      return steps.with(position, withSetting(chosen, event.setting, event.value));
    case "move": {
      const other = event.target % steps.length;
      if (other === position) return steps;
      const [source, target] = movePart(chosen, steps[other]!);
      return steps.with(position, source).with(other, target);
    }
  }
}

/** Replaces each kill with a failing step. The moment of a kill varies, so only such a story is repeatable. */
export const withoutKills = (story: Story): Story => ({
  ...story,
  events: story.events.map((event) => (event.type === "kill" ? { ...event, type: "fail" } : event)),
});
