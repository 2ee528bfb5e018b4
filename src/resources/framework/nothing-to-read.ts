/**
 * @module Facts of kinds without anything to read on the host: the stored object counts.
 */
import { raw } from "../../host/shell/script.ts";
import type { FactQuery } from "./reading.ts";

export const nothingToRead: FactQuery<null, null, unknown> = {
  subject: () => null,
  ask: () => raw(""),
  parse: (_, subjects) => subjects.map(() => ({ state: "present", facts: null })),
};
