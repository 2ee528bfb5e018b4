/** @module Generates the stories of a theme. */
import * as fc from "fast-check";
import { sample } from "../support/sample.ts";
import { applyEvent, type Step, type Story, type StoryEvent } from "./story.ts";
import type { StepTemplate, Theme } from "./themes/theme.ts";

const pick = fc.constantFrom;

function stepArbitrary(theme: Theme, name: string): fc.Arbitrary<Step> {
  return pick(...theme.templates).chain(([kind, candidates]) => {
    const settings = Object.entries(candidates).map(([setting, values]) => [setting, pick(...values)]);
    const notifies = pick(undefined, undefined, undefined, true);
    const step = fc.record({
      name: pick(name),
      kind: pick(kind),
      settings: fc.record(Object.fromEntries(settings)),
      notifies,
    });
    // The round trip drops the settings that are undefined.
    return step.map((value): Step => JSON.parse(JSON.stringify(value)));
  });
}

const matches = (step: Step, [kind, candidates]: StepTemplate): boolean =>
  kind === step.kind &&
  Object.entries(step.settings).every(([setting, value]) =>
    candidates[setting]?.some((candidate) => JSON.stringify(candidate) === JSON.stringify(value)),
  );

/** Lists the events that give one setting another of its candidate values. */
function listChanges(theme: Theme, steps: readonly Step[]): readonly StoryEvent[] {
  return steps.flatMap((step, index) =>
    Object.entries(theme.templates.find((template) => matches(step, template))?.[1] ?? {}).flatMap(
      ([setting, values]) =>
        values
          .filter((value) => JSON.stringify(value) !== JSON.stringify(step.settings[setting]))
          .map((value) => ({ type: "change" as const, index, kind: step.kind, setting, value })),
    ),
  );
}

function eventArbitrary(theme: Theme, { steps, events }: Story): fc.Arbitrary<StoryEvent> {
  const changes = listChanges(theme, events.reduce(applyEvent, steps));
  const step = stepArbitrary(theme, `added${events.length}`);
  const index = fc.nat(11);
  const weighted: readonly (readonly [number, fc.Arbitrary<StoryEvent>])[] = [
    [2, fc.record({ type: pick("add"), step })],
    [2, fc.record({ type: pick("fail", "kill"), step, index })],
    [8, fc.record({ type: pick("remove", "rename", "reorder", "flip"), index })],
    [2, fc.record({ type: pick("move"), index, target: index })],
    [
      3,
      fc.record({
        type: pick("manual"),
        script: pick(...theme.manualChanges),
        thenDestroy: pick(false, false, true),
      }),
    ],
    [1, fc.record({ type: pick("destroy") })],
    ...(changes.length === 0 ? [] : [[6, pick(...changes)] as const]),
  ];
  return fc.oneof(...weighted.map(([weight, arbitrary]) => ({ weight, arbitrary })));
}

/** Generates stories of two to four steps and three events. The same seed gives the same stories. */
export function generateStories(theme: Theme, count: number, seed: number): readonly Story[] {
  const addEvent = (story: Story): fc.Arbitrary<Story> =>
    eventArbitrary(theme, story).map((event) => ({ ...story, events: [...story.events, event] }));
  const story = pick(2, 3, 4)
    .chain((length) =>
      fc.tuple(...["a", "b", "c", "d"].slice(0, length).map((name) => stepArbitrary(theme, name))),
    )
    .map((steps): Story => ({ theme: theme.name, steps, events: [] }));
  return sample(story.chain(addEvent).chain(addEvent).chain(addEvent), count, seed);
}
