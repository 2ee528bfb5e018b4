/** @module Options that let a resource type customise how its changes appear in human-readable plans. */

import type { PathFacts } from "./paths/path-facts.ts";

/** One line of a plan, with the sign that marks it as an addition, a removal or a change. */
export type PlanDetail = readonly [sign: "+" | "-" | "~", text: string];

/** Checks whether a mode is not world-readable. Plans must not show the content of such a file. */
export const isPrivateMode = (mode: number): boolean => (mode & 0o004) === 0;

/** Checks whether a file is not world-readable, or is below a directory that only its owner can enter. */
export const isPrivateFile = ({ mode, enclosed }: Pick<PathFacts, "mode" | "enclosed">): boolean =>
  enclosed === true || isPrivateMode(mode);

/** Checks whether plans and the state must not contain the content that a file has on the host. */
export const hasPrivateContent = (file: Pick<PathFacts, "mode" | "enclosed" | "restored">): boolean =>
  file.restored === true || isPrivateFile(file);

/**
 * The maximum size in bytes of a local file for which the plan shows a line-by-line diff. The limit keeps plans small,
 * because they store the old and new content for every host.
 */
export const maxDiffBytes = 64 * 1024;
