/** @module Applies `-show-private` and `-show-sensitive` to the copy of a plan that is printed. */
import type { Provider } from "../../core/index.ts";
import type { Plan } from "../../engine/index.ts";
import { type Project, revealPrivateFiles } from "../../engine/index.ts";
import type { CommandContext } from "../command.ts";
import type { showPrivate, showSensitive } from "../command-line/shared-options.ts";

/** Returns the plan to print, which no file, history or webhook may receive, and warnings about files that stay hidden. */
export async function revealPlan(
  { terminal, options }: Pick<CommandContext<typeof showSensitive>, "terminal" | "options">,
  plan: Plan,
  project: Project,
  provider: Provider,
): ReturnType<typeof revealPrivateFiles> {
  const showsSensitive = terminal.showsSensitive === true;
  const showsPrivate = options.declaring<typeof showPrivate>("show-private")?.flag("show-private");
  if (!showsSensitive && !showsPrivate) return { plan, diagnostics: [] };
  return revealPrivateFiles(plan, project, provider, showsSensitive);
}
