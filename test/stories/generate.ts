/** @module Generates stories whose steps edit the same few files. */
import fc from "fast-check";
import type { Step, Story, StoryEvent } from "./story.ts";

/** A script that restores the files that the stories edit. */
export const restoreScript = String.raw`rm -rf /srv/story; mkdir /srv/story; cd /srv/story
printf '[main]\nold = 1\n' >app.ini; printf 'old: 1\n' >app.yaml; printf '{"old": 1}\n' >app.json
printf 'old = 1\n' >app.toml; printf 'replace 1\nreplace 2\nreplace 3\n' >app.txt`;

const pick = fc.constantFrom;
const path = (...suffixes: string[]) => pick(...suffixes.map((suffix) => `/srv/story/app.${suffix}`));
const structured = (suffix: string) => ({
  path: path(suffix),
  key: pick(["a"], ["a", "b"], ["a", "c", "d"], ["old"]),
  value: pick<unknown>("x", 2, { b: 1 }),
});
const settingsByKind: Record<string, Record<string, fc.Arbitrary<unknown>>> = {
  block: { path: path("ini", "yaml", "txt"), name: pick("one", "two"), content: pick("# a\n", "# b\n") },
  line: { path: path("txt"), regexp: pick("replace", "^k="), line: pick("REPLACED", "k=1", "k=2") },
  ini: { path: path("ini"), section: pick("main", "new"), key: pick("old", "k"), value: pick("1", "2") },
  json_value: structured("json"),
  yaml_value: structured("yaml"),
  toml_value: structured("toml"),
};

const step = (name: string): fc.Arbitrary<Step> =>
  fc.oneof(
    ...Object.entries(settingsByKind).map(([kind, settings]) =>
      fc.record(settings).map((values) => ({ name, kind, settings: values })),
    ),
  );
const event = (name: string): fc.Arbitrary<StoryEvent> =>
  fc.oneof(
    step(name).map((added) => ({ type: "add" as const, step: added })),
    {
      weight: 4,
      arbitrary: fc.record({ type: pick("remove", "rename", "reorder", "flip"), index: fc.nat(3) }),
    },
  );

/** Generates stories of two to four steps and two events. The same seed gives the same stories. */
export function generateStories(count: number, seed: number): readonly Story[] {
  const story = fc
    .tuple(fc.tuple(...["a", "b", "c", "d"].map(step)), pick(2, 3, 4), fc.tuple(event("e"), event("f")))
    .map(([steps, length, events]) => ({ steps: steps.slice(0, length), events }));
  return fc.sample(story, { numRuns: count, seed });
}
