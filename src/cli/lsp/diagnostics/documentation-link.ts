/** @module Links a problem to its entry in the documentation that is installed with Conn3x. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { readyMadeDirectory } from "../../../compiler/index.ts";
import { explainedCodes } from "../../explain/explained-codes.ts";
import type { Problem } from "./problem.ts";

/** Returns the URL of the entry for the rule or the code, or undefined if the problem has none. */
export function getDocumentationLink({ code, message }: Problem): string | undefined {
  const link = (page: string): string =>
    pathToFileURL(join(readyMadeDirectory("."), "../docs/reference", page)).href;
  const rule = code === "analyzer-finding" ? /([a-z-]+)\]$/m.exec(message)?.[1] : undefined;
  if (rule !== undefined) return `${link("rules.md")}#${rule}`;
  return explainedCodes.some((one) => one === code) ? `${link("errors.md")}#${code}` : undefined;
}
