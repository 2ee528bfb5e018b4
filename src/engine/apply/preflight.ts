/**
 * @module Reads hosts again before the first write (P5): a plan promises what it shows, so a host that changed since it was
 * made is left alone.
 */

import { hostChanged, type Provider, type ReadResponse } from "../../core/index.ts";
import { type Diagnostic, errorDiagnostic, hasErrors } from "../../diagnostics/diagnostic.ts";
import { fieldsOf } from "../../revision/proposal.ts";
import { changedSincePlan } from "../../revision/since-plan.ts";
import { valuesEqual } from "../../values/equal.ts";
import { unpack } from "../../values/packed.ts";
import { displayName } from "../../values/step-name.ts";
import { isNull, type Value } from "../../values/value.ts";
import { isWhollyKnown } from "../../values/walk.ts";
import { withoutSecrets } from "../evaluate/without-secrets.ts";
import { hostWindow } from "../plan/host-window.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";

export interface Surprise {
  readonly instance: PlannedInstance;
  readonly diagnostics: readonly Diagnostic[];
}

/**
 * Looks at everything that is to change: one round trip per host, and as many hosts at once as in a plan.
 *
 * @param instances of the plan, unchanged ones too
 * @returns those that are neither as the plan saw them nor already as wanted
 */
export async function preflight(
  instances: readonly PlannedInstance[],
  provider: Provider,
): Promise<readonly Surprise[]> {
  const changing = instances.filter(({ decision }) => decision.action !== "none");
  const window = hostWindow();
  const surprises = await Promise.all(
    changing.map((instance) =>
      window.run(instance.subject.host, async () =>
        instance.existing === undefined ? lookForOthers(instance, provider) : lookAgain(instance, provider),
      ),
    ),
  );
  return surprises.filter((surprise) => surprise !== undefined);
}

/** Reads an instance that is stored, with the login that is configured now. */
export function readAgain(instance: PlannedInstance, provider: Provider): Promise<ReadResponse> {
  const { existing, type } = instance;
  const config = unpack(instance.config);
  const login = isNull(config) ? existing!.login : (config.data as ReadonlyMap<string, Value>).get("ssh");
  return provider.readResource({
    type: type.name,
    current: existing!.object,
    private: existing!.private,
    ...(login === undefined || isNull(login) || !isWhollyKnown(login) ? {} : { login }),
    sensitivePaths: existing!.marks.map(({ path }) => path),
  });
}

async function lookAgain(instance: PlannedInstance, provider: Provider): Promise<Surprise | undefined> {
  const { existing, type, subject, decision, planned } = instance;
  const { state, diagnostics } = await readAgain(instance, provider);
  if (hasErrors(diagnostics))
    return { instance, diagnostics: withoutSecrets(diagnostics, existing!.object, existing!.marks) };
  // A host that does not answer gives a warning and the stored object: what is to be done there will fail by itself.
  if (valuesEqual(state, existing!.object)) return undefined;
  const differing = changedSincePlan(type.schema, {
    prior: fieldsOf(existing!.object)!,
    planned: decision.action === "update" ? fieldsOf(planned) : undefined,
    now: fieldsOf(state),
  });
  return differing && { instance, diagnostics: [hostChanged(subject.address, differing)] };
}

/** Whether something that the plan did not show is where the object is to be made. */
async function lookForOthers(instance: PlannedInstance, provider: Provider): Promise<Surprise | undefined> {
  const { type, decision, subject, planned } = instance;
  const config = unpack(instance.config);
  if (!isWhollyKnown(config)) return undefined;
  const wasThere = decision.found === "different";
  if (wasThere && decision.removing === undefined) return undefined;
  const { found, removing } = await provider.lookForExisting({ type: type.name, config, planned });
  if (found !== "different" || (wasThere && removing === decision.removing)) return undefined;
  return { instance, diagnostics: [somethingThere(displayName(subject))] };
}

const somethingThere = (name: string): Diagnostic =>
  errorDiagnostic(
    "host-changed-since-plan",
    "Host has changed since the plan",
    `${name} would overwrite an object that appeared or changed on the host after the plan was created. No changes were made to this host. Create a new plan to review the difference.`,
  );
