/**
 * @module Reads an instance of a data source that the plan left to the apply.
 */
import { hasErrors } from "../../diagnostics/diagnostic.ts";
import type { PlannedInstance } from "../plan/planned-instance.ts";
import { readData } from "../plan/read-data.ts";
import { type Acting, about, fail, heldBack, reportAll } from "./acting.ts";
import { currentSelf } from "./make-instance.ts";

/** One that depends on what a partial run leaves out stays unknown. */
export async function readInstance(acting: Acting, instance: PlannedInstance): Promise<void> {
  const loaded = instance.loaded!;
  if (heldBack(acting, instance, loaded.allAfter)) return;
  const self = currentSelf(acting, instance);
  const { object, diagnostics } = await readData({ loaded, self }, acting.world, acting.provider);
  if (hasErrors(diagnostics)) return fail(acting, instance, diagnostics);
  reportAll(acting, about(instance, diagnostics));
  if (object !== undefined) acting.values.set(instance.resource, instance.key, object);
}
