/**
 * @module A circuit without `hosts` is valid, as a module. So a line that is deleted by mistake must not empty the hosts.
 */
import type { Configuration } from "../../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import type { Subject } from "../../evaluate/resources/subject.ts";

/** An error for each circuit of the root module that has no `hosts`, and instances that a plan would delete. */
export const lostHosts = (
  { circuits }: Pick<Configuration, "circuits">,
  instances: readonly Pick<Subject, "circuit">[],
): readonly Diagnostic[] =>
  circuits
    .filter(({ name, isCalled }) => isCalled && instances.some(({ circuit }) => circuit === name))
    .map(({ name, range }) =>
      errorDiagnostic(
        "circuit-hosts-missing",
        `Circuit "${name}" has lost its hosts`,
        "The state has what it made on them, all of which would be removed. Put hosts back; to remove it all, write hosts = {}.",
        { range },
      ),
    );
