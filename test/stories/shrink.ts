/** @module Shrinks a failing story with a limited number of runs. */
import type { Story } from "./story.ts";

function listSmallerStories(story: Story): readonly Story[] {
  const { steps, events } = story;
  return [
    ...(events.length > 1 ? [{ ...story, events: [] }] : []),
    ...events.map((_, index) => ({ ...story, events: events.toSpliced(index, 1) })).reverse(),
    ...(steps.length > 1 ? steps.map((_, index) => ({ ...story, steps: steps.toSpliced(index, 1) })) : []),
  ];
}

/** Removes events and steps while `stillFails` returns true. It calls `stillFails` at most `maxRuns` times. */
export async function shrinkStory(
  story: Story,
  stillFails: (candidate: Story) => Promise<boolean>,
  maxRuns: number,
): Promise<Story> {
  for (const [index, candidate] of listSmallerStories(story).slice(0, maxRuns).entries())
    if (await stillFails(candidate)) return shrinkStory(candidate, stillFails, maxRuns - index - 1);
  return story;
}
